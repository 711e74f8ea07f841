// HTTP requests. Node's fetch cannot bound its connections, trust a private authority for one client, or tell whether
// a failed request was sent, so this file uses node:http.
import http from "node:http";
import https from "node:https";
import { text } from "node:stream/consumers";
import { credentials } from "./credentials.js";
import { PangeaError, UnavailableError } from "./errors.js";
import type { ClientOptions } from "./options.js";
import { defined, type Headers } from "./wire.js";

const MAX_CONNECTIONS = 256;
const CONNECT_MS = 3000;
/** This is shorter than the servers' idle timeout, so that the client closes first. */
const IDLE_MS = 15_000;
const INTERRUPTED = "the request timed out or was canceled";

/** Reports whether the caller's timeout or signal has ended a request, rather than the server or the network. */
export function wasInterrupted(error: unknown): boolean {
  return error instanceof PangeaError && (error.cause as Error | undefined)?.message === INTERRUPTED;
}

export interface HttpRequest {
  method: string;
  path: string;
  headers?: Headers;
  body?: string;
  /**
   * These requests neither wait for the connections of calls nor occupy them. A probe has a new connection, and does
   * not keep the process alive.
   */
  purpose?: "feed" | "check" | "probe";
}

export interface HttpResponse {
  status: number;
  headers: Headers;
  /** The body, except of an open feed, which is read from the stream. */
  text: string;
  stream: AsyncIterable<string> & { destroy(): void };
}

/** Holds a client's connections and credentials. */
export class Transport {
  closed = false;
  readonly #agents = new Map<string, http.Agent>();
  readonly #credentials;
  readonly #tls;
  readonly #newAgent;

  constructor(options: ClientOptions) {
    this.#credentials = credentials(options);
    this.#tls = options.tls;
    this.#newAgent = options.agent;
  }

  /** Sends a request once. It fails with UnavailableError only if the server cannot have read the request. */
  async send(address: string, request: HttpRequest, timeout: number, signal?: AbortSignal): Promise<HttpResponse> {
    if (this.closed || signal?.aborted || timeout <= 0)
      throw new UnavailableError(`${address} did not respond in time.`, { cause: new Error(INTERRUPTED) });
    const outgoing = this.#open(address, request);
    const abort = () => outgoing.emit("error", new Error(INTERRUPTED));
    const timers = [setTimeout(abort, timeout)];
    if (request.purpose === "probe") timers[0]?.unref();
    signal?.addEventListener("abort", abort);
    let connected = false;
    outgoing.once("socket", (socket) => {
      if (request.purpose === "probe") socket.unref();
      connected = !socket.connecting;
      if (connected) return;
      timers.push(setTimeout(() => connected || abort(), CONNECT_MS).unref());
      socket.once(outgoing.protocol === "https:" ? "secureConnect" : "connect", () => (connected = true));
    });
    try {
      return await new Promise((resolve, reject) => {
        outgoing.on("response", (incoming) => void receive(incoming, request).then(resolve, reject));
        outgoing.on("error", reject).end(request.body && Buffer.from(request.body));
      });
    } catch (cause) {
      outgoing.destroy();
      const { message, code } = cause as NodeJS.ErrnoException;
      throw new (connected ? PangeaError : UnavailableError)(`${address} does not respond: ${message || code}`, {
        cause,
      });
    } finally {
      timers.forEach(clearTimeout);
      signal?.removeEventListener("abort", abort);
    }
  }

  #open(address: string, { method, path, headers, purpose }: HttpRequest): http.ClientRequest {
    const protocol = address.startsWith("https:") ? https : http;
    const pool = `${purpose ?? "call"} ${address}`;
    const maxSockets = purpose === "feed" ? Infinity : MAX_CONNECTIONS;
    const options = { keepAlive: purpose !== "probe", timeout: IDLE_MS, maxSockets };
    const agent =
      this.#agents.get(pool) ?? (this.#newAgent?.(options) as http.Agent | undefined) ?? new protocol.Agent(options);
    this.#agents.set(pool, agent);
    const token = this.#credentials.token();
    headers = defined({ ...headers, authorization: token && `Bearer ${token}` });
    return protocol.request(address, { ...this.#tls, ca: this.#credentials.ca(), agent, method, path, headers });
  }

  close(): void {
    this.closed = true;
    for (const agent of this.#agents.values()) agent.destroy();
  }
}

async function receive(stream: http.IncomingMessage, { purpose }: HttpRequest): Promise<HttpResponse> {
  const status = stream.statusCode ?? 0;
  stream.setEncoding("utf8");
  const body = purpose === "feed" && status === 200 ? "" : await text(stream);
  return { status, headers: stream.headers as Headers, text: body, stream };
}
