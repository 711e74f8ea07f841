import { isProblem } from "@pangea-db/client";
import { responseFor } from "@pangea-db/client/express";
import type { ErrorRequestHandler } from "express";
import createError from "http-errors";
import { z } from "zod";

export const Page = z.object({
  after: z.string().max(1000).optional(),
  limit: z.coerce.number().int().min(1).max(100).default(20),
});

/** Returns a handler for `catch` that accepts the given refusals, and throws all other errors. */
export function ignore(...codes: [string, ...string[]]) {
  return (error: unknown) => {
    if (!isProblem(error, ...codes)) throw error;
  };
}

export const sendError: ErrorRequestHandler = (error, _req, res, next) => {
  if (res.headersSent) return next(error);
  const [status, message, headers = {}] = explain(error);
  if (status >= 500) console.error(error);
  res.status(status).set(headers).json({ error: message });
};

function explain(error: unknown): [status: number, message: string, headers?: object] {
  if (error instanceof z.ZodError) return [400, z.prettifyError(error)];
  if (createError.isHttpError(error)) return [error.status, error.message];
  if (error instanceof URIError || isProblem(error, "malformed"))
    return [400, "Check the request."];
  if (isProblem(error, "changed")) return [412, "The profile has changed. Load it again."];
  if (isProblem(error, "gone", "erased")) return [404, "The account has been deleted."];
  const known = responseFor(error);
  return known ? [known.status, known.text, known.headers] : [500, "The request failed."];
}
