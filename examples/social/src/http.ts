import { isProblem, UnavailableError, UnknownOutcomeError } from "@pangea-db/client";
import type { Client, Session } from "@pangea-db/client";
import type { ErrorRequestHandler, RequestHandler } from "express";
import createError from "http-errors";
import onHeaders from "on-headers";
import { z } from "zod";

declare module "express-serve-static-core" {
  interface Request {
    db: Session;
  }
}

export const Page = z.object({
  after: z.string().max(1000).optional(),
  limit: z.coerce.number().int().min(1).max(100).default(20),
});

/** Keeps the user's version vector in a cookie, so that no region shows them older data. */
export function readYourWrites(client: Client): RequestHandler {
  return (req, res, next) => {
    const { seen } = req.signedCookies as { seen?: string | false };
    req.db = client.session(seen || "");
    const options = { signed: true, httpOnly: true, secure: req.secure };
    onHeaders(res, () => res.cookie("seen", req.db.seen, options));
    next();
  };
}

/** Returns a handler for `catch` that accepts the given refusals, and throws all other errors. */
export function ignore(...codes: [string, ...string[]]) {
  return (error: unknown) => {
    if (!isProblem(error, ...codes)) throw error;
  };
}

export const sendError: ErrorRequestHandler = (error, _req, res, next) => {
  if (res.headersSent) return next(error);
  const [status, message] = explain(error);
  if (status >= 500) console.error(error);
  res.status(status).json({ error: message });
};

function explain(error: unknown): [status: number, message: string] {
  if (error instanceof z.ZodError) return [400, z.prettifyError(error)];
  if (createError.isHttpError(error)) return [error.status, error.message];
  if (error instanceof URIError || isProblem(error, "malformed"))
    return [400, "Check the request."];
  if (isProblem(error, "changed")) return [412, "The profile has changed. Load it again."];
  if (isProblem(error, "gone", "erased")) return [404, "The account has been deleted."];
  if (error instanceof UnavailableError) return [503, "The service is unavailable. Try again."];
  if (error instanceof UnknownOutcomeError) return [504, "Check whether your change was saved."];
  return [500, "The request failed."];
}
