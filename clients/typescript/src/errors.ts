/** An error response (RFC 9457). Its type determines which of the optional members it has. */
export interface Problem {
  status: number;
  type: string;
  title?: string;
  detail?: string;
  claimant?: string;
  home?: string;
  prefix?: string;
  line?: number;
  version_vector?: string;
  [member: string]: unknown;
}

/** The base of this package's errors. An invalid argument is a TypeError instead. */
export class PangeaError extends Error {
  override name = this.constructor.name;
}

/** A region or router has refused the call. Nothing was written, unless the code is `not-acknowledged`. */
export class ProblemError extends PangeaError {
  /** The stable name of the problem, such as `taken` or `sold-out`. */
  readonly code: string;
  readonly status: number;
  /** The position, from 1, of the write for which an atomic batch was refused. */
  readonly line?: number;
  /** The key of that write. */
  key?: string;

  constructor(readonly problem: Problem) {
    super([problem.title, problem.detail].filter(Boolean).join(": "));
    this.code = problem.type.replace("/problems/", "");
    this.status = problem.status;
    this.line = problem.line;
  }
}

/** The write may have taken effect, or may still do so. Repeating it could apply it twice. */
export class UnknownOutcomeError extends PangeaError {
  constructor(cause: unknown) {
    super("The write may or may not have taken effect. Read the record before you repeat it.", { cause });
  }
}

/** No address could serve the call in time. Nothing was written. */
export class UnavailableError extends PangeaError {}

/** The server is too old for this client. Nothing was written. */
export class OlderBuildError extends UnavailableError {}

/** Reports whether an error is a ProblemError with one of the given codes. */
export function isProblem<Code extends string>(
  error: unknown,
  ...codes: [Code, ...Code[]]
): error is ProblemError & { code: Code } {
  return error instanceof ProblemError && codes.includes(error.code as Code);
}
