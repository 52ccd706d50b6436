/**
 * Divides the ids of each job among the servers that run it, by weighted rendezvous hashing: a server that comes or goes moves only its own ids.
 * The servers learn of each other with their heartbeats. The SQL is in `migrations/0018-shares.sql`.
 *
 * @module
 */

import type { Clock } from "../../../core/ports.ts";
import type { Share } from "../../../system/tasks/share.ts";

/** A job that has not renewed its share for so long is stuck, or keeps failing. */
export const leaseMs = 30_000;

/** The weights of servers, by their ids. */
type Weights = ReadonlyMap<string, number>;

export class Shares {
  readonly #processId: string;
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** By the hash of the job's name. */
  readonly #shares = new Map<string, JobShare>();
  /** The other servers that run each job. */
  #others = new Map<string, Map<string, number>>();

  constructor(processId: string, clock: Pick<Clock, "monotonicMs">) {
    this.#processId = processId;
    this.#clock = clock;
  }

  /** The jobs that are alive here, as `ledger.beat` takes them. */
  get jobs(): string {
    return [...this.#shares]
      .flatMap(([job, share]) => (share.isAlive ? `${job}=${share.weight}` : []))
      .join(" ");
  }

  of(name: string): Share {
    return this.#shares.getOrInsertComputed(Bun.SHA256.hash(name, "hex").slice(0, 16), (job) => {
      const share = new JobShare(this.#processId, this.#clock);
      share.divideWith(this.#others.get(job));
      return share;
    });
  }

  /** Takes the other servers and their jobs, as `ledger.beat` returns them. */
  update(sharers: string): void {
    this.#others = new Map();
    for (const [processId = "", ...jobs] of sharers.split("\n").map((line) => line.split(" ")))
      for (const [job = "", weight] of jobs.map((text) => text.split("=")))
        this.#others.getOrInsert(job, new Map()).set(processId, Number(weight));
    for (const [job, share] of this.#shares) share.divideWith(this.#others.get(job));
  }
}

/** A server always counts itself, also while the others do not. */
class JobShare implements Share {
  takeovers = 0;
  weight = 1;
  readonly #processId: string;
  readonly #clock: Pick<Clock, "monotonicMs">;
  #others: Weights = new Map();
  #renewedMs = -Infinity;

  constructor(processId: string, clock: Pick<Clock, "monotonicMs">) {
    this.#processId = processId;
    this.#clock = clock;
  }

  get isAlive(): boolean {
    return this.#clock.monotonicMs() - this.#renewedMs < leaseMs;
  }

  isMine(id: string): boolean {
    const own = scoreOf(this.#processId, this.weight, id);
    return this.#others.entries().every(([other, weight]) => scoreOf(other, weight, id) <= own);
  }

  renew(weight: number = 1): void {
    if (weight > this.weight) this.takeovers += 1;
    this.weight = weight;
    this.#renewedMs = this.#clock.monotonicMs();
  }

  divideWith(others: Weights = new Map()): void {
    if (this.#others.entries().some(([other, weight]) => (others.get(other) ?? 0) < weight))
      this.takeovers += 1;
    this.#others = others;
  }
}

/** Servers of all versions must agree on it. */
function scoreOf(processId: string, weight: number, id: string): number {
  return Math.log((Bun.hash.xxHash32(processId + id) + 1) / 2 ** 32) / weight;
}
