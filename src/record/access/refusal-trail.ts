import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { Caller } from "./caller.ts";
import { jsonBytes, type RecordCharges } from "./record-charges.ts";
import { appendRecord, serverAuthor } from "./records.ts";

/** Refusals of one caller that are in no entry yet. */
interface Tally {
  count: number;
  last: LedgerError;
  cancel?: () => void;
}

const minuteMs = 60_000;

/** Counts refusals, and records those of known callers: the first at once, then one entry a minute. Strangers and callers at their limit cause no entry. */
export class RefusalTrail {
  readonly byReason = new Map<string, number>();
  readonly #ledger: Pick<LedgerApi, "append">;
  readonly #clock: Pick<Clock, "after">;
  readonly #charges: RecordCharges;
  readonly #tallies = new Map<string, Tally>();
  #isStopped = false;

  constructor(ledger: Pick<LedgerApi, "append">, clock: Pick<Clock, "after">, charges: RecordCharges) {
    this.#charges = charges;
    this.#ledger = ledger;
    this.#clock = clock;
  }

  note(caller: Caller, refusal: LedgerError): void {
    const { reason } = refusal.facts;
    this.byReason.set(reason, (this.byReason.get(reason) ?? 0) + 1);
    if (caller.id === "" || refusal.code === "UNAVAILABLE" || this.#isStopped) return;
    const tally = this.#tallies.get(caller.id);
    if (tally !== undefined) {
      tally.count += 1;
      tally.last = refusal;
    } else if (this.#tallies.size < limits.refusedCallersMax)
      this.#record(caller, { count: 1, last: refusal });
  }

  stop(): void {
    this.#isStopped = true;
    for (const { cancel } of this.#tallies.values()) cancel?.();
  }

  #record(caller: Caller, tally: Tally): void {
    const { id, name } = caller;
    const { count } = tally;
    const { reason, value } = tally.last.facts;
    this.#tallies.set(id, tally);
    tally.count = 0;
    tally.cancel = this.#clock.after(minuteMs, () => {
      if (tally.count === 0) this.#tallies.delete(id);
      else this.#record(caller, tally);
    });
    const scope = reason === "SCOPE_MISSING" ? String(value) : undefined;
    const record = { id, name, count, reason, scope };
    const append = (): Promise<void> => appendRecord(this.#ledger, "refused", record, serverAuthor);
    this.#charges.spendOnRecord(caller, jsonBytes(record), append, "refusal").catch((error: unknown) => {
      if (!(error instanceof LedgerError && error.facts.reason === "QUOTA_EXCEEDED")) tally.count += count;
    });
  }
}
