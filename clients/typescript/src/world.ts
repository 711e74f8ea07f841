import { OlderBuildError, UnavailableError } from "./errors.js";
import type { ClientOptions } from "./options.js";
import { Deadline } from "./time.js";
import { Transport } from "./transport.js";
import type { Body, Headers } from "./wire.js";

const MIN_FORMAT = 8;
const PROBE_MS = 2000;
const AVOID_MS = 5000;
const MAX_REMEMBERED_WRITES = 10_000;

/** An address, and what its `/healthz` has said. */
export class Endpoint {
  region?: string;
  isRouter = false;
  #checkedAt?: number;
  #failedAt = -Infinity;
  #checking?: Promise<void>;

  constructor(
    readonly address: string,
    readonly transport: Transport,
  ) {}

  get failedRecently(): boolean {
    return performance.now() - this.#failedAt < AVOID_MS;
  }

  markFailed(): void {
    this.#failedAt = performance.now();
    this.#checkedAt = undefined;
  }

  /** Learns the format and region, unless they were learned in the last maxAge milliseconds. */
  async check(maxAge: number, deadline: Deadline): Promise<void> {
    if (this.#checkedAt !== undefined && performance.now() - this.#checkedAt < maxAge) return;
    this.#checking ??= this.#identify().finally(() => (this.#checking = undefined));
    await deadline.wait(this.#checking);
  }

  async #identify(): Promise<void> {
    const headers = await this.probe("/healthz");
    if (!(Number(headers["x-format"]) >= MIN_FORMAT)) {
      throw new OlderBuildError(`${this.address} does not run Pangea with format ${MIN_FORMAT} or later. Upgrade it.`);
    }
    this.isRouter = "x-routed-by" in headers;
    this.region = headers["x-routed-by"] ?? headers["x-served-by"];
    this.#checkedAt = performance.now();
  }

  async probe(path: string): Promise<Headers> {
    try {
      const response = await this.transport.send(this.address, { method: "GET", path, purpose: "probe" }, PROBE_MS);
      if (response.status !== 200) throw new Error(`${this.address}${path} responds with status ${response.status}.`);
      return response.headers;
    } catch (cause) {
      this.markFailed();
      throw new UnavailableError((cause as Error).message, { cause });
    }
  }
}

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

/** What the sessions of a client share: its addresses, and what it has learned about them. */
export class World {
  readonly transport: Transport;
  readonly defaults: Pick<ClientOptions, "ack" | "observe"> & { timeout: number };
  readonly #endpoints: Endpoint[];
  readonly #homes = new Map<string, string>();
  readonly #namedWrites = new Map<string, NamedWrite>();

  constructor(options: ClientOptions) {
    const { addresses, ack, observe, timeout = 10_000 } = options;
    if (typeof addresses !== "object" || !addresses.length || !addresses.every(isBaseURL)) {
      throw new TypeError('addresses must be an array of base URLs, such as ["http://127.0.0.1:8081"].');
    }
    this.defaults = { ack, observe, timeout };
    this.transport = new Transport(options);
    this.#endpoints = addresses.map((address) => new Endpoint(new URL(address).origin, this.transport));
  }

  /** Returns the endpoints in the order in which to try them. */
  endpoints(): Endpoint[] {
    return [...this.#endpoints].sort((a, b) => Number(a.failedRecently) - Number(b.failedRecently));
  }

  /** Reports whether an address is in the region. It asks those whose region is not known yet. */
  async reaches(region: string, signal?: AbortSignal): Promise<boolean> {
    for (const endpoint of this.endpoints()) {
      if (!endpoint.region) await endpoint.check(Infinity, new Deadline(PROBE_MS, signal)).catch(() => {});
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
