import { randomUUID } from "node:crypto";
import { Call } from "./call.js";
import { UnknownOutcomeError } from "./errors.js";
import type { Context, Reply, Request } from "./exchange.js";
import type { CallOptions, WriteOptions } from "./options.js";
import { Deadline } from "./time.js";
import { recordMembers } from "./wire.js";

export function deadlineOf({ world }: Context, { timeout = world.defaults.timeout, signal }: CallOptions): Deadline {
  return new Deadline(timeout, signal);
}

function traced(request: Request, { trace }: CallOptions): Request {
  return {
    ...request,
    headers: { ...request.headers, traceparent: trace?.traceparent, tracestate: trace?.tracestate },
  };
}

/** Sends a request that takes no idempotency key. */
export function send(context: Context, request: Request, options: CallOptions = {}): Promise<Reply> {
  return new Call(context, traced(request, options), deadlineOf(context, options)).run();
}

/** Sends a write with its options. Calls with the same idempotency key run in turn. */
export function sendWrite(context: Context, request: Request, options: WriteOptions = {}): Promise<Reply> {
  const { idempotencyKey, ack = context.world.defaults.ack } = options;
  const { expires, if_match, if_none_match } = recordMembers(options);
  const headers = {
    // Node sends headers as Latin-1. These bytes are the key's UTF-8, as other clients send it.
    "idempotency-key": idempotencyKey ? Buffer.from(idempotencyKey).toString("latin1") : randomUUID(),
    "x-ack": ack,
    "x-expires": expires,
    "if-match": if_match,
    "if-none-match": if_none_match,
    ...request.headers,
  };
  const conditional = Boolean(request.conditional || options.ifMatch || options.ifAbsent);
  const write = { ...request, headers, conditional, write: true };
  if (!idempotencyKey) return send(context, write, options);

  const deadline = deadlineOf(context, options);
  const named = context.world.namedWrite(`${idempotencyKey}\n${request.region ?? ""}`);
  const reply = deadline.wait(named.idle).then(
    () => new Call(context, traced(write, options), deadline, named).run(),
    (cause) => Promise.reject(new UnknownOutcomeError(cause)),
  );
  named.idle = Promise.allSettled([named.idle, reply]).then(() => {});
  return reply;
}
