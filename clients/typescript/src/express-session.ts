import { createHash } from "node:crypto";
import expressSession, { type SessionData, type Store } from "express-session";
import { isOutage } from "./exchange.js";
import { type Ack, Batch, type Client, isProblem, type Session } from "./index.js";
import { Logins } from "./logins.js";

/** The number of sessions that `destroyUser` lists or deletes in one request. */
const PAGE_SIZE = 250;

export type UserID = string | number | bigint;

export interface SessionStoreOptions {
  /** The client. It may also be a function that returns a Pangea session, whose vector is used if its policy is `fail`. */
  client: Client | (() => Session);
  /** The prefix of the keys. The default is `session:`. */
  prefix?: string;
  /** The lifetime of a session whose cookie has no expiry, in milliseconds. The default is a day. */
  ttl?: number;
  /** The least extension that is worth a write, in milliseconds. The default is a tenth of the lifetime. */
  touchAfter?: number;
  /** Which reachable regions a save or log-out waits for, for up to 2 s. The default is `all`. A log-out waits at least for `peer`. */
  ack?: Ack;
  /** Returns the user who is logged in, if any. `destroyUser` needs this. */
  userOf?: (data: SessionData) => UserID | null | undefined;
}

interface Stored {
  data: SessionData;
  /** Only the first save writes this. A save in an unsynced region can survive a deletion, but without this field. */
  live?: true;
  /** The record that lists the session under its user. */
  entry?: { key: string; expires: number } | null;
}

/** What is known of the record from which a session object was loaded, or to which it was saved. */
interface Known extends Pick<Stored, "entry"> {
  /** This is missing if the data has not come from `get`. */
  key?: string;
  expires: number;
  /** The content that the object had when it was loaded or last saved. */
  saved?: string;
}

type Callback<T = void> = (error: unknown, result?: T) => void;

/** A store for express-session. Each session is a prefs record, whose deletion wins over concurrent writes. */
export class PangeaSessionStore extends expressSession.Store {
  readonly #options;
  readonly #logins: Logins;
  readonly #known = new WeakMap<SessionData, Known>();

  constructor({ client, prefix = "session:", ttl = 86_400_000, touchAfter, ack = "all", userOf }: SessionStoreOptions) {
    super();
    this.#options = { prefix, ttl, touchAfter, ack, userOf };
    this.#logins = new Logins(client);
  }

