import type { Peers } from "../peers/peers.ts";
import type { Replicas } from "./replicas.ts";
import { hasReason } from "../rules/failures.ts";
import type { Holding } from "../rules/peer-messages.ts";
import type { ClusterView, CopyRules } from "../rules/view.ts";
import { backoffMs } from "../../core/backoff.ts";
import { asError } from "../../core/errors.ts";
import type { Hasher } from "../../core/hasher.ts";
import type { Log } from "../../core/log.ts";
import type { Clock } from "../../core/ports.ts";
import {
  type AntiEntropyTiming,
  type RebalancerTiming,
  type RepairTiming,
  replicationTiming,
  type RetryBounds,
} from "./timing.ts";

/** What replication is given of the world. It awaits nothing else, so a simulation replays. */
export interface ReplicationParts {
  readonly replicas: Replicas;
  readonly peers: Peers;
  readonly view: ClusterView;
  readonly rules: CopyRules;
  readonly clock: Clock;
  readonly hasher: Hasher;
  readonly log: Log;
  /** Returns a number from 0 to below 1. */
  readonly random: () => number;
  /** By how much this process goes beyond the epochs that it knows; 1 unless given. */
  readonly epochStep?: number;
  /** This node has stored or promised something; called for each commit, so it must cost next to nothing. */
  readonly acted?: () => void;
  /** Brings `view.isSilent` up to date about a node. */
  readonly checkSilence?: (nodeId: string) => Promise<void>;
  readonly antiEntropy?: AntiEntropyTiming;
  readonly rebalancer?: RebalancerTiming;
  readonly repairs?: RepairTiming;
}

/** Notes why something was not done that is tried again, or goes on without. */
export function logFailure(log: Log, text: string, error: unknown, facts: Record<string, string> = {}): void {
  log.debug(text, { ...facts, error: asError(error).message });
}

/**
 * Asks another node what it has of a context; undefined if that is nothing. Rejects with LedgerError if it does not answer
 * in time. `objected` is told if it has nothing, but knows that absent nodes may have the context.
 */
export async function askHolding(
  { peers }: Pick<ReplicationParts, "peers">,
  nodeId: string,
  contextId: string,
  objected?: (objection: Error) => void,
): Promise<Holding | undefined> {
  const options = { timeoutMs: replicationTiming.askMs };
  try {
    return (await peers.call(nodeId, "holding", { contextId }, options)).holding;
  } catch (error) {
    if (!hasReason(error, "NO_HOME")) throw error;
    objected?.(asError(error));
    return undefined;
  }
}

/** Lets something be tried again after a while, which is longer each time until it works. */
export class Retry {
  readonly #parts: Pick<ReplicationParts, "clock" | "random">;
  readonly #bounds: RetryBounds;
  readonly #spread: number;
  #failures = 0;
  #cancel: (() => void) | undefined;

  /** With a `spread` of 2, a wait is up to half longer than its bound says, and not only shorter. */
  constructor(parts: Pick<ReplicationParts, "clock" | "random">, bounds: RetryBounds, spread = 1) {
    this.#parts = parts;
    this.#bounds = bounds;
    this.#spread = spread;
  }

  /** True until it is time to try again. */
  get isWaiting(): boolean {
    return this.#cancel !== undefined;
  }

  /** Calls `attempt` after a while, unless another one is waited for. */
  later(attempt: () => void): void {
    if (this.#cancel !== undefined) return;
    const { clock, random } = this.#parts;
    const backoff = { firstMs: this.#bounds.retryMsMin, maxMs: this.#bounds.retryMsMax };
    const waitMs = backoffMs(backoff, this.#failures + 1, () => this.#spread * random());
    this.#cancel = clock.after(waitMs, () => {
      this.#cancel = undefined;
      attempt();
    });
    this.#failures += 1;
  }

  /** It has worked: the next wait is a short one. */
  succeeded(): void {
    this.#failures = 0;
  }

  /** Waits for nothing any more, and begins with a short wait. */
  reset(): void {
    this.succeeded();
    this.#cancel?.();
    this.#cancel = undefined;
  }
}

/** Work that is done when there may be some, once at a time, and again after a while as long as something is left of it. */
export abstract class RetriedWork {
  readonly #log: Log;
  readonly #failure: string;
  readonly #retry: Retry;
  readonly #stopping = new AbortController();
  #isRunning = false;
  #isAwake = false;

  /** `failure` is logged if the work rejects. */
  constructor(
    parts: Pick<ReplicationParts, "clock" | "random" | "log">,
    bounds: RetryBounds,
    failure: string,
  ) {
    this.#log = parts.log;
    this.#failure = failure;
    this.#retry = new Retry(parts, bounds, 2);
  }

  /** Returns true if nothing is left. */
  protected abstract work(): Promise<boolean>;

  get isStopped(): boolean {
    return this.signal.aborted;
  }

  /** Aborted when this stops. */
  get signal(): AbortSignal {
    return this.#stopping.signal;
  }

  /** There may be something to do. */
  wake(): void {
    if (this.isStopped) return;
    this.#isAwake = true;
    this.#retry.reset();
    if (!this.#isRunning) this.#run().catch(reportError);
  }

  stop(): void {
    this.#stopping.abort();
    this.#retry.reset();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    let isDone = false;
    while (this.#isAwake && !this.isStopped) {
      this.#isAwake = false;
      try {
        isDone = await this.work();
      } catch (error) {
        isDone = false;
        logFailure(this.#log, this.#failure, error);
      }
    }
    this.#isRunning = false;
    if (isDone || this.isStopped) return;
    this.#retry.later(() => {
      this.#isAwake = true;
      this.#run().catch(reportError);
    });
  }
}
