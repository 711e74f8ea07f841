import { setTimeout as sleep } from "node:timers/promises";
import { UnavailableError } from "./errors.js";

/** The longest delay of Node's timers. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** Returns a random pause in milliseconds, which grows with the round from 50 to 1,000. */
export function backoff(round: number): number {
  return (Math.min(50 * 2 ** round, 1000) * (1 + Math.random())) / 2;
}

/** The end of a call, by timeout or cancellation. */
export class Deadline {
  #end: number;

  constructor(
    timeout: number,
    readonly signal?: AbortSignal,
  ) {
    if (typeof timeout !== "number" || !(timeout > 0))
      throw new TypeError("timeout must be a positive number of milliseconds.");
    this.#end = performance.now() + timeout;
  }

  /** The remaining milliseconds, or 0. */
  get left(): number {
    return this.signal?.aborted ? 0 : Math.min(Math.max(this.#end - performance.now(), 0), MAX_DELAY_MS);
  }

  /** Waits for the given time, or until the deadline. */
  async pause(milliseconds: number): Promise<void> {
    const left = this.left;
    await sleep(Math.min(milliseconds, left), undefined, { signal: this.signal }).catch(() => {});
    if (milliseconds >= left) this.#end = 0; // A timer can fire early, which would leave time for a hopeless attempt.
  }

  /** Waits for work that other calls share, and that therefore goes on after the deadline. */
  wait<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const abort = () => reject(new UnavailableError("No address has responded in time."));
      const timer = setTimeout(abort, this.left);
      this.signal?.addEventListener("abort", abort);
      void work.then(resolve, reject).finally(() => {
        clearTimeout(timer);
        this.signal?.removeEventListener("abort", abort);
      });
    });
  }
}
