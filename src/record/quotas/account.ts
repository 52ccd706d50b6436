/**
 * The limits of one prefix or token, and the line of writes that wait until its total is known.
 *
 * @module
 */

import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { shares } from "../../core/memory-shares.ts";
import type { Quota } from "../../core/quota.ts";
import { refused } from "../../core/reasons.ts";
import { overloaded } from "../ledger/store-failure.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import {
  type Amount,
  amountOf,
  exceeded,
  isNothing,
  minus,
  nothing,
  plus,
  type Unit,
  units,
} from "./amount.ts";

/** Knows how much has been written. */
export interface Total {
  /** As far as it is known now. */
  readonly used: Amount;
  /** Tells if there is room for `wanted` without asking anybody. */
  covers(quota: Quota, wanted: Amount): boolean;
  /** Brings `used` up to date, and gets room for `wanted` if the quota has it. A claim is stored only after `beforeClaim`. */
  provide(quota: Quota, wanted: () => Amount, beforeClaim?: () => Promise<void>): Promise<void>;
  /** A write has ended, which added this. */
  add(quota: Quota, added: Amount): void;
}

/** One append, batch or load, or a record that the server stores for a caller. */
export interface Write {
  /** The most that it can add. */
  readonly cost: Amount;
  /** What it has added, once it has ended. */
  readonly added: Amount;
  /** Takes the entries and the context out of `cost` that are stored already. */
  discount(): Promise<void>;
}

/** Functions that an account calls while a write waits for room. */
export interface SpendHooks {
  readonly beforeClaim?: (claiming: Account) => Promise<void>;
  readonly onRefusal?: (refusing: Account, refusal: LedgerError) => void;
}

export class Account<Kind extends Total = Total> {
  quota: Quota = {};
  readonly total: Kind;
  /** Names the prefix or token in refusals and warnings. */
  readonly label: string;
  /** Two leaky buckets: what was written and has not drained at the rate yet. */
  #recent = nothing;
  #recentAtMs = 0;
  #underWay = nothing;
  #onIdle: (() => void) | undefined;
  readonly #line = new SerialQueue();
  #waiting = nothing;
  /** Why the total could not be learnt last time. */
  #failure: { readonly error: unknown } | undefined;

  constructor(label: string, total: Kind) {
    this.label = label;
    this.total = total;
  }

  get hasTotal(): boolean {
    return units.some((unit) => this.quota[unit] !== undefined);
  }

