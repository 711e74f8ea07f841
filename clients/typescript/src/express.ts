// Middleware for Express 4 and 5.
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Client } from "./client.js";
import { beforeHeaders, checkCookieOptions, Cookie } from "./cookies.js";
import { isProblem, PangeaError, ProblemError, UnavailableError, UnknownOutcomeError } from "./errors.js";
import type { CookieOptions, OnBehind } from "./options.js";
import { contextOf } from "./reader.js";
import type { Session } from "./session.js";

declare global {
  // eslint-disable-next-line @typescript-eslint/no-namespace -- The types of Express are extended in this namespace.
  namespace Express {
    interface Request {
      /** The user's view of the data, which the middleware `pangea` provides. */
      pangea: Session;
    }
  }
}

export interface MiddlewareOptions {
  /** The default is `reset`, whatever the client's option is. */
  onBehind?: OnBehind;
  cookie?: CookieOptions;
}

/** The response to an error. Its text names no address or key. */
export interface ErrorResponse {
  status: number;
  headers: Record<string, string>;
  text: string;
}

type Next = (error?: unknown) => void;

/**
 * Gives each request the session `req.pangea`, and keeps its version vector in a cookie. If this comes before
 * express-session, a PangeaSessionStore of the same client keeps its own vector in a second cookie.
 */
export function pangea(client: Client, { onBehind = "reset", cookie = {} }: MiddlewareOptions = {}) {
  checkCookieOptions(cookie);
  const { name = "pangea_seen" } = cookie;
  const { world } = contextOf(client.session("", { onBehind }));
  return (request: IncomingMessage, response: ServerResponse, next: Next): void => {
    const dataCookie = new Cookie(request, name, cookie);
    const loginCookie = new Cookie(request, `${name}_login`, cookie);
    const session = client.session(dataCookie.received, { onBehind });
    const login = { value: loginCookie.received };
    Object.assign(request, { pangea: session });
    beforeHeaders(response, () => {
      dataCookie.update(response, session.cookie);
      loginCookie.update(response, login.value);
    });
    if (world.loginCookies) world.loginCookies.run(login, next);
    else next();
  };
}

/** Responds to the errors that `responseFor` knows, and passes all others on. An earlier error handler overrides it. */
export function pangeaErrors() {
  return (error: unknown, _request: IncomingMessage, response: ServerResponse, next: Next): void => {
    const known = responseFor(error);
    // Express would respond with the problem's own status, such as 401 if the application has a wrong token.
    if (!known && error instanceof ProblemError) return next(new PangeaError(error.message, { cause: error }));
    if (!known || response.headersSent) return next(error);
    // The route may have described the body that it meant to send.
    for (const name of response.getHeaderNames()) {
      if (/^(content-(disposition|encoding|language|range)|etag|last-modified|retry-after)$/.test(name)) {
        response.removeHeader(name);
      }
    }
    const content = { "Content-Type": "text/plain; charset=utf-8", "Content-Length": Buffer.byteLength(known.text) };
    response.writeHead(known.status, { ...known.headers, ...content }).end(known.text);
  };
}

/** Returns the response to an error that a correct application can get from Pangea, and undefined for any other. */
export function responseFor(error: unknown): ErrorResponse | undefined {
  const status = error instanceof ProblemError ? error.status : undefined;
  if (error instanceof UnknownOutcomeError || isProblem(error, "not-acknowledged")) {
    return errorResponse(504, "Your change may have been saved. Check that before you repeat it.");
  }
  // Any other 504 is the timeout of a read.
  if (error instanceof UnavailableError || status === 503 || status === 504) {
    return errorResponse(503, "The service is unavailable. Try again in a moment.", { "Retry-After": "1" });
  }
  if (isProblem(error, "taken")) return errorResponse(409, "This name is taken.");
  if (isProblem(error, "sold-out")) return errorResponse(409, "This item is sold out.");
  if (isProblem(error, "changed", "exists", "gone")) return errorResponse(409, "The data has changed. Load it again.");
  if (isProblem(error, "absent")) return errorResponse(404, "This does not exist.");
  if (status === 413) return errorResponse(413, "The data is too large.");
}

function errorResponse(status: number, text: string, headers = {}): ErrorResponse {
  return { status, text, headers: { "Cache-Control": "no-store", ...headers } };
}
