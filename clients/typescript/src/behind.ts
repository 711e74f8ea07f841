// Sessions whose writes no reachable region has, by the rules in docs/client-rules.md.
import type { Endpoint } from "./endpoint.js";
import { isProblem, type ProblemError } from "./errors.js";
import type { Context, Request } from "./exchange.js";
import type { OnBehind } from "./options.js";
import { wasInterrupted } from "./transport.js";
import { Vector } from "./vector.js";

/** A session's policy, and what it has caused so far. */
export interface Policy {
  readonly onBehind: OnBehind;
  /** Replaces the client's option. */
  readonly behindTimeout?: number;
  stale: boolean;
  resets: number;
}

export function newPolicy(onBehind: OnBehind = "fail"): Policy {
  if (!["fail", "stale", "reset"].includes(onBehind))
    throw new TypeError('onBehind must be "fail", "stale" or "reset".');
  return { onBehind, stale: false, resets: 0 };
}

/** Decides how long one call waits for the regions to catch up with its session, and applies the session's policy. */
export class CatchUp {
  /** The latest refusal of the session's vector. */
  refusal?: ProblemError;
  readonly #onBehind: OnBehind;
  readonly #knownResets: number;
  /** Stands in for the session's vector while the call is repeated. */
  #repeatVector?: Vector;
  #waitingSince = Infinity;
  #round = { refused: false, unreachable: false, mayServe: false };

  constructor(
    readonly context: Context,
    readonly request: Request,
  ) {
    this.#onBehind = request.purpose === "feed" ? "fail" : context.policy.onBehind;
    this.#knownResets = context.policy.resets;
  }

  /** The milliseconds that remain of behindTimeout. */
  get #left(): number {
    if (this.#onBehind === "fail") return Infinity;
    const timeout = this.context.policy.behindTimeout ?? this.context.world.defaults.behindTimeout;
    return Math.max(this.#waitingSince + timeout - performance.now(), 0);
  }

  /** The longest pause before the next round. It has a margin, since a timer can fire early. */
  get maxPause(): number {
    return this.#round.refused ? this.#left + 2 : Infinity;
  }

  /** Whether the attempts of this round show that the session is behind. */
  get isBehind(): boolean {
    const { refused, unreachable, mayServe } = this.#round;
    return (unreachable && !mayServe) || (refused && this.#left === 0);
  }

  /** The Prefer header of the next attempt. */
  get prefer(): string | undefined {
    const prefer = this.request.headers?.prefer;
    if (this.#left > 0) return prefer;
    return prefer ? `${prefer}, vector-wait=0` : "vector-wait=0";
  }

  /** The vector of the next attempt. After a concurrent call's reset, the session's own may have that call's write. */
  get vector(): Vector {
    const { policy, vector } = this.context;
    return policy.resets === this.#knownResets ? (this.#repeatVector ?? vector) : vector;
  }

  beginRound(): void {
    this.#round = { refused: false, unreachable: false, mayServe: false };
  }

  /** Records a failed attempt, and reports whether the session's vector was refused. */
  record(error: Error, endpoint: Endpoint, sentAt: number): boolean {
    if (this.request.purpose === "feed") return false;
    const invalid = this.#onBehind !== "fail" && isInvalidVector(error);
    const refused = invalid || isProblem(error, "not-caught-up");
    // A router waits in two regions, which can outlast the attempt.
    if (refused || (endpoint.isRouter && wasInterrupted(error)))
      this.#waitingSince = Math.min(this.#waitingSince, sentAt);
    if (invalid) this.#waitingSince = -Number.MAX_VALUE; // The other addresses are asked without a wait.
    if (refused) this.refusal = error;
    const unreachable = refused && Boolean(error.problem.unreachable?.length);
    this.#round.refused ||= refused;
    this.#round.unreachable ||= unreachable;
    this.#round.mayServe ||= !unreachable && !endpoint.failing;
    return refused;
  }

  /** Resets a session that was still refused at the deadline, so that its next call can succeed. */
  timeOut(): void {
    if (this.refusal && this.#onBehind === "reset") this.applyPolicy();
  }

  /** Applies the policy to a session that is behind, and reports whether the call may be repeated. */
  applyPolicy(): boolean {
    if (this.#onBehind === "fail" || (this.#onBehind === "stale" && this.request.write)) return false;
    if (this.#repeatVector) {
      this.#repeatVector = undefined; // The session was not the cause: no region has the base of an edit.
      return false;
    }
    if (this.#onBehind === "stale") this.context.policy.stale = true;
    this.#repeatVector = new Vector();
    this.#waitingSince = Infinity;
    this.refusal = undefined;
    return true;
  }

  /** Ends the call, and resets the session if the policy has asked for that. */
  finish(): void {
    if (!this.#repeatVector || this.#onBehind !== "reset") return;
    const { policy, vector } = this.context;
    if (policy.resets === this.#knownResets) {
      vector.clear();
      policy.resets++;
    }
    vector.merge(this.#repeatVector.toString());
  }
}

/** Recognizes the refusal of a vector that names an unknown region, as the cookie of another world does. */
function isInvalidVector(error: Error): error is ProblemError & { code: "malformed" } {
  return isProblem(error, "malformed") && error.message.includes("X-Min-Version-Vector");
}
