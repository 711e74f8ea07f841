import { newPolicy } from "./behind.js";
import { CHECK_MS, Endpoint } from "./endpoint.js";
import type { Attempt, ClientOptions } from "./options.js";
import { Deadline } from "./time.js";
import { type HttpRequest, type HttpResponse, Transport } from "./transport.js";
import type { Body } from "./wire.js";

const MAX_REMEMBERED_WRITES = 10_000;

/** Where a write has, or may have, taken effect. */
export interface Destination {
  endpoint: Endpoint;
  region?: string;
}

/** The history of an idempotency key that the application has chosen. */
export interface NamedWrite {
  destination?: Destination;
  /** Settles when all calls with this key so far have ended. */
  idle: Promise<unknown>;
}

/** Passes a request's cookie to the session store, to which express-session gives only an id. It is an AsyncLocalStorage. */
interface LoginCookies {
  run(cookie: { value: string }, next: () => void): void;
  getStore(): { value: string } | undefined;
}

/** What the sessions of a client share: its addresses, and what it has learned about them. */
export class World {
  readonly transport: Transport;
  readonly defaults: Pick<ClientOptions, "ack" | "observe"> &
    Required<Pick<ClientOptions, "timeout" | "onBehind" | "behindTimeout" | "reconnectTimeout">>;
  loginCookies?: LoginCookies;
  readonly #endpoints: Endpoint[];
  readonly #homes = new Map<string, string>();
  readonly #namedWrites = new Map<string, NamedWrite>();

  constructor(options: ClientOptions) {
    const { addresses, ack, observe, timeout = 10_000, behindTimeout = 1000, reconnectTimeout = 750 } = options;
    if (typeof addresses !== "object" || !addresses.length || !addresses.every(isBaseURL)) {
      throw new TypeError('addresses must be an array of base URLs, such as ["http://127.0.0.1:8081"].');
    }
    for (const [name, value] of Object.entries({ behindTimeout, reconnectTimeout })) {
      if (typeof value !== "number" || !(value >= 0)) throw new TypeError(`${name} must be 0 or more milliseconds.`);
    }
    const { onBehind } = newPolicy(options.onBehind);
    this.defaults = { ack, observe, timeout, onBehind, behindTimeout, reconnectTimeout };
    this.transport = new Transport(options);
    this.#endpoints = addresses.map((address) => new Endpoint(new URL(address).origin, this.transport));
  }

  /** Returns the endpoints in the order in which to try them, and starts the probes that are due. */
  endpoints(): Endpoint[] {
    for (const endpoint of this.#endpoints) if (endpoint.failing) endpoint.probe();
    return [...this.#endpoints].sort((a, b) => Number(a.failing) - Number(b.failing));
  }

  /** Reports whether an address is in the region. It asks those whose region is not known yet. */
  async reaches(region: string, signal?: AbortSignal): Promise<boolean> {
    for (const endpoint of this.endpoints()) {
      if (!endpoint.region) await endpoint.check(Infinity, new Deadline(CHECK_MS, signal)).catch(() => {});
      if (endpoint.region === region) return true;
    }
    return false;
  }

  /** Remembers the home that a `pinned` problem names. */
  learnHome({ prefix, home }: Body): void {
    if (prefix && home) this.#homes.set(prefix, home);
  }

  /** Returns the first known home of any of the keys in which the client has an address. */
  homeOf(keys: readonly string[] = []): string | undefined {
    const homes = keys.map((key) => longestPrefix(this.#homes, key));
    return homes.find((home) => home && this.#endpoints.some(({ region }) => region === home));
  }

  /** Reports an attempt to the application's observer. */
  observe(
    { method, path }: HttpRequest,
    response: HttpResponse | undefined,
    rest: Omit<Attempt, "method" | "route">,
  ): void {
    const route = path.split(/[/?]/)[1] ?? "";
    try {
      this.defaults.observe?.({
        ...rest,
        method,
        route,
        region: response?.headers["x-served-by"],
        status: response?.status,
      });
    } catch {
      // A faulty observer must not turn a committed write into a failure.
    }
  }

  namedWrite(name: string): NamedWrite {
    const write = this.#namedWrites.get(name) ?? { idle: Promise.resolve() };
    this.#namedWrites.delete(name); // A Map keeps the order of insertion, so the least recently used name is first.
    this.#namedWrites.set(name, write);
    if (this.#namedWrites.size > MAX_REMEMBERED_WRITES)
      this.#namedWrites.delete(this.#namedWrites.keys().next().value!);
    return write;
  }
}

/** Returns the home of the longest prefix that the key has. */
export function longestPrefix(homes: Iterable<[string, string]>, key: string): string | undefined {
  return [...homes].filter(([prefix]) => key.startsWith(prefix)).sort(([a], [b]) => b.length - a.length)[0]?.[1];
}

function isBaseURL(address: string): boolean {
  return URL.canParse(address) && /^https?:\/\/[^/@]+\/*$/.test(new URL(address).href);
}
