import { isProblem } from "./errors.js";
import type { Context } from "./exchange.js";
import { Feed } from "./feed.js";
import type { CallOptions, IndexQuery, ListOptions, TagQuery, WatchOptions } from "./options.js";
import { checkComplete, indexSource, itemsOf, readMany, readPage, readPages } from "./pages.js";
import type { Change, Conflict, Item, Items, Page, RecordClass, Ref, Stock, Text, Values } from "./records.js";
import { send } from "./send.js";
import { type Body, counterOf, itemOf, pathOf, stockOf, withQuery } from "./wire.js";

type GetOptions<T> = CallOptions & { cached?: Item<T> };
type ConflictQuery = CallOptions & { class?: RecordClass; key?: string; prefix?: string; before?: string };

export function ignoreAbsent(error: unknown): undefined {
  if (!isProblem(error, "absent")) throw error;
}

/** Gives this package's integrations access to the state of a session. */
export function contextOf(session: Reader): Context {
  return session["context"];
}

/** The reads of a session. Type arguments describe stored JSON, and are not checked at run time. */
export class Reader {
  constructor(protected readonly context: Context) {}

  /** Reads a record with its entity tag and expiry. The value of a `cached` profile or prefs is reused if it is current. */
  get<T = unknown>(
    kind: "profile" | "prefs",
    key: string,
    options?: GetOptions<T>,
  ): Promise<(Item<T> & { etag: string }) | undefined>;
  get<C extends RecordClass>(kind: C, key: string, options?: CallOptions): Promise<Item<Values[C]> | undefined>;
  async get(kind: RecordClass, key: string, options: GetOptions<unknown> = {}): Promise<Item | undefined> {
    const { cached } = options;
    const body = await this.#read(kind, key, options, cached?.etag && `"${cached.etag}"`).catch(ignoreAbsent);
    return body && itemOf(kind, { key, value: cached?.value, version_vector: cached?.version, ...body });
  }

  /** Reads a profile, which is any JSON value. */
  async profile<T = unknown>(key: string, options?: CallOptions): Promise<T | undefined> {
    return (await this.get<T>("profile", key, options))?.value;
  }

  /** Reads prefs, which are an object whose fields merge separately. */
  async prefs<T = Values["prefs"]>(key: string, options?: CallOptions): Promise<T | undefined> {
    return (await this.get<T>("prefs", key, options))?.value;
  }

  /** Reads a counter, which is 0 if it is absent. */
  async counter(key: string, options?: CallOptions): Promise<bigint> {
    return counterOf(await this.#read("counter", key, options));
  }

  /** Reads a whole set, sorted. For one that may be large, use `queryTags`. */
  async tags(key: string, options?: CallOptions): Promise<string[]> {
    return (await this.#read("tags", key, options)).tags ?? [];
  }

  /** Reads a part of a set, and the size of the whole. */
  async queryTags(
    key: string,
    query: TagQuery & CallOptions = {},
  ): Promise<{ tags: string[]; size: number; next?: string }> {
    const [item] = await this.read([{ class: "tags", key, tags: query }], query);
    return { tags: item?.value ?? [], size: item?.size ?? 0, next: item?.next };
  }

  /** Reads a text, which is empty if it is absent. */
  async text(key: string, options?: CallOptions): Promise<Text> {
    const { text = "", version_vector: version = "" } = await this.#read("text", key, options);
    return { text, version };
  }

  /** Reads a stock as the responding region knows it. */
  async stock(key: string, options?: CallOptions): Promise<Stock> {
    return stockOf(await this.#read("stock", key, options));
  }

  /** Returns the claimant of a unique name. `nearby` reads the local copy, which may be stale, instead of the owner's. */
  async handle(name: string, options?: CallOptions & { nearby?: boolean }): Promise<string | undefined> {
    const path = pathOf("handle", name) + (options?.nearby ? "?consistency=eventual" : "");
    return (await send(this.context, { method: "GET", path }, options).catch(ignoreAbsent))?.body.claimant;
  }

  /** Reads up to 1,000 records from one snapshot. An absent profile, prefs or handle is undefined. */
  read<const Refs extends readonly Ref[]>(refs: Refs, options?: CallOptions): Promise<Items<Refs>> {
    return readMany(this.context, refs, options) as Promise<Items<Refs>>;
  }

  /** Yields records in the byte order of their keys. If some are pinned elsewhere, it throws `pinned` at the end. */
  list<C extends RecordClass, V = Values[C]>(kind: C, options: ListOptions = {}): AsyncGenerator<Item<V>, void> {
    const query = { prefix: options.prefix, tags: options.maxTags };
    return readPages(this.context, { path: `/${encodeURIComponent(kind)}`, query, kind }, options);
  }

  /** Yields records in the order of an index. Pinned keys are treated as in `list`. */
  query<V = unknown>(index: string, query: IndexQuery = {}): AsyncGenerator<Item<V>, void> {
    return readPages(this.context, indexSource(index, query), query);
  }

  /** Reads one page of an index, of up to `limit` items. */
  async queryPage<V = unknown>(index: string, query: IndexQuery = {}): Promise<Page<V>> {
    const source = indexSource(index, query);
    const page = await readPage(this.context, source, { limit: query.pageSize, ...query });
    return { items: itemsOf(source, page), next: page.next, pinned: page.pinned };
  }

  /** Counts the items that a query selects, regardless of its limit. */
  async count(index: string, query: IndexQuery = {}): Promise<number> {
    const source = indexSource(index, query);
    source.query.count = true;
    const page = await readPage(this.context, source, { ...query, limit: undefined });
    checkComplete(page);
    return page.count as number;
  }

  /** Yields the responding region's own lost writes, newest first. */
  async *conflicts(query: ConflictQuery = {}): AsyncGenerator<Conflict, void> {
    const { key, prefix } = query;
    let { before } = query;
    do {
      const path = withQuery("/conflicts", { class: query.class, key, prefix, before });
      const { body } = await send(this.context, { method: "GET", path, keys: [key ?? prefix ?? ""] }, query);
      const page = (body.conflicts ?? []) as Conflict[];
      yield* page.map((conflict) => ({ ...conflict, at: new Date(conflict.at) }));
      before = body.next || page.at(-1)?.id;
    } while (before);
  }

  /**
   * Yields each change at least once, and resumes at any address when a connection ends. A later read in this session
   * sees the change. The iteration ends without an error when the signal aborts or the client is closed.
   */
  watch(options: WatchOptions = {}): AsyncGenerator<Change, void> {
    return new Feed(this.context, options).changes();
  }

  async #read(kind: RecordClass, key: string, options?: CallOptions, etag?: string): Promise<Body> {
    const request = { method: "GET", path: pathOf(kind, key), headers: { "if-none-match": etag }, keys: [key] };
    return (await send(this.context, request, options)).body;
  }
}
