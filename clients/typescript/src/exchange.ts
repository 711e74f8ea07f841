// Requests and replies, as calls see them.
import type { Policy } from "./behind.js";
import type { Endpoint } from "./endpoint.js";
import { OlderBuildError, PangeaError, ProblemError, UnavailableError } from "./errors.js";
import type { HttpRequest, HttpResponse } from "./transport.js";
import type { Vector } from "./vector.js";
import { type Body, problemOf } from "./wire.js";
import type { World } from "./world.js";

/** The client and the session in which a call runs. */
export interface Context {
  world: World;
  vector: Vector;
  policy: Policy;
  /** Limits each call to one attempt at this address. */
  only?: Endpoint;
}

export interface Request extends HttpRequest {
  write?: boolean;
  /** The write commits at most once, or a duplicate is harmless, so any region may get a retry. */
  repeatable?: boolean;
  /** The write has an entity tag or If-None-Match, which two regions could each accept. */
  conditional?: boolean;
  /** The keys, which may be pinned to a region. */
  keys?: readonly string[];
  /** The only region to ask. */
  region?: string;
  /** The regions to ask first, even if they lack what the session has seen. */
  prefer?: readonly string[];
  /** The number of lines that an NDJSON response must have. */
  lines?: number;
}

export interface Reply extends HttpResponse {
  body: Body;
  lines: Body[];
  /** An earlier attempt may have written. */
  retried?: boolean;
}

/** Parses a successful response, and throws the error of any other. */
export function parseReply(request: Request, response: HttpResponse): Reply {
  const { status, text, headers } = response;
  const bodyless =
    status === 204 || (status === 304 && !request.write) || (status === 200 && request.purpose === "feed");
  if (status >= 300 && !bodyless) throw errorOf(response);
  const lines = parseLines(request.lines ? text.trimEnd().split("\n") : [text]);
  if (lines.length !== (request.lines ?? (bodyless ? 0 : 1))) throw new PangeaError("The response is incomplete.");
  const body = { etag: headers.etag?.replace(/^W\/|"/g, ""), expires: headers["x-expires"], ...lines[0] };
  return { ...response, body, lines };
}

function parseLines(lines: string[]): Body[] {
  try {
    return lines.map((line) => JSON.parse(line) as Body);
  } catch {
    return [];
  }
}

function errorOf({ status, text }: HttpResponse): PangeaError {
  const title = `A proxy or another server has responded with status ${status}.`;
  const problem = problemOf(parseLines([text])[0] ?? {});
  if (status === 429) return new UnavailableError(title);
  if (problem) return problem;
  if (status < 400 || status === 408 || status >= 500) return new PangeaError(title);
  return new ProblemError({ status, type: "other", title });
}

/** Reports whether an error is due to the state of the regions, rather than to the request. */
export function isOutage(error: unknown): boolean {
  if (error instanceof ProblemError) return error.status >= 500;
  return error instanceof PangeaError && !(error instanceof OlderBuildError);
}

/** Reports whether an attempt that failed with this error may have taken effect. */
export function mayHaveWritten(error: Error): boolean {
  return error instanceof ProblemError
    ? error.status >= 500 && error.status !== 503
    : !(error instanceof UnavailableError);
}
