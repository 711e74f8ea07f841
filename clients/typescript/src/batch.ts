import type { RecordOptions } from "./options.js";
import type { DeletableClass, Edit } from "./records.js";
import { counterChange, encodeMembers, exactInteger, recordMembers } from "./wire.js";

/** One write of a batch. It is encoded when it is added, so later changes to its value have no effect. */
export interface Line {
  op: string;
  key: string;
  claimant?: unknown;
  conditional: boolean;
  json: string;
}

/** Collects writes for `Session.batch` or `Session.atomic`. The methods correspond to those of a session. */
export class Batch {
  readonly #lines: Line[] = [];

  /** The writes so far. */
  get lines(): readonly Line[] {
    return [...this.#lines];
  }

  get length(): number {
    return this.#lines.length;
  }

  putProfile(key: string, value: unknown, options?: RecordOptions): this {
    return this.#append("profile.put", key, { value }, options);
  }

  patchPrefs(key: string, fields: object, options?: RecordOptions): this {
    return this.#append("prefs.patch", key, { value: fields }, options);
  }

  add(key: string, amount: number | bigint = 1, options?: RecordOptions): this {
    const [verb, by] = counterChange(amount);
    return this.#append(`counter.${verb}`, key, { by }, options);
  }

  addTag(key: string, tag: string, options?: RecordOptions): this {
    return this.#append("tags.add", key, { tag }, options);
  }

  removeTag(key: string, tag: string, options?: RecordOptions): this {
    return this.#append("tags.remove", key, { tag }, options);
  }

  splice(key: string, edit: Edit, options?: RecordOptions): this {
    return this.#append("text.splice", key, { ...edit }, options);
  }

  /** In an atomic batch, this fails with `taken` even if the same claimant holds the handle. */
  claim(name: string, claimant: string): this {
    return this.#append("handle.put", name, { claimant });
  }

  release(name: string, claimant: string): this {
    return this.#append("handle.delete", name, { claimant });
  }

  addStock(key: string, units: number): this {
    return this.#append("stock.add", key, { by: exactInteger(units) });
  }

  takeStock(key: string, units = 1): this {
    return this.#append("stock.take", key, { by: exactInteger(units) });
  }

  delete(kind: DeletableClass, key: string, options?: RecordOptions): this {
    return this.#append(`${kind}.delete`, key, {}, options);
  }

  expire(kind: DeletableClass, key: string, options: RecordOptions): this {
    return this.#append(`${kind}.expire`, key, {}, options);
  }

  /** Gives a counter a value. This needs the role operator, all regions, and a batch that is not atomic. */
  setCounter(key: string, value: number | bigint, options?: RecordOptions): this {
    return this.#append("counter.set", key, { value: exactInteger(value) }, options);
  }

  /** Is like `setCounter` for a stock. Without `restock`, raising a stock that has sales fails with `has-sales`. */
  setStock(key: string, units: number, { restock }: { restock?: boolean } = {}): this {
    return this.#append("stock.set", key, { value: exactInteger(units), restock });
  }

  #append(op: string, key: string, members: Record<string, unknown>, options: RecordOptions = {}): this {
    const json = encodeMembers({ ...members, op, key, ...recordMembers(options) });
    const conditional = Boolean(options.ifMatch || options.ifAbsent);
    this.#lines.push({ op, key, claimant: members.claimant, conditional, json });
    return this;
  }
}
