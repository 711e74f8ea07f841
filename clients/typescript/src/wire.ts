// Conversions between the package's types and the HTTP interface.
import { type Problem, ProblemError } from "./errors.js";
import type { RecordOptions } from "./options.js";
import type { Item, RecordClass, Stock } from "./records.js";

export type Headers = Record<string, string | undefined>;
type Parameter = string | number | bigint | boolean | undefined;
export type Query = Record<string, Parameter | readonly Parameter[]>;

/** The body of a response, one of its lines, or an item of a page. */
export interface Body extends Partial<Problem>, Partial<Stock> {
  key?: string;
  name?: string;
  value?: unknown;
  exact?: string;
  tags?: string[];
  tag?: string;
  text?: string;
  etag?: string;
  expires?: string;
  changed?: boolean;
  size?: number;
  frozen_in?: Record<string, number>;
  items?: Body[];
  next?: string;
  next_region?: string;
  pinned?: Record<string, string>;
}

/** Refuses a lone surrogate, which UTF-8 cannot represent. */
function wellFormed(text: string): string {
  if (/\p{Surrogate}/u.test(text)) throw new TypeError("A string has half a surrogate pair. Cut it by code points.");
  return text;
}

export function pathOf(route: string, key: string): string {
  if (typeof key !== "string" || ["", ".", ".."].includes(key)) {
    throw new TypeError('A key must be a string other than "", "." and "..".');
  }
  return `/${encodeURIComponent(route)}/${encodeURIComponent(wellFormed(key))}`;
}

export function withQuery(path: string, query: Query): string {
  const parameters = new URLSearchParams();
  for (const [name, values] of Object.entries(query)) {
    for (const value of [values].flat()) {
      if (value !== undefined) parameters.append(name, wellFormed(String(value)));
    }
  }
  return `${path}?${parameters.toString()}`;
}

/** Encodes a value. It refuses NaN and infinities, which would become null and so remove a field of prefs. */
export function encodeValue(value: unknown): string {
  const text = JSON.stringify(value, (_, member: unknown) => {
    if (typeof member === "number" && !Number.isFinite(member)) throw new TypeError(`JSON cannot hold ${member}.`);
    return member;
  });
  if (text === undefined) throw new TypeError("A value must be JSON. To remove a record, call delete.");
  return text;
}

/** Encodes the members of a request. A bigint among them becomes an exact JSON number. */
export function encodeMembers(members: object): string {
  const encoded = Object.entries(members)
    .filter(([name, value]) => value !== undefined || name === "value")
    .map(([name, value]) => {
      if (typeof value === "string") wellFormed(value);
      return `${JSON.stringify(name)}:${typeof value === "bigint" ? value : encodeValue(value)}`;
    });
  return `{${encoded.join(",")}}`;
}

export function exactInteger(amount: number | bigint): bigint {
  if (typeof amount === "bigint" || Number.isSafeInteger(amount)) return BigInt(amount);
  throw new TypeError(`The amount ${amount} must be an integer. Beyond 2^53 - 1, pass a bigint.`);
}

/** Returns the verb and the positive amount that change a counter. */
export function counterChange(amount: number | bigint): [verb: string, by: bigint] {
  const by = exactInteger(amount);
  return by < 0n ? ["decr", -by] : ["incr", by];
}

/** Returns the expiry and condition as the members of a batch line. */
export function recordMembers(options: RecordOptions) {
  const { ttl, expires, ifMatch, ifAbsent, ifExists } = options;
  if (ttl !== undefined && expires !== undefined) throw new TypeError("Set ttl or expires, and not both.");
  if ("ifMatch" in options && !ifMatch && !ifAbsent) {
    throw new TypeError("ifMatch is empty. Pass the etag of a read, or use ifAbsent.");
  }
  const time = expires instanceof Date ? expires.toISOString() : expires;
  return {
    expires: ttl === undefined ? time : `${Math.ceil(ttl)}ms`,
    if_match: ifMatch || (ifExists ? "*" : undefined),
    if_none_match: ifAbsent ? "*" : undefined,
  };
}

export function problemOf(body: Body): ProblemError | undefined {
  return String(body.type).startsWith("/problems/") ? new ProblemError(body as Problem) : undefined;
}

/** JSON.parse rounds large integers, so regions repeat them as a string in `exact`. */
export function counterOf(body: Body): bigint {
  return BigInt(body.exact ?? (body.value as number));
}

export function stockOf({ left = 0, here = 0, frozen = 0, shares, frozen_in }: Body): Stock {
  return defined({ left, here, frozen, shares, frozenIn: frozen_in });
}

function valueOf(kind: RecordClass | undefined, body: Body): unknown {
  if (kind === "counter" || body.exact) return counterOf(body);
  return kind === "stock" ? stockOf(body) : (body.tags ?? body.text ?? body.claimant ?? body.value);
}

export function itemOf<Value>(
  kind: RecordClass | undefined,
  body: Body,
  version = body.version_vector ?? "",
): Item<Value> {
  const { key = body.name ?? "", etag, size, next, tag } = body;
  const expires = body.expires ? new Date(body.expires) : undefined;
  return defined({ key, value: valueOf(kind, body) as Value, version, etag, expires, size, next, tag });
}

/** Returns a copy without the members that are undefined. */
export function defined<T extends object>(members: T): T {
  return Object.fromEntries(Object.entries(members).filter(([, value]) => value !== undefined)) as T;
}
