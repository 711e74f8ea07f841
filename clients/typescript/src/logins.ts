// The consistency of the session store: the version vectors of log-ins, and log-outs that survive a lost region.
import { AsyncLocalStorage } from "node:async_hooks";
import { unescape } from "node:querystring";
import { Batch } from "./batch.js";
import { newPolicy } from "./behind.js";
import type { Client } from "./client.js";
import { isProblem } from "./errors.js";
import { type Context, isOutage } from "./exchange.js";
import type { Ack } from "./options.js";
import { contextOf } from "./reader.js";
import { Session } from "./session.js";
import { Vector } from "./vector.js";
import type { World } from "./world.js";

/** The limit of a call at each further address. */
const COPY_MS = 1500;
/** A log-in waits for a lagging region for this part of the timeout. The rest is for the last round. */
const CATCH_UP_SHARE = 0.6;

/**
 * Provides the Pangea sessions in which the store reads and writes. A log-in's cookie has only the vector of its last
 * write, so that reading other users' unreplicated writes does not end it.
 */
export class Logins {
  readonly #source: Client | (() => Session);

  constructor(source: Client | (() => Session)) {
    this.#source = source;
    // The middleware passes each log-in cookie through this storage, if it exists.
    if (typeof source !== "function") this.#context.world.loginCookies ??= new AsyncLocalStorage<{ value: string }>();
  }

  get #context(): Context {
    return contextOf(typeof this.#source === "function" ? this.#source() : this.#source.session());
  }

  /** Returns the session of a record, or an empty one. The caller must discard a read that makes it `stale`. */
  session(key?: string): Session {
    const context = this.#context;
    if (typeof this.#source === "function" && context.policy.onBehind === "fail") return new Session(context);
    const { world } = context;
    const cookie = world.loginCookies?.getStore()?.value;
    const vector = new Vector();
    if (key && cookie?.startsWith(tagOf(key))) vector.merge(unescape(cookie.slice(tagOf(key).length)));
    const behindTimeout = Math.max(world.defaults.behindTimeout, CATCH_UP_SHARE * world.defaults.timeout);
    return new Session({ world, vector, policy: { ...newPolicy("stale"), behindTimeout } });
  }

  /** Lists the keys of prefs with the usual retries, and then at each healthy address. A key may appear repeatedly. */
  async *keys(prefix: string, pageSize: number): AsyncGenerator<string> {
    const { world } = this.#context;
    for await (const { key } of this.session().list("prefs", { prefix, pageSize })) yield key;
    for (const only of world.endpoints().filter(({ failing }) => !failing)) {
      const session = new Session({ world, only, vector: new Vector(), policy: newPolicy() });
      try {
        for await (const { key } of session.list("prefs", { prefix, pageSize, timeout: COPY_MS })) yield key;
      } catch (error) {
        if (!isOutage(error) && !isProblem(error, "pinned")) throw error;
      }
    }
  }

  /** Puts the vector of a record's write into the cookie of the current request, if there is one. */
  remember(key: string, session: Session): void {
    const cookie = contextOf(session).world.loginCookies?.getStore();
    if (cookie) cookie.value = tagOf(key) + session.cookie;
  }

  /** Deletes a log-in. The cookie stays if it belongs to another one, as when an administrator ends a session. */
  async end(key: string, ack: Ack): Promise<void> {
    const session = await this.delete([key], ack);
    const cookie = contextOf(session).world.loginCookies?.getStore()?.value;
    if (!cookie || cookie.startsWith(tagOf(key))) this.remember(key, session);
  }

  /**
   * Deletes prefs in at least two regions if that is possible, and returns a session that has seen the deletion.
   * It needs no vector and may be repeated anywhere, since a deletion also wins over writes that its region lacks.
   */
  async delete(keys: readonly string[], ack: Ack): Promise<Session> {
    const batch = new Batch();
    for (const key of keys) batch.delete("prefs", key);
    const session = this.session();
    try {
      await session.atomic(batch, { ack: ack === "all" ? "all" : "peer" });
      return session;
    } catch (error) {
      // No peer may have a pinned key, so its home refuses to wait for one.
      if (isProblem(error, "impossible")) return session.atomic(batch, { ack: "local" }).then(() => session);
      if (!isOutage(error)) throw error;
      const [copy] = await commitEverywhere(contextOf(session).world, batch);
      if (isProblem(error, "not-acknowledged")) return session;
      if (copy) return copy;
      throw error;
    }
  }
}

/**
 * Returns the text that ties a cookie to one record. express-session may save a new session after the headers are
 * sent, and the vector of the previous one must not apply to it.
 */
function tagOf(key: string): string {
  return `${key.slice(-8)}:`;
}

/** Sends a batch to each address, and returns the sessions that have committed it. It waits for no failing address. */
async function commitEverywhere(world: World, batch: Batch): Promise<Session[]> {
  const commits = world.endpoints().flatMap((only) => {
    const session = new Session({ world, only, vector: new Vector(), policy: newPolicy() });
    const commit = session.atomic(batch, { ack: "local", timeout: COPY_MS }).then(
      () => [session],
      () => [],
    );
    return only.failing ? [] : [commit];
  });
  return (await Promise.all(commits)).flat();
}
