import { isProblem, ProblemError } from "./errors.js";
import type { Context, Reply } from "./exchange.js";
import type { WatchOptions } from "./options.js";
import type { Change, Ref } from "./records.js";
import { send } from "./send.js";
import { backoff, Deadline } from "./time.js";
import { withQuery } from "./wire.js";

/** A feed is dead once it has missed three heartbeats. */
const SILENCE_MS = 15_000;

type ServerEvent = Partial<Record<string, string>>;

/** Yields the complete server-sent events of a connection, until it ends, breaks or is silent. */
async function* events(stream: Reply["stream"]): AsyncGenerator<ServerEvent> {
  const startTimer = () => setTimeout(() => stream.destroy(), SILENCE_MS);
  let timer = startTimer();
  let rest = "";
  try {
    for await (const chunk of stream) {
      clearTimeout(timer); // A slow consumer is not a silent server.
      const blocks = (rest + chunk).split(/\r?\n\r?\n/);
      rest = blocks.pop() ?? "";
      for (const block of blocks) {
        const fields = block.matchAll(/(?:^|\n)(event|id|data): ?([^\r\n]*)/g);
        yield Object.fromEntries([...fields].map(([, name = "", value]) => [name, value]));
      }
      timer = startTimer();
    }
  } catch {
    // The caller reconnects, as it does after a regular end.
  } finally {
    clearTimeout(timer);
  }
}

/** Follows the change feed from one connection to the next. */
export class Feed {
  #lastID?: string;
  /** The regions to which watched keys are pinned. */
  #homes: string[] = [];

  constructor(
    readonly context: Context,
    readonly options: WatchOptions,
  ) {
    this.#lastID = options.after || undefined;
  }

  get #ended(): boolean {
    return this.options.signal?.aborted === true || this.context.world.transport.closed;
  }

  async *changes(): AsyncGenerator<Change, void> {
    try {
      for (let round = 0, connected = false; !this.#ended; round++) {
        const reply = await this.#connect().catch((error: unknown) => {
          if (!connected || (error instanceof ProblemError && error.status < 500)) throw error;
        });
        const begun = performance.now();
        connected = true;
        if (reply) yield* this.#follow(reply);
        if (performance.now() - begun > 1000) round = 0;
        await new Deadline(Infinity, this.options.signal).pause(backoff(round));
      }
    } catch (error) {
      if (!this.#ended) throw error;
    }
  }

  /** Prefers a region that can serve the session. Events from across a partition would make it need both sides. */
  async #connect(anyRegion = false): Promise<Reply> {
    const path = withQuery("/changes", { prefix: this.options.prefixes });
    const headers = { "last-event-id": this.#lastID, ...(anyRegion && { "x-min-version-vector": undefined }) };
    const prefer = this.#homes;
    try {
      const reply = await send(this.context, { method: "GET", path, headers, prefer, purpose: "feed" }, this.options);
      this.#homes = reply.headers["x-pinned-to"]?.split(/, */) ?? [];
      if (prefer.length > 0 || this.#homes.length === 0 || this.#isHome(reply)) return reply;
      reply.stream.destroy();
      await Promise.all(this.#homes.map((home) => this.context.world.reaches(home, this.options.signal)));
    } catch (error) {
      if (!anyRegion && isProblem(error, "not-caught-up", "malformed")) return this.#connect(true);
      if (!this.#lastID || !isProblem(error, "trimmed")) throw error;
      this.#lastID = undefined;
    }
    return this.#connect(anyRegion);
  }

  #isHome({ headers }: Reply): boolean {
    return this.#homes.includes(headers["x-served-by"] ?? "");
  }

  async *#follow(reply: Reply): AsyncGenerator<Change> {
    const close = () => reply.stream.destroy();
    this.options.signal?.addEventListener("abort", close);
    try {
      // Changes of pinned keys are not replayed.
      if (this.#lastID && this.#isHome(reply)) {
        this.context.vector.merge(reply.headers["x-version-vector"]);
        yield { start: true, version: this.#lastID };
      }
      for await (const { event, data, id: version = "" } of events(reply.stream)) {
        if (this.#ended) return;
        this.#lastID = version || this.#lastID;
        if (!data || (event && event !== "start")) continue;
        this.context.vector.merge(version);
        yield event ? { start: true, version } : { start: false, ...(JSON.parse(data) as Ref), version };
      }
    } finally {
      this.options.signal?.removeEventListener("abort", close);
      close();
    }
  }
}
