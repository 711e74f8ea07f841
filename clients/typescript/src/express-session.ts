import { createHash } from "node:crypto";
import expressSession, { type SessionData, type Store } from "express-session";
import { type Ack, type Client, isProblem, type Session } from "./index.js";

export interface SessionStoreOptions {
  /** The client, or a function that returns the Pangea session of the current request. */
  client: Client | (() => Session);
  /** The prefix of the keys. The default is `session:`. */
  prefix?: string;
  /** The lifetime of a session whose cookie has no expiry, in milliseconds. The default is a day. */
  ttl?: number;
  /** The least extension that is worth a write, in milliseconds. The default is a tenth of the lifetime. */
  touchAfter?: number;
  /** Which regions a save or log-out waits for. After 2 s it succeeds without them. The default is `all`. */
  ack?: Ack;
}

interface Stored {
  data: SessionData;
  /** Only the first save writes this. A save in an unsynced region can survive a deletion, but without this field. */
  live?: true;
}

type Callback<T = void> = (error: unknown, result?: T) => void;

/** Calls back outside the promise chain, so that an exception of the callback is not swallowed. */
function notify<T>(work: Promise<T>, callback: Callback<T> = () => {}): void {
  work.then(
    (result) => process.nextTick(callback, null, result),
    (error) => process.nextTick(callback, error),
  );
}

/** Accepts a write that not all regions have yet, and one that found the session ended. */
function ignoreHarmless(error: unknown): void {
  if (!isProblem(error, "not-acknowledged", "gone", "absent")) throw error;
}

/** A store for express-session. Each session is a prefs record, whose deletion wins over concurrent writes. */
export class PangeaSessionStore extends expressSession.Store {
  readonly #options;
  /** The stored expiry of each session object that was loaded or saved. */
  readonly #expiries = new WeakMap<SessionData, number>();

  constructor({ client, prefix = "session:", ttl = 86_400_000, touchAfter, ack = "all" }: SessionStoreOptions) {
    super();
    this.#options = { client, prefix, ttl, touchAfter, ack };
  }

  override get(id: string, callback: Callback<SessionData | null>): void {
    notify(this.#load(id), callback);
  }

  override set(id: string, data: SessionData, callback?: Callback): void {
    notify(this.#save(id, data), callback);
  }

  override touch(id: string, data: SessionData, callback?: Callback): void {
    notify(this.#extend(id, data), callback);
  }

  override destroy(id: string, callback?: Callback): void {
    notify(this.#session().delete("prefs", this.#key(id), { ack: this.#options.ack }).catch(ignoreHarmless), callback);
  }

  /** express-session copies loaded data into a new object here, which must still count as loaded. */
  override createSession(...[request, data]: Parameters<Store["createSession"]>): ReturnType<Store["createSession"]> {
    const session = super.createSession(request, data);
    const expiry = this.#expiries.get(data);
    if (expiry !== undefined) this.#expiries.set(session, expiry);
    return session;
  }

  async #load(id: string): Promise<SessionData | null> {
    const item = await this.#session().get<Stored>("prefs", this.#key(id));
    if (!item?.value.live) return null;
    const { data } = item.value;
    if (data.cookie.expires) data.cookie.expires = item.expires; // A touch does not update the value.
    this.#expiries.set(data, item.expires?.getTime() ?? 0);
    return data;
  }

  async #save(id: string, data: SessionData): Promise<void> {
    // The condition keeps a request that began before a log-out from creating the session again.
    const options = { expires: this.#expiry(data), ifExists: this.#expiries.has(data), ack: this.#options.ack };
    const fields: Stored = options.ifExists ? { data } : { data, live: true };
    await this.#session().patchPrefs(this.#key(id), fields, options).catch(ignoreHarmless);
    this.#expiries.set(data, options.expires.getTime());
  }

  async #extend(id: string, data: SessionData): Promise<void> {
    const expires = this.#expiry(data);
    const threshold = this.#options.touchAfter ?? (expires.getTime() - Date.now()) / 10;
    if (Math.abs(expires.getTime() - (this.#expiries.get(data) ?? 0)) < threshold) return;
    await this.#session().expire("prefs", this.#key(id), { expires, ack: "local" }).catch(ignoreHarmless);
    this.#expiries.set(data, expires.getTime());
  }

  #expiry({ cookie }: SessionData): Date {
    return new Date(cookie.expires || Date.now() + this.#options.ttl);
  }

  /** Keys appear in the feed and the console, so they have only a hash of the id. */
  #key(id: string): string {
    return this.#options.prefix + createHash("sha256").update(id).digest("base64url");
  }

  #session(): Session {
    const { client } = this.#options;
    return typeof client === "function" ? client() : client.session();
  }
}
