import { OlderBuildError, PangeaError, UnavailableError } from "./errors.js";
import { backoff, type Deadline } from "./time.js";
import { type HttpRequest, type HttpResponse, type Transport, wasInterrupted } from "./transport.js";
import type { Headers } from "./wire.js";

const MIN_FORMAT = 8;
/** The limit of a health check for which a call waits. */
export const CHECK_MS = 2000;
/** The limit of a health check in the background. */
const PROBE_MS = 1000;
const MIN_PROBE_PAUSE_MS = 200;
/** A request that takes this long starts a probe, so that later calls avoid a silent address. */
const SLOW_MS = 500;

/** Reports whether the address is a region that cannot merge its peers' writes. A router avoids those by itself. */
export function isStale({ headers }: HttpResponse): boolean {
  return "x-stale" in headers && !("x-routed-by" in headers);
}

/** An address, with its region and its health. */
export class Endpoint {
  region?: string;
  isRouter = false;
  /** The address has failed, and no probe or request has succeeded there since. */
  failing = false;
  #checkedAt?: number;
  #checking?: Promise<void>;
  /** This is infinite while a probe runs. */
  #nextProbeAt = 0;
  #failedProbes = 0;

  constructor(
    readonly address: string,
    readonly transport: Transport,
  ) {}

  markFailed(): void {
    this.failing = true;
    this.#checkedAt = undefined;
  }

  /** Sends a request once. A timeout may be due to the caller's deadline or vector, so a probe judges the address. */
  async send(request: HttpRequest, timeout: number, signal?: AbortSignal): Promise<HttpResponse> {
    const slow = setInterval(() => this.probe(), SLOW_MS);
    try {
      const response = await this.transport.send(this.address, request, timeout, signal);
      if (isStale(response)) this.failing = true;
      else if (response.status < 300 && request.purpose !== "check") this.failing = false;
      return response;
    } catch (error) {
      if (wasInterrupted(error)) this.probe();
      else if (error instanceof PangeaError) this.markFailed();
      throw error;
    } finally {
      clearInterval(slow);
    }
  }

  /** Checks readiness in the background, unless a probe is running or has just ended. */
  probe(): void {
    if (performance.now() < this.#nextProbeAt) return;
    this.#nextProbeAt = Infinity;
    this.transport.send(this.address, { method: "GET", path: "/readyz", purpose: "probe" }, PROBE_MS).then(
      (response) => this.#endProbe(response.status === 200 && !isStale(response)),
      () => this.#endProbe(false),
    );
  }

  #endProbe(ready: boolean): void {
    if (ready) this.failing = false;
    else this.markFailed();
    this.#failedProbes = ready ? 0 : this.#failedProbes + 1;
    this.#nextProbeAt = performance.now() + Math.max(backoff(this.#failedProbes), MIN_PROBE_PAUSE_MS);
  }

  /** Learns the format and region, unless they were learned in the last maxAge milliseconds. */
  async check(maxAge: number, deadline: Deadline): Promise<void> {
    if (this.#checkedAt !== undefined && performance.now() - this.#checkedAt < maxAge) return;
    this.#checking ??= this.#identify().finally(() => (this.#checking = undefined));
    await deadline.wait(this.#checking);
  }

  async #identify(): Promise<void> {
    const headers = await this.healthHeaders("/healthz");
    if (!(Number(headers["x-format"]) >= MIN_FORMAT)) {
      throw new OlderBuildError(`${this.address} does not run Pangea with format ${MIN_FORMAT} or later. Upgrade it.`);
    }
    this.isRouter = "x-routed-by" in headers;
    this.region = headers["x-routed-by"] ?? headers["x-served-by"];
    this.#checkedAt = performance.now();
  }

  /** Returns the headers of a health check, or throws UnavailableError if it fails. */
  async healthHeaders(path: "/healthz" | "/readyz"): Promise<Headers> {
    try {
      const response = await this.send({ method: "GET", path, purpose: "check" }, CHECK_MS);
      if (response.status !== 200) throw new Error(`${this.address}${path} responds with status ${response.status}.`);
      return response.headers;
    } catch (cause) {
      this.markFailed();
      throw new UnavailableError((cause as Error).message, { cause });
    }
  }
}