  override get(id: string, callback: Callback<SessionData | null>): void {
    notify(this.#load(this.#key(id)), callback);
  }

  override set(id: string, data: SessionData, callback?: Callback): void {
    notify(this.#save(this.#key(id), data), callback);
  }

  override touch(id: string, data: SessionData, callback?: Callback): void {
    // The response is already under way, and the next request extends the session again.
    notify(this.#extend(this.#key(id), data).catch(ignoreOutage), callback);
  }

  override destroy(id: string, callback?: Callback): void {
    notify(this.#logins.end(this.#key(id), this.#options.ack), callback);
  }

  /** Ends all sessions that any healthy address lists for a user. It is safe to repeat. */
  async destroyUser(user: UserID): Promise<void> {
    const { userOf, ack } = this.#options;
    if (!userOf) throw new TypeError("destroyUser needs the store's option userOf.");
    if (user == null) throw new TypeError("destroyUser needs the id of a user.");
    const prefix = this.#userPrefix(user);
    const keys = new Set<string>();
    for await (const key of this.#logins.keys(prefix, PAGE_SIZE)) {
      keys.add(key).add(this.#options.prefix + key.slice(prefix.length));
      if (keys.size < 2 * PAGE_SIZE) continue;
      await this.#logins.delete([...keys], ack);
      keys.clear();
    }
    await this.#logins.delete([...keys], ack);
  }

  /** Deletes the old session only if it was stored. The save of the new one, which follows, waits for all regions. */
  override regenerate(...[request, callback]: Parameters<Store["regenerate"]>): void {
    const known = this.#known.get(request.session);
    const unsaved = request.session && !known;
    const key = known?.key ?? this.#key(request.sessionID);
    notify(unsaved ? Promise.resolve() : this.#logins.end(key, "peer"), (error) => {
      request.sessionStore.generate(request);
      callback(error);
    });
  }

  /** express-session copies loaded data into a new object here, which must still count as loaded. */
  override createSession(...[request, data]: Parameters<Store["createSession"]>): ReturnType<Store["createSession"]> {
    const session = super.createSession(request, data);
    this.#known.set(session, this.#known.get(data) ?? { expires: 0 });
    return session;
  }

  async #load(key: string): Promise<SessionData | null> {
    const session = this.#logins.session(key);
    const item = await session.get<Stored>("prefs", key);
    // The missing write may be a log-out. If it is not, the user now looks logged out, and must stay so when it arrives.
    if (session.stale) await this.#logins.end(key, "peer");
    if (session.stale || !item?.value.live) return null;
    const { data, entry } = item.value;
    if (data.cookie?.expires) data.cookie.expires = item.expires; // A touch does not update the value.
    this.#known.set(data, { key, entry, expires: item.expires?.getTime() ?? 0, saved: contentOf(data) });
    return data;
  }

  async #save(key: string, data: SessionData): Promise<void> {
    const known = this.#knownAt(key, data);
    const saved = contentOf(data);
    // express-session saves unchanged data after `regenerate` and with `resave`. Losing that must not end the log-in.
    const ack = saved === known?.saved ? "local" : this.#options.ack;
    const session = this.#logins.session(known && key);
    const fields: Stored = known ? { data: storable(data) } : { data: storable(data), live: true };
    this.#known.set(data, { ...(await this.#write(session, key, data, fields, ack)), saved });
    if (saved !== known?.saved) this.#logins.remember(key, session);
  }

  async #extend(key: string, data: SessionData): Promise<void> {
    const known = this.#knownAt(key, data);
    const expires = this.#expiry(data).getTime();
    const threshold = this.#options.touchAfter ?? (expires - Date.now()) / 10;
    // A store without `userOf` may have created, changed or extended the session.
    const entryKey = this.#entryKey(key, data);
    const isListed = !entryKey || (known?.entry?.key === entryKey && known.entry.expires >= known.expires);
    if (isListed && Math.abs(expires - (known?.expires ?? 0)) < threshold) return;
    this.#known.set(data, await this.#write(this.#logins.session(), key, data, {}, "local"));
  }

  /** Writes fields of a session and its expiry, together with the entry in its user's list. */
  async #write(session: Session, key: string, data: SessionData, fields: Partial<Stored>, ack: Ack): Promise<Known> {
    const expires = this.#expiry(data);
    // The condition keeps a request that began before a log-out from creating the session again.
    const options = { expires, ifExists: !fields.live };
    const entryKey = this.#entryKey(key, data);
    const entry = entryKey ? { key: entryKey, expires: expires.getTime() } : null;
    const previous = this.#options.userOf && this.#knownAt(key, data)?.entry;
    if (entry || previous) {
      const batch = new Batch().patchPrefs(key, { ...fields, entry }, options);
      if (entry) batch.patchPrefs(entry.key, { listed: true }, { expires });
      // A touch may have older data than a concurrent save, so only a save removes an entry.
      if (fields.data && previous && previous.key !== entryKey) batch.delete("prefs", previous.key);
      await session.atomic(batch, { ack }).catch(ignoreHarmless);
    } else if (fields.data) {
      await session.patchPrefs(key, fields, { ...options, ack }).catch(ignoreHarmless);
    } else {
      await session.expire("prefs", key, { expires, ack }).catch(ignoreHarmless);
    }
    return { key, entry, expires: expires.getTime() };
  }

  #knownAt(key: string, data: SessionData): Known | undefined {
    const known = this.#known.get(data);
    return known?.key === key ? known : undefined;
  }

  #expiry({ cookie }: SessionData): Date {
    return new Date(cookie?.expires || Date.now() + this.#options.ttl);
  }

  #key(id: string): string {
    return this.#options.prefix + hash(id);
  }

  #userPrefix(user: UserID): string {
    return `${this.#options.prefix}user:${hash(user)}:`;
  }

  #entryKey(key: string, data: SessionData): string | undefined {
    const user = this.#options.userOf?.(data);
    return user == null ? undefined : this.#userPrefix(user) + key.slice(this.#options.prefix.length);
  }
}

/** Keys appear in the feed and the console, so they have only hashes of ids. */
function hash(id: UserID): string {
  return createHash("sha256").update(String(id)).digest("base64url");
}

function contentOf(data: SessionData): string {
  return JSON.stringify({ ...data, cookie: undefined });
}

/** Returns a copy that regions accept. NaN becomes null, as in other stores, and half a surrogate pair becomes U+FFFD. */
function storable(data: SessionData): SessionData {
  const json = JSON.stringify(data).replace(/(\\\\)|\\ud[89a-f]../g, (_, backslash?: string) => backslash ?? "\uFFFD");
  return JSON.parse(json) as SessionData;
}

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

function ignoreOutage(error: unknown): void {
  if (!isOutage(error)) throw error;
}
