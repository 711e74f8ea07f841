// Reads of several records, which may be pinned to other regions.
import { isProblem, ProblemError } from "./errors.js";
import type { Context } from "./exchange.js";
import type { CallOptions, IndexQuery, ListOptions, TagQuery } from "./options.js";
import type { Item, RecordClass, Ref } from "./records.js";
import { send } from "./send.js";
import { type Body, encodeMembers, itemOf, pathOf, problemOf, type Query, withQuery } from "./wire.js";
import { longestPrefix } from "./world.js";

/** A list or an index, with the parameters that all of its pages share. */
export interface Source {
  path: string;
  query: Query;
  kind?: RecordClass;
}

export function indexSource(index: string, { equal, from, to, class: kind }: IndexQuery): Source {
  if (equal?.some((value) => !["string", "number", "bigint", "boolean"].includes(typeof value))) {
    throw new TypeError("equal must have only strings, numbers and booleans.");
  }
  return { path: pathOf("index", index), query: { eq: equal, from, to }, kind };
}

/** Reads a page in the given region. Without one, it turns to the home if the whole range is pinned. */
export async function readPage(context: Context, source: Source, options: ListOptions, region?: string): Promise<Body> {
  const { after, limit, descending, prefix = "" } = options;
  const path = withQuery(source.path, { ...source.query, after, limit, order: descending ? "desc" : undefined });
  const { body, headers } = await send(context, { method: "GET", path, region, keys: [prefix] }, options);
  for (const [prefix, home] of Object.entries(body.pinned ?? {})) context.world.learnHome({ prefix, home });
  const home = body.home ?? longestPrefix(Object.entries(body.pinned ?? {}), prefix);
  if (region || !home || home === headers["x-served-by"]) return body;
  if (!(await context.world.reaches(home, options.signal))) return body;
  return readPage(context, source, options, home);
}

export function itemsOf<Value>({ kind }: Source, page: Body): Item<Value>[] {
  return (page.items ?? []).map((item) => itemOf(kind, item, page.version_vector));
}

export async function* readPages<Value>(
  context: Context,
  source: Source,
  options: ListOptions,
): AsyncGenerator<Item<Value>, void> {
  const pinned = {};
  let page: Body = { next: options.after };
  for (let left = options.limit ?? Infinity; left !== 0; left -= page.items?.length ?? 0) {
    const limit = Math.min(left, options.pageSize ?? 100);
    page = await readPage(context, source, { ...options, after: page.next, limit }, page.next_region ?? page.home);
    Object.assign(pinned, page.pinned);
    yield* itemsOf<Value>(source, page);
    if (!page.next) break;
  }
  checkComplete({ pinned });
}

/** Throws `pinned` if a result lacks the keys of other regions. The problem has the partial result. */
export function checkComplete(page: Body): void {
  if (Object.keys(page.pinned ?? {}).length === 0) return;
  const title = `The result lacks keys that are pinned to other regions: ${JSON.stringify(page.pinned)}.`;
  throw new ProblemError({ ...page, status: 421, type: "/problems/pinned", title });
}

function tagMembers({ has, limit = 100, after, descending }: TagQuery): object {
  if (has) return has.length > 0 ? { has } : { limit: 0 };
  return { limit, after, order: descending ? "desc" : undefined };
}

/** Reads records from one snapshot, which is that of their home if any is pinned. */
export async function readMany(
  context: Context,
  refs: readonly Ref[],
  options?: CallOptions,
): Promise<(Item | undefined)[]> {
  if (refs.length === 0) return [];
  const encode = ({ class: kind, key, tags }: Ref) =>
    encodeMembers({ class: kind, key, ...(tags && tagMembers(tags)) });
  const keys = refs.filter((ref) => ref.class !== "handle").map(({ key }) => key);
  const request = { method: "POST", path: "/read", body: refs.map(encode).join("\n"), lines: refs.length, keys };
  let { lines } = await send(context, request, options);
  const pinned = lines.find(({ status }) => status === 421);
  if (pinned?.home && (await context.world.reaches(pinned.home, options?.signal))) {
    ({ lines } = await send(context, { ...request, region: pinned.home }, options));
  }
  return lines.map((line, i) => {
    const error = problemOf(line);
    if (isProblem(error, "absent")) return undefined;
    if (error) throw error;
    return itemOf(refs[i]?.class, line);
  });
}
