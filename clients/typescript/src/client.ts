import { unescape } from "node:querystring";
import { setTimeout as sleep } from "node:timers/promises";
import { newPolicy } from "./behind.js";
import { isOutage, type Request } from "./exchange.js";
import type { Ack, CallOptions, ClientOptions, SessionOptions } from "./options.js";
import type { Erasure, Matched, Subject } from "./records.js";
import { send } from "./send.js";
import { Session } from "./session.js";
import { Vector } from "./vector.js";
import { type Body, defined, pathOf } from "./wire.js";
import { World } from "./world.js";

/** A longer vector would not fit in the headers of a request. */
const MAX_COOKIE_LENGTH = 12_000;

/** Sends requests to the regions. Create one for the process; it connects when it is first used. */
export class Client {
  readonly #world: World;

  constructor(options: ClientOptions) {
    this.#world = new World(options);
  }

  /** Continues a session from its `cookie` or `seen`. If that is missing or invalid, the session is empty. */
  session(cookie?: string | null, options?: SessionOptions): Session {
    const vector = new Vector();
    if (typeof cookie === "string" && cookie.length <= MAX_COOKIE_LENGTH) vector.merge(unescape(cookie));
    return new Session({
      world: this.#world,
      vector,
      policy: newPolicy(options?.onBehind ?? this.#world.defaults.onBehind),
    });
  }

  /** Counts what `erase` would remove. */
  async previewErasure(subject: Subject, options?: CallOptions): Promise<Matched> {
    return (await this.#send(subjectRequest("/erasures/preview", subject), options)).matched as Matched;
  }

  /** Starts to remove data permanently from all regions, and returns the erasure's id. It is safe to repeat. */
  async erase(subject: Subject, options?: CallOptions & { ack?: Ack }): Promise<string> {
    const headers = { "x-ack": options?.ack ?? (this.#world.defaults.ack === "all" ? "all" : "peer") };
    const request = { ...subjectRequest("/erasures", subject), headers, write: true, repeatable: true };
    return (await this.#send(request, options)).id as string;
  }

  /** Returns the progress of an erasure, or fails with `absent` if no region knows it. */
  async erasure(id: string, options?: CallOptions): Promise<Erasure> {
    const body: Record<string, unknown> = await this.#send({ method: "GET", path: pathOf("erasures", id) }, options);
    const { status, stage, waits_for: waitsFor, detail, matched, warning } = body;
    return defined({ id, done: status === "done", stage, waitsFor, detail, matched, warning }) as Erasure;
  }

  /** Polls each second until an erasure is done, even through outages. That can take a day: limit it with a signal. */
  async awaitErasure(
    id: string,
    options: { signal?: AbortSignal; onProgress?: (erasure: Erasure) => void } = {},
  ): Promise<Erasure> {
    let last: Erasure | undefined;
    for (;;) {
      const now = await this.erasure(id, options).catch((error: unknown) => {
        if (!isOutage(error) || this.#world.transport.closed) throw error;
        return last;
      });
      if (now && JSON.stringify(now) !== JSON.stringify(last)) options.onProgress?.(now);
      if (now?.done) return now;
      last = now;
      await sleep(1000, undefined, { signal: options.signal });
    }
  }

  /** Closes all connections, which ends feeds and calls in progress. Idle connections do not keep a process alive. */
  close(): void {
    this.#world.transport.close();
  }

  async #send(request: Request, options?: CallOptions): Promise<Body> {
    return (await send({ world: this.#world, vector: new Vector(), policy: newPolicy() }, request, options)).body;
  }
}

function subjectRequest(path: string, { prefixes = [], keys = [] }: Subject): Request {
  return { method: "POST", path, body: JSON.stringify({ prefixes, keys }), keys: [...prefixes, ...keys] };
}
