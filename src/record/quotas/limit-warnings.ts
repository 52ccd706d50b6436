/**
 * Tells the operator about limits that are near or reached: once in the log, and in the metrics for as long as it lasts.
 *
 * @module
 */

import type { LedgerError } from "../../core/errors.ts";
import type { Log } from "../../core/log.ts";
import type { Clock } from "../../core/ports.ts";
import type { Account } from "./account.ts";
import { units } from "./amount.ts";
import { PrefixTotal } from "./prefix-total.ts";

const nearShare = 0.8;
/** A warning ends this long after its last cause. */
const lastsMs = 600_000;
/** Tenants may issue any number of limited tokens. */
const warningsMax = 10_000;

interface Warning {
  readonly state: "near" | "reached";
  /** The name of the limit. */
  readonly limit: string;
  /** The records that the server stores for a prefix count as those of a token. */
  readonly of: "prefix" | "token";
}

export class LimitWarnings {
  readonly #log: Log;
  readonly #clock: Clock;
  /** By state, limit and account, in the order of their ends. */
  readonly #warnings = new Map<string, Warning & { readonly endsAtMs: number }>();

  constructor(log: Log, clock: Clock) {
    this.#log = log;
    this.#clock = clock;
  }

  /** Warns of each total of an account that is nearly used up. */
  checkUsage(account: Account): void {
    const { label, quota } = account;
    const { used } = account.total;
    for (const limit of units) {
      const allowed = quota[limit] ?? 0;
      if (allowed > 0 && used[limit] >= nearShare * allowed && this.#raise(account, "near", limit))
        this.#log.warn("a limit is near", { target: label, limit, allowed, used: used[limit] });
    }
  }

  /** Warns of a write that an account has refused. A limit of 0 is meant to refuse. */
  noteRefusal(account: Account, { facts, message }: LedgerError): void {
    const { field: limit = "", limit: allowed } = facts;
    if (Number(allowed) > 0 && this.#raise(account, "reached", limit))
      this.#log.warn("a limit is reached", { target: account.label, limit, detail: message });
  }

  /** Returns the number of prefixes and tokens that have each kind of warning. */
  counts(): readonly (Warning & { readonly count: number })[] {
    this.#dropEnded();
    const counts = new Map<string, Warning & { readonly count: number }>();
    for (const { state, limit, of } of this.#warnings.values()) {
      const kind = `${state} ${limit} ${of}`;
      counts.set(kind, { state, limit, of, count: (counts.get(kind)?.count ?? 0) + 1 });
    }
    return [...counts.values()];
  }

  /** Begins or prolongs a warning, and tells whether it is new. */
  #raise({ label, total }: Account, state: Warning["state"], limit: string): boolean {
    this.#dropEnded();
    const key = `${state} ${limit} ${label}`;
    const isNew = !this.#warnings.delete(key);
    if (this.#warnings.size >= warningsMax) return false;
    const of = total instanceof PrefixTotal ? "prefix" : "token";
    this.#warnings.set(key, { state, limit, of, endsAtMs: this.#clock.monotonicMs() + lastsMs });
    return isNew;
  }

  #dropEnded(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, { endsAtMs }] of this.#warnings) {
      if (endsAtMs > nowMs) return;
      this.#warnings.delete(key);
    }
  }
}
