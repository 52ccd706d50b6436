import type { Clock } from "../../core/ports.ts";
import type { Holder } from "../../core/shared-pool.ts";
import { Turns } from "../../system/tasks/turns.ts";

/** A short reading beside a long one waits for a slice at each of its reads. */
const sliceMs = 2;

interface Account {
  cpuMs: number;
}

/** Divides the time of a reading thread among its tasks, and tells each about how much it has used. */
export class TimeShares {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #turns: Turns;
  /** Of the tasks that run in this slice. */
  readonly #accounts = new Set<Account>();
  readonly #threadMs: () => number;
  #sliceEndMs = 0;
  #chargedMs = 0;

  /** `threadMs` gives the processor time of this thread. */
  constructor(clock: Pick<Clock, "monotonicMs" | "yield">, threadMs: () => number) {
    this.#threadMs = threadMs;
    this.#clock = clock;
    this.#turns = new Turns(clock);
  }

  beginSlice(): void {
    this.charge();
    this.#accounts.clear();
    this.#sliceEndMs = this.#clock.monotonicMs() + sliceMs;
  }

  /** As `ReadingCall.pause`. Callers take turns. */
  pause(holder: Holder | undefined, account: Account): Promise<void> | undefined {
    if (this.#clock.monotonicMs() < this.#sliceEndMs) return undefined;
    return this.#turns.next(holder).then(() => {
      this.beginSlice();
      this.join(account);
    });
  }

  /** Notes a task that runs in this slice. */
  join(account: Account): void {
    this.#accounts.add(account);
  }

  /** Gives the tasks of this slice equal parts of its processor time so far. */
  charge(): void {
    const nowMs = this.#threadMs();
    for (const account of this.#accounts) account.cpuMs += (nowMs - this.#chargedMs) / this.#accounts.size;
    this.#chargedMs = nowMs;
  }
}
