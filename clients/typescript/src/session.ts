import type { Batch } from "./batch.js";
import { commitAll, commitEach } from "./commit.js";
import { isProblem, UnavailableError } from "./errors.js";
import type { Reply } from "./exchange.js";
import { restoreDigits } from "./numbers.js";
import type { CommitOptions, Expiry, WriteOptions } from "./options.js";
import { ignoreAbsent, Reader } from "./reader.js";
import type { DeletableClass, Edit, Result, Stock, Text } from "./records.js";
import { deadlineOf, send, sendWrite } from "./send.js";
import { MAX_EDIT_BYTES, PART_LENGTH, spliceInParts } from "./text.js";
import {
  counterChange,
  counterOf,
  encodeMembers,
  encodeValue,
  exactInteger,
  pathOf,
  recordMembers,
  stockOf,
  withQuery,
} from "./wire.js";

/** One user's view of the data. It reads its own writes, and never older data than before, in any region. */
export class Session extends Reader {
  /** The version vector of all that the session has read or written. */
  get seen(): string {
    return this.context.vector.toString();
  }

  /** The version vector, percent-encoded for a cookie. `Client.session` continues from it. */
  get cookie(): string {
    return encodeURIComponent(this.seen);
  }

  /** Whether the policy `stale` has let a read return older data than the session had seen. */
  get stale(): boolean {
    return this.context.policy.stale;
  }

  /** Whether the policy `reset` has cleared the session. The user's latest writes may then be missing. */
  get wasReset(): boolean {
    return this.context.policy.resets > 0;
  }

  /** Forgets what the session has seen. This ends `not-caught-up` errors, but later reads may show older data. */
  reset(): void {
    this.context.vector.clear();
  }

