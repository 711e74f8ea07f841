import type { TagQuery } from "./options.js";

/** The type of each class's value. That of a handle is its claimant. */
export interface Values {
  profile: unknown;
  prefs: Record<string, unknown>;
  counter: bigint;
  tags: string[];
  text: string;
  handle: string;
  stock: Stock;
}

export type RecordClass = keyof Values;
export type DeletableClass = Exclude<RecordClass, "handle" | "stock">;

/** Names a record to read, or a part of a set. */
export interface Ref {
  class: RecordClass;
  key: string;
  tags?: TagQuery;
}

/** A record that was read. */
export interface Item<Value = unknown> {
  key: string;
  value: Value;
  /** The version vector of the read. */
  version: string;
  /** The entity tag of a profile or prefs, for `ifMatch`. */
  etag?: string;
  expires?: Date;
  /** The size of the whole set, if only a part was read. */
  size?: number;
  /** The cursor of the set's next page. */
  next?: string;
  /** The tag that an index of tags has found. Such an item has no value. */
  tag?: string;
}

/** One page of an index. It may be short or empty; only the last has no `next`. */
export interface Page<Value = unknown> {
  items: Item<Value>[];
  next?: string;
  /** The homes, by prefix, of the keys that are left out because they are pinned to other regions. */
  pinned?: Record<string, string>;
}

/** The items for a tuple of references. */
export type Items<Refs extends readonly Ref[]> = {
  -readonly [I in keyof Refs]: Item<Values[Refs[I]["class"]]> | undefined;
};

/** The units of a stock: unsold in the world, on sale in the responding region, and frozen. */
export interface Stock {
  left: number;
  here: number;
  frozen: number;
  /** The units on sale by region. Only reads have this and `frozenIn`. */
  shares?: Record<string, number>;
  frozenIn?: Record<string, number>;
}

/** A text, with the version to pass as `seen` of an edit. */
export interface Text {
  text: string;
  version: string;
}

/** A change to a text. Positions count code points, as `[...text].length` does. */
export interface Edit {
  /** The default is the end. */
  at?: number;
  delete?: number;
  insert?: string;
  /** The version to which the positions refer. The default is the current one. */
  seen?: string;
}

/** The result of one write of a batch. */
export interface Result {
  /** What a single write would have thrown, such as a ProblemError or an UnknownOutcomeError. */
  error?: Error;
  /** The new value of a counter, or the units left of a stock. */
  value?: bigint;
  etag?: string;
  changed?: boolean;
  /** An earlier attempt has committed the atomic batch, so the other members are unknown. */
  repeated?: boolean;
}

/** A record has changed. With `start`, any watched record may have changed: read them all again. */
export type Change =
  { start: true; version: string } | { start: false; class: RecordClass; key: string; version: string };

/** A write that has lost to a concurrent write or deletion. */
export interface Conflict {
  id: string;
  class: RecordClass;
  key: string;
  field?: string;
  reason: string;
  at: Date;
  lost: { value: unknown };
  won: { value: unknown };
}

/** The data that an erasure removes. Each prefix ends with a slash. */
export interface Subject {
  prefixes?: readonly string[];
  keys?: readonly string[];
}

/** What an erasure selects in one region. */
export interface Matched {
  records: number;
  handles: number;
  /** The count was cut short. */
  more?: boolean;
  /** The number of prefixes and keys that matched nothing. */
  unmatched?: number;
}

/** The progress of an erasure. */
export interface Erasure {
  id: string;
  done: boolean;
  stage?: "deleting" | "aging";
  waitsFor?: string[];
  detail?: string;
  matched?: Matched;
  warning?: string;
}
