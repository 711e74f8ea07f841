import { randomUUID } from "node:crypto";
import { Call } from "./call.js";
import { UnknownOutcomeError } from "./errors.js";
import type { Context, Reply, Request } from "./exchange.js";
import type { CallOptions, WriteOptions } from "./options.js";
import { Deadline } from "./time.js";
import { recordMembers } from "./wire.js";
import type { NamedWrite } from "./world.js";

export function deadlineOf({ world }: Context, { timeout = world.defaults.timeout, signal }: CallOptions): Deadline {
  return new Deadline(timeout, signal);
}

/** Sends a request. Calls of the same named write run in turn. */
export function send(context: Context, request: Request, options: CallOptions = {}, named?: NamedWrite) {
  const deadline = deadlineOf(context, options);
  const { traceparent, tracestate } = options.trace ?? {};
  const headers = { ...request.headers, traceparent, tracestate };
  const run = () => new Call(context, { ...request, headers }, deadline, named).run();
  if (!named) return run();
  const reply = deadline.wait(named.idle).then(run, (cause) => Promise.reject(new UnknownOutcomeError(cause)));
  named.idle = Promise.allSettled([named.idle, reply]).then(() => {});
  return reply;
}

/** Returns a UUIDv7. Keys that begin with the time are neighbours in a region's index, which saves disk reads. */
function newIdempotencyKey(): string {
  const millis = Date.now().toString(16).padStart(12, "0");
  // After the digit of the version, a UUIDv4 has the same variant and random bits.
  return `${millis.slice(0, 8)}-${millis.slice(8)}-7${randomUUID().slice(15)}`;
}

/** Sends a write with its options and an idempotency key. */
export function sendWrite(context: Context, request: Request, options: WriteOptions = {}): Promise<Reply> {
  const { idempotencyKey, ack = context.world.defaults.ack } = options;
  const { expires, if_match, if_none_match } = recordMembers(options);
  const headers = {
    // Node sends headers as Latin-1. These bytes are the key's UTF-8, as other clients send it.
    "idempotency-key": idempotencyKey ? Buffer.from(idempotencyKey).toString("latin1") : newIdempotencyKey(),
    "x-ack": ack,
    "x-expires": expires,
    "if-match": if_match,
    "if-none-match": if_none_match,
    ...request.headers,
  };
  const conditional = Boolean(request.conditional || options.ifMatch || options.ifAbsent);
  const named = idempotencyKey ? context.world.namedWrite(`${idempotencyKey}\n${request.region ?? ""}`) : undefined;
  return send(context, { ...request, headers, conditional, write: true }, options, named);
}
