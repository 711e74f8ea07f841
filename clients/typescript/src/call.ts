// Retries and failover, by the rules in docs/client-rules.md.
import { CatchUp } from "./behind.js";
import { type Endpoint, isStale } from "./endpoint.js";
import {
  isProblem,
  OlderBuildError,
  PangeaError,
  ProblemError,
  UnavailableError,
  UnknownOutcomeError,
} from "./errors.js";
import { type Context, mayHaveWritten, parseReply, type Reply, type Request } from "./exchange.js";
import { backoff, type Deadline } from "./time.js";
import { type HttpResponse, wasInterrupted } from "./transport.js";
import type { Destination, NamedWrite } from "./world.js";

const READ_ATTEMPT_MS = 2000;
const FIRST_REPEATABLE_ATTEMPT_MS = 3000;
/** How old the known format may be before a write, since the server may have been rolled back. */
const FORMAT_AGE_MS = 1000;

/** What follows a failed attempt: the next address, the same in a last round, or a pause and a new round. */
type Step = "next" | "refused" | "pause";

/** The state of one request, which is sent to one address after another. */
export class Call {
  /** Set once an attempt may have written. */
  #destination?: Destination;
  #home?: string;
  /** The only address to try, because it is merely busy and the write is conditional. */
  #busy?: Endpoint;
  /** When to give up on the write's only address, if it still accepts no connection. */
  #reconnectBy = Infinity;
  readonly #catchUp: CatchUp;
  #lastError?: Error;
  #retryAfter = Infinity;
  #repeatableTimeout = FIRST_REPEATABLE_ATTEMPT_MS;

  constructor(
    readonly context: Context,
    readonly request: Request,
    readonly deadline: Deadline,
    readonly named?: NamedWrite,
  ) {
    this.#catchUp = new CatchUp(context, request);
    this.#destination = named?.destination;
    this.#home = request.region ?? context.world.homeOf(request.keys);
  }

