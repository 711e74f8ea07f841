// Sends batches, and interprets their results.
import type { Line } from "./batch.js";
import { isProblem, ProblemError, UnknownOutcomeError } from "./errors.js";
import { type Context, mayHaveWritten, type Request } from "./exchange.js";
import type { WriteOptions } from "./options.js";
import type { Result } from "./records.js";
import { deadlineOf, sendWrite } from "./send.js";
import { type Body, counterOf, defined, problemOf } from "./wire.js";

async function sendLines(context: Context, lines: readonly Line[], route: Partial<Request>, options: WriteOptions) {
  if (lines.length === 0) return [];
  const body = lines.map(({ json }) => `${json}\n`).join("");
  const conditional = lines.some((line) => line.conditional);
  const request = { method: "POST", path: "/batch", body, conditional, lines: lines.length, ...route };
  const reply = await sendWrite(context, request, options);
  for (const result of reply.lines) context.vector.merge(result.version_vector);
  return lines.map((line, i) => resultOf(line, reply.lines[i]!, reply.retried));
}

function resultOf({ op }: Line, body: Body, retried = false): Result {
  const error = problemOf(body);
  if (isProblem(error, "not-acknowledged", "idempotency-key-reused", "pinned")) return { error };
  if (error) return { error: retried || mayHaveWritten(error) ? new UnknownOutcomeError(error) : error };
  const left = body.left === undefined ? undefined : BigInt(body.left);
  const value = op.startsWith("counter.") && body.value !== undefined ? counterOf(body) : left;
  return defined({ value, etag: body.etag, changed: body.changed });
}

/** Sends independent writes, and repeats those of pinned keys in their homes. */
export async function commitEach(context: Context, lines: readonly Line[], options: WriteOptions): Promise<Result[]> {
  const deadline = deadlineOf(context, options);
  const results = await sendLines(context, lines, {}, options);
  const homes = results.map(({ error }) => (isProblem(error, "pinned") ? error.problem.home : undefined));
  for (const region of new Set(homes)) {
    if (!region || !(await context.world.reaches(region, options.signal))) continue;
    const timeout = deadline.left;
    if (timeout === 0) break;
    const positions = homes.flatMap((home, i) => (home === region ? [i] : []));
    // The region derives a line's idempotency key from its id.
    const subset = positions.map((i) => ({ ...lines[i]!, json: `{"id":"${i}",${lines[i]!.json.slice(1)}` }));
    const there = await sendLines(context, subset, { region }, { ...options, timeout }).catch((error: Error) =>
      subset.map(() => ({ error })),
    );
    positions.forEach((position, i) => (results[position] = there[i]!));
  }
  return results;
}

/** Sends an atomic batch. One that claims a handle and releases none may be retried in any region. */
export async function commitAll(context: Context, lines: readonly Line[], options: WriteOptions): Promise<Result[]> {
  const repeatable = lines.some(({ op }) => op === "handle.put") && !lines.some(({ op }) => op === "handle.delete");
  const keys = lines.filter(({ op }) => !op.startsWith("handle.")).map(({ key }) => key);
  try {
    const results = await sendLines(context, lines, { path: "/batch?atomic=true", repeatable, keys }, options);
    for (const { error } of results) if (error) throw error;
    return results;
  } catch (error) {
    if (error instanceof ProblemError && error.line) error.key = lines[error.line - 1]?.key;
    const refusal = repeatable && error instanceof UnknownOutcomeError ? error.cause : undefined;
    if (!isProblem(refusal, "taken") || !refusal.line) throw error;
    if (refusal.problem.claimant !== lines[refusal.line - 1]?.claimant) throw error;

    // The batch's own claimant holds the handle, so an earlier attempt has committed.
    context.vector.merge(refusal.problem.version_vector);
    if ((options.ack ?? context.world.defaults.ack) !== "all") return lines.map(() => ({ repeated: true }));
    const title = "The batch was committed, but it is unknown whether all regions have stored it.";
    throw new ProblemError({ status: 504, type: "/problems/not-acknowledged", title });
  }
}