  /** Replaces a profile. Of two concurrent writes, the last writer wins. */
  async putProfile(key: string, value: unknown, options?: WriteOptions): Promise<{ etag?: string }> {
    return { etag: (await this.#write("PUT profile", key, encodeValue(value), options)).body.etag };
  }

  /** Sets the given fields, and removes those that are null. */
  async patchPrefs(key: string, fields: object, options?: WriteOptions): Promise<{ etag?: string }> {
    return { etag: (await this.#write("PATCH prefs", key, encodeValue(fields), options)).body.etag };
  }

  /**
   * Replaces a profile with what `change` returns for its current value. If another write in the same region comes
   * first, `change` is called again. It is not called again after an UnknownOutcomeError.
   */
  async update<T>(
    key: string,
    change: (current: T | undefined) => T | Promise<T>,
    options: Omit<CommitOptions, "idempotencyKey"> & Expiry = {},
  ): Promise<T> {
    const { idempotencyKey, ifMatch, ifAbsent, ifExists } = options as WriteOptions;
    if (idempotencyKey || ifMatch || ifAbsent || ifExists) {
      throw new TypeError("update takes no idempotency key or condition. Check the value in the function instead.");
    }
    const deadline = deadlineOf(this.context, options);
    const remaining = () => {
      options.signal?.throwIfAborted();
      const timeout = deadline.left;
      if (timeout === 0) throw new UnavailableError("The update has timed out, and has written nothing.");
      return { ...options, timeout };
    };
    const read = { method: "GET", path: pathOf("profile", key), keys: [key] };
    for (let round = 0; ; round++) {
      const current = await send(this.context, read, remaining()).catch(ignoreAbsent);
      const value = await change(current?.body.value as T | undefined);
      const text = restoreDigits(current?.text ?? "{}", encodeValue(value));
      try {
        await this.#write("PUT profile", key, text, {
          ...remaining(),
          ifMatch: current?.body.etag,
          ifAbsent: !current,
        });
        return value;
      } catch (error) {
        if (!isProblem(error, "changed", "exists", "gone")) throw error;
      }
      await deadline.pause(Math.random() * Math.min(4 * 2 ** round, 128));
    }
  }

  /** Changes a counter by an amount, which may be negative, and returns the new value. An amount of 0 only reads. */
  async add(key: string, amount: number | bigint = 1, options: WriteOptions = {}): Promise<bigint> {
    const [verb, by] = counterChange(amount);
    if (by === 0n && !Object.values(recordMembers(options)).some(Boolean)) return this.counter(key, options);
    return counterOf((await this.#write(`POST counter /${verb}`, key, encodeMembers({ by }), options)).body);
  }

  /** Adds a tag, and reports whether that changed the set in this region. It wins over a concurrent removal. */
  async addTag(key: string, tag: string, options?: WriteOptions): Promise<boolean> {
    return (await this.#write("POST tags /add", key, encodeMembers({ tag }), options)).headers["x-changed"] === "true";
  }

  /** Removes a tag, and reports whether that changed the set in this region. */
  async removeTag(key: string, tag: string, options?: WriteOptions): Promise<boolean> {
    const { headers } = await this.#write("POST tags /remove", key, encodeMembers({ tag }), options);
    return headers["x-changed"] === "true";
  }

  /** Edits a text, and preserves concurrent edits. One of over 256 KiB goes in parts, and needs `seen` to be repeated. */
  async splice(key: string, edit: Edit, options: WriteOptions = {}): Promise<Text> {
    const json = encodeMembers(edit);
    if (Buffer.byteLength(json) > MAX_EDIT_BYTES && [...(edit.insert ?? "")].length > PART_LENGTH) {
      return spliceInParts(this, key, edit, options);
    }
    const { body } = await this.#write("POST text /splice", key, json, options);
    return { text: body.text ?? "", version: body.version_vector ?? "" };
  }

  /** Claims a unique name, or fails with `taken` if another claimant holds it. It is safe to repeat. */
  async claim(name: string, claimant: string, options?: CommitOptions): Promise<void> {
    const body = encodeMembers({ claimant });
    await sendWrite(this.context, { method: "PUT", path: pathOf("handle", name), body }, options);
  }

  /** Frees a unique name that the claimant holds, or fails with `taken` or `absent`. */
  async release(name: string, claimant: string, options?: CommitOptions): Promise<void> {
    await sendWrite(this.context, { method: "DELETE", path: withQuery(pathOf("handle", name), { claimant }) }, options);
  }

  /** Puts units on sale. */
  async addStock(key: string, units: number, options?: CommitOptions): Promise<Stock> {
    const json = encodeMembers({ by: exactInteger(units) });
    return stockOf((await this.#write("POST stock /add", key, json, options)).body);
  }

  /** Takes all the units, or fails with `sold-out` or `rights-away`. No unit is sold twice. */
  async takeStock(key: string, units = 1, options?: CommitOptions): Promise<Stock> {
    const json = encodeMembers({ by: exactInteger(units) });
    return stockOf((await this.#write("POST stock /take", key, json, options)).body);
  }

  /** Deletes a record if it exists. A concurrent write survives only in a counter or set. */
  async delete(kind: DeletableClass, key: string, options?: WriteOptions): Promise<void> {
    await this.#write(`DELETE ${kind}`, key, undefined, options);
  }

  /** Changes only the expiry of a record, or fails with `absent`. */
  async expire(kind: DeletableClass, key: string, options: WriteOptions): Promise<void> {
    await this.#write(`POST ${kind} /expire`, key, undefined, options);
  }

  /** Sends up to 100,000 writes, of 8 MiB in total. Each succeeds or fails by itself, so check each result's `error`. */
  batch(batch: Batch, options: WriteOptions = {}): Promise<Result[]> {
    return commitEach(this.context, batch.lines, options);
  }

  /**
   * Commits all of up to 2,000 writes, or none. A batch that claims a handle and releases none commits at most once
   * across all regions. No other batch may claim that handle for the same claimant.
   */
  atomic(batch: Batch, options: WriteOptions = {}): Promise<Result[]> {
    return commitAll(this.context, batch.lines, options);
  }

  /** Writes one record. The route has the method, the class, and the end of the path, if any. */
  #write(route: string, key: string, body: string | undefined, options?: WriteOptions): Promise<Reply> {
    const [method = "", kind = "", verb = ""] = route.split(" ");
    const headers = ["profile", "prefs", "tags"].includes(kind) ? { prefer: "return=minimal" } : {};
    return sendWrite(this.context, { method, path: pathOf(kind, key) + verb, body, headers, keys: [key] }, options);
  }
}
