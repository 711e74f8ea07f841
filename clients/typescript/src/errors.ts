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
  /** The regions whose absence has caused `not-caught-up` or `not-acknowledged`. */
  unreachable?: string[];
  [member: string]: unknown;
}

/**
 * Gives a class a name that survives minification, and makes `instanceof` accept its instances from other copies of
 * this package. Several bundles, or the ES and CommonJS modules, may share one client.
 */
function brand(errorClass: { prototype: object }, name: string): void {
  const mark = Symbol.for(`@pangea-db/client.${name}`);
  function hasInstance(this: unknown, value: unknown): boolean {
    // An application's subclass inherits this method.
    return this === errorClass ? mark in Object(value) : Function.prototype[Symbol.hasInstance].call(this, value);
  }
  Object.defineProperty(errorClass.prototype, mark, { value: true });
  Object.defineProperties(errorClass, { name: { value: name }, [Symbol.hasInstance]: { value: hasInstance } });
}

/** The base of this package's errors. An invalid argument is a TypeError instead. */
export class PangeaError extends Error {
  static {
    brand(this, "PangeaError");
  }

  override name = this.constructor.name;
}

/** A region or router has refused the call. Nothing was written, unless the code is `not-acknowledged`. */
export class ProblemError extends PangeaError {
  static {
    brand(this, "ProblemError");
  }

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
  static {
    brand(this, "UnknownOutcomeError");
  }

  constructor(cause: unknown) {
    super("The write may or may not have taken effect. Read the record before you repeat it.", { cause });
  }
}

/** No address could serve the call in time. Nothing was written. */
export class UnavailableError extends PangeaError {
  static {
    brand(this, "UnavailableError");
  }
}

/** The server is too old for this client. Nothing was written. */
export class OlderBuildError extends UnavailableError {
  static {
    brand(this, "OlderBuildError");
  }
}

/** Reports whether an error is a ProblemError with one of the given codes. */
export function isProblem<Code extends string>(
  error: unknown,
  ...codes: [Code, ...Code[]]
): error is ProblemError & { code: Code } {
  return error instanceof ProblemError && codes.includes(error.code as Code);
}