  get isIdle(): boolean {
    return isNothing(this.#underWay) && this.#waiting.entries === 0;
  }

  /**
   * Returns the refusal for a write that comes too soon. Its size does not matter, so a large one has the same chance as small ones;
   * those after it wait the longer.
   */
  tooSoon(nowMs: number): LedgerError | undefined {
    this.charge(nothing, nowMs);
    const waits = amountOf((unit) => {
      const rate = this.#rate(unit);
      return rate === undefined ? 0 : (1000 * (this.#recent[unit] + 1 - Math.max(rate, 1))) / rate;
    });
    const unit = waits.entries >= waits.bytes ? "entries" : "bytes";
    const retryAfterMs = Math.ceil(waits[unit]);
    if (retryAfterMs <= 0) return undefined;
    const [limit, value] = [this.#rate(unit) ?? 0, Math.ceil(this.#recent[unit])];
    return refused(
      "RATE_LIMITED",
      `${this.label} is limited to ${limit} ${unit} a second, and ${value} were written just now`,
      {
        field: `${unit}/s`,
        value,
        limit,
        retryAfterMs,
        remedy: `retry in ${retryAfterMs} ms`,
      },
    );
  }

  /** Counts an amount towards the rates; a negative one is given back. */
  charge(amount: Amount, nowMs: number): void {
    const seconds = (nowMs - this.#recentAtMs) / 1000;
    this.#recentAtMs = nowMs;
    this.#recent = amountOf((unit) => {
      const rate = this.#rate(unit);
      return rate === undefined
        ? 0
        : Math.max(0, Math.max(0, this.#recent[unit] - rate * seconds) + amount[unit]);
    });
  }

  #rate(unit: Unit): number | undefined {
    if (unit === "entries") return this.quota["entries/s"];
    return unit === "bytes" ? this.quota["bytes/s"] : undefined;
  }

  /** Returns the refusal for a write that does not fit beside `used`. */
  tooMuch(used: Amount, cost: Amount): LedgerError | undefined {
    const unit = exceeded(this.quota, used, cost);
    if (unit === undefined) return undefined;
    const [limit, value] = [this.quota[unit] ?? 0, used[unit] + cost[unit]];
    const name = unit === "overhead" ? "bytes of overhead" : unit;
    const text = `${this.label} is limited to ${limit} ${name} in total, and ${cost[unit]} more would make ${value}`;
    const isLasting = unit === "overhead" || unit === "contexts";
    const remedy = `waiting does not help, nor does erasure: ask the operator to raise the limit ${unit}, or for a new token if that limit was issued with yours`;
    return refused("QUOTA_EXCEEDED", text, { field: unit, value, limit, ...(isLasting && { remedy }) });
  }

  /** Calls `run` if the total has room for the write, in the order of the calls; at once unless the total must be looked up. */
  spend<Result>(write: Write, run: () => Promise<Result>, hooks: SpendHooks = {}): Promise<Result> {
    const waiting = this.#waiting;
    if (waiting.entries === 0 && this.#covers(write)) return this.#run(write, run);
    // A load holds no more memory than a batch.
    const place = { ...nothing, entries: 1, bytes: Math.min(write.cost.bytes, limits.batchBytesMax) };
    if (waiting.entries >= shares.queuedEntries || waiting.bytes + place.bytes > shares.queuedBytes)
      return Promise.reject(overloaded(waiting, write.cost));
    this.#waiting = plus(waiting, place);
    const failureBefore = this.#failure;
    const turn = this.#line.run(async () => {
      try {
        // Otherwise each of those in line would wait for the same timeout.
        if (this.#failure !== failureBefore) throw this.#failure?.error;
        if (!this.#covers(write)) await this.#makeRoom(write, hooks);
        return { running: this.#run(write, run) };
      } finally {
        this.#waiting = minus(this.#waiting, place);
      }
    });
    return turn.then(({ running }) => running);
  }

  #covers({ cost }: Write): boolean {
    return !this.hasTotal || isNothing(cost) || this.total.covers(this.quota, plus(this.#underWay, cost));
  }

  async #makeRoom(write: Write, { beforeClaim, onRefusal }: SpendHooks): Promise<void> {
    for (;;) {
      const isExact = isNothing(this.#underWay);
      await write.discount();
      if (this.#covers(write)) return;
      await this.total
        .provide(this.quota, () => plus(this.#underWay, write.cost), beforeClaim && (() => beforeClaim(this)))
        .catch((error: unknown) => {
          this.#failure = { error };
          throw error;
        });
      const refusal = this.tooMuch(plus(this.total.used, this.#underWay), write.cost);
      if (refusal === undefined) return;
      if (isExact) {
        onRefusal?.(this, refusal);
        throw refusal;
      }
      // Those under way may fail, or be the first attempt of this one.
      if (!isNothing(this.#underWay)) await new Promise<void>((resolve) => (this.#onIdle = resolve));
    }
  }

  async #run<Result>(write: Write, run: () => Promise<Result>): Promise<Result> {
    const { cost } = write;
    this.#underWay = plus(this.#underWay, cost);
    try {
      return await run();
    } finally {
      this.#underWay = minus(this.#underWay, cost);
      this.total.add(this.quota, write.added);
      if (isNothing(this.#underWay)) this.#onIdle?.();
    }
  }
}