  async run(): Promise<Reply> {
    try {
      for (let round = 0; this.deadline.left > 0; round++) {
        if (this.context.world.transport.closed) throw new UnavailableError("The client is closed.");
        const reply = await this.#round(round === 0);
        if (reply) return reply;
        const maxPause = Math.min(this.#catchUp.maxPause, Math.max(this.#reconnectBy - performance.now(), 0));
        if (this.#catchUp.isBehind) this.#applyPolicy();
        else await this.deadline.pause(Math.min(backoff(round) + this.#retryAfter, maxPause));
      }
      this.deadline.signal?.throwIfAborted();
      if (!this.#destination) this.#catchUp.timeOut();
      const cause = this.#lastError;
      if (cause instanceof ProblemError) throw cause;
      throw new UnavailableError(cause?.message ?? "No address has responded in time.", { cause });
    } catch (error) {
      throw this.#destination && !this.#settles(error) ? new UnknownOutcomeError(error) : error;
    } finally {
      this.#catchUp.finish();
    }
  }

  /** Prepares to repeat a call whose session is behind, or throws the refusal. */
  #applyPolicy(): void {
    const refusal = this.#catchUp.refusal!;
    if (this.#destination || !this.#catchUp.applyPolicy()) throw refusal;
    if (this.deadline.left > 0) this.#lastError = undefined;
  }

  /** Tries each address once. It returns nothing if another round may help. */
  async #round(isFirst: boolean): Promise<Reply | undefined> {
    const endpoints = this.#candidates();
    const refusals: Error[] = [];
    this.#retryAfter = Infinity;
    this.#catchUp.beginRound();
    for (const endpoint of endpoints) {
      if (this.deadline.left === 0) return;
      if (endpoint.failing && this.#catchUp.isBehind) continue;
      const sentAt = performance.now();
      const isLast = endpoint === endpoints.at(-1) && !(isFirst && this.#catchUp.refusal);
      const result = await this.#attempt(endpoint, isLast, endpoints.slice(endpoints.indexOf(endpoint) + 1));
      if (!(result instanceof Error)) return result;
      if (this.context.only) throw result;
      if (!this.#lastError || (this.deadline.left > 0 && !isProblem(this.#lastError, "not-caught-up"))) {
        this.#lastError = result;
      }
      this.#busy = undefined;
      if (this.#catchUp.record(result, endpoint, sentAt)) continue;
      const step = await this.#stepAfter(result, endpoint);
      if (step === "pause") return void this.#catchUp.beginRound(); // This address has the session, or knows its home.
      if (step === "refused") refusals.push(result);
    }
    const refusal =
      refusals.find((e) => isProblem(e, "index-building", "trimmed")) ??
      refusals.find((e) => e instanceof ProblemError);
    if (!this.#destination && (refusal || refusals.length === endpoints.length)) throw refusal ?? refusals[0]!;
  }

  /** The only place to which the write may still go, because only that region knows its idempotency key. */
  get #bound(): Destination | undefined {
    return this.request.repeatable ? undefined : this.#destination;
  }

  #candidates(): Endpoint[] {
    const only = this.context.only ?? this.#bound?.endpoint ?? this.#busy;
    if (only) return [only];
    const all = this.context.world.endpoints();
    const atHome = all.filter(({ region }) => this.#home && region === this.#home);
    if (this.request.region && atHome.length === 0) {
      throw new UnavailableError(`Only the region ${this.#home} can serve this. Add one of its addresses.`);
    }
    const preferred = all.filter((e) => !e.failing && this.#prefers(e));
    return atHome.length > 0 ? atHome : [...new Set([...preferred, ...all])];
  }

  #prefers({ region = "" }: Endpoint): boolean {
    return this.request.prefer?.includes(region) ?? false;
  }

  async #attempt(endpoint: Endpoint, isLast: boolean, untried: Endpoint[]): Promise<Reply | Error> {
    const { request, deadline } = this;
    const begun = performance.now();
    let region: string | undefined;
    let response: HttpResponse | undefined;
    let error: Error | undefined;
    try {
      await endpoint.check(request.write ? FORMAT_AGE_MS : Infinity, deadline);
      region = await this.#onlyRegion(endpoint);
      response = await this.#send(endpoint, region, isLast);
      if (isStale(response) && !request.write && !request.purpose && untried.some((other) => !other.failing)) {
        throw new UnavailableError(`${endpoint.address} lacks the new writes of other regions.`);
      }
      const reply = { ...parseReply(request, response), retried: this.#destination !== undefined };
      for (const line of request.lines ? reply.lines : []) this.context.world.learnHome(line);
      if (this.named) this.named.destination = { endpoint, region };
      return reply;
    } catch (thrown) {
      if (!(thrown instanceof PangeaError)) throw thrown;
      error = thrown;
      if (isProblem(error, "not-ready", "no-region-ready", "other-region")) endpoint.markFailed();
      const disconnected = this.#bound && !response && error instanceof UnavailableError;
      const reconnectBy = begun + this.context.world.defaults.reconnectTimeout;
      this.#reconnectBy = disconnected ? Math.min(this.#reconnectBy, reconnectBy) : Infinity;
      if (request.write && (mayHaveWritten(error) || response?.headers["x-repeated"] === "true")) {
        this.#destination = { endpoint, region };
        if (this.named) this.named.destination = this.#destination;
      }
      return error;
    } finally {
      this.#retryAfter = Math.min(this.#retryAfter, 1000 * Number(response?.headers["retry-after"]) || 0);
      this.context.world.observe(request, response, {
        address: endpoint.address,
        error,
        milliseconds: performance.now() - begun,
      });
    }
  }

  /** Returns the region to which a write is addressed, so that a retry cannot commit in a second one. */
  async #onlyRegion(endpoint: Endpoint): Promise<string | undefined> {
    if (!this.request.write || this.request.repeatable) return undefined;
    if (this.#bound) return this.#bound.region;
    if (!endpoint.isRouter) return endpoint.region;
    return this.named && (await this.deadline.wait(endpoint.healthHeaders("/readyz")))["x-served-by"];
  }

  async #send(endpoint: Endpoint, region: string | undefined, isLast: boolean): Promise<HttpResponse> {
    const { request, deadline } = this;
    const { vector } = this.#catchUp;
    const seen = vector.toString();
    const minimum = seen && !this.#prefers(endpoint) ? seen : undefined;
    const headers = {
      "x-min-version-vector": minimum,
      "x-only-region": region,
      ...request.headers,
      prefer: this.#catchUp.prefer,
    };
    let timeout = request.write || isLast ? Infinity : READ_ATTEMPT_MS;
    if (request.repeatable) timeout = this.#repeatableTimeout;
    try {
      const limit = Math.min(timeout, deadline.left);
      const response = await endpoint.send({ ...request, headers }, limit, deadline.signal);
      const received = response.headers["x-version-vector"];
      const isSnapshot = !request.write && !request.purpose && !request.path.startsWith("/handle/");
      if (isSnapshot && response.status === 200) vector.shorten(seen, received);
      // During a partition, adding the vector of a region that refuses would leave no region able to serve the session.
      if (response.status !== 503 && request.purpose !== "feed") vector.merge(received);
      return response;
    } catch (error) {
      if (wasInterrupted(error)) this.#repeatableTimeout *= 2;
      throw error;
    }
  }

  /** Decides how to go on after an error, and throws the error if it is final. */
  async #stepAfter(error: Error, endpoint: Endpoint): Promise<Step> {
    const { world } = this.context;
    if (this.#settles(error) || performance.now() >= this.#reconnectBy) throw error;
    if (mayHaveWritten(error)) {
      if (this.#bound && endpoint.isRouter) throw error;
      return this.#bound ? "pause" : "next";
    }
    if (error instanceof OlderBuildError) return "refused";
    if (!(error instanceof ProblemError)) return "next";
    if (isProblem(error, "rights-away", "index-building", "no-index", "trimmed")) return "refused";
    if (error.code === "absent" && this.request.path.startsWith("/erasures/")) return "refused";
    if (error.code === "not-caught-up" && this.request.purpose === "feed") return "refused";
    if (isProblem(error, "not-ready", "no-region-ready", "other-region")) return "next";
    if (error.code === "pinned" && error.problem.home && !this.#bound) {
      world.learnHome(error.problem);
      this.#home = error.problem.home;
      if (endpoint.region !== this.#home && (await this.deadline.wait(world.reaches(this.#home)))) return "pause";
    }
    if (error.status !== 503) throw error;
    if (!this.request.conditional) return "next";
    this.#busy = endpoint;
    return "pause";
  }

  /** Reports whether an error is also the result of earlier attempts that got no response. */
  #settles(error: unknown): boolean {
    const { path, repeatable } = this.request;
    if (isProblem(error, "not-acknowledged")) return !(repeatable && path.startsWith("/batch"));
    if (isProblem(error, "idempotency-key-reused")) return true;
    return path.startsWith("/handle/") && isProblem(error, "taken", "absent");
  }
}
