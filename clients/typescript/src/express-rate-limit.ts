import { createHash } from "node:crypto";
import type { ClientRateLimitInfo, Options, Store } from "express-rate-limit";
import { type Client, PangeaError } from "./index.js";

/** A counter outlives its window by this time, since the clocks of applications and regions differ. */
const GRACE_MS = 60_000;

export interface RateLimitStoreOptions {
  client: Client;
  /** The prefix of the keys, which must differ between limiters. The default is `rate:`. */
  prefix?: string;
}

/** A store for express-rate-limit. Windows are aligned to the clock, so that all regions add to the same counter. */
export class PangeaRateLimitStore implements Store {
  readonly prefix: string;
  readonly #client: Client;
  #windowMs = 60_000;

  constructor({ client, prefix = "rate:" }: RateLimitStoreOptions) {
    this.#client = client;
    this.prefix = prefix;
  }

  init({ windowMs }: Pick<Options, "windowMs">): void {
    this.#windowMs = windowMs;
  }

  async get(caller: string): Promise<ClientRateLimitInfo> {
    const { key, resetTime } = this.#window(caller);
    return { totalHits: Math.max(Number(await this.#client.session().counter(key)), 0), resetTime };
  }

  async increment(caller: string): Promise<ClientRateLimitInfo> {
    const { key, resetTime } = this.#window(caller);
    const expires = new Date(resetTime.getTime() + GRACE_MS);
    const hits = await this.#client.session().add(key, 1, { expires, ack: "local" });
    return { totalHits: Math.max(Number(hits), 1), resetTime };
  }

  async decrement(caller: string): Promise<void> {
    try {
      await this.#client.session().add(this.#window(caller).key, -1, { ifExists: true, ack: "local" });
    } catch (error) {
      // After `gone` the hit was counted in an earlier window, and after other errors it may stay counted.
      // Older versions of express-rate-limit do not catch a rejection, which would end the process.
      if (!(error instanceof PangeaError)) throw error;
    }
  }

  async resetKey(caller: string): Promise<void> {
    await this.#client.session().delete("counter", this.#window(caller).key);
  }

  /** Returns the current window. The hash makes a valid key of any caller's name. */
  #window(caller: string): { key: string; resetTime: Date } {
    const number = Math.floor(Date.now() / this.#windowMs);
    const hash = createHash("sha256").update(String(caller)).digest("base64url");
    return { key: `${this.prefix}${hash}:${number}`, resetTime: new Date((number + 1) * this.#windowMs) };
  }
}
