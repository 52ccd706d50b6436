import type { LedgerError } from "../../core/errors.ts";

/** What the ledger tells its surroundings about its work; called often, must be cheap and must not throw. */
export interface LedgerObserver {
  /** One commit is on disk. `syncSeconds` is the part that the store spent making it durable. */
  commit(commit: {
    readonly entries: number;
    readonly bytes: number;
    readonly syncSeconds: number;
    readonly totalSeconds: number;
    /** True if the disk took it only into its reserve, so that appends are still refused. */
    readonly usedReserve?: boolean;
  }): void;
  /** The disk has not taken a commit. */
  refused?(error: LedgerError): void;
}

/** Learns of contexts that are dated more than an hour ahead of the clock; must be cheap and must not throw. */
export interface DateObserver {
  /** One more is, by its newest entry. */
  datedAhead(contextId: string, appendedAtNs: bigint): void;
  /** How many are; told when that changes, and once a minute until there is none. */
  contextsAhead(contexts: number): void;
}

/** Something in the storage that is not what it was when it was written. */
export interface DamageReport {
  /** Empty for the log of logs, undefined if it cannot be said which context it is. */
  readonly contextId: string | undefined;
  /** Of the first damaged entry; 0 if it is what stands above the entries. */
  readonly sequence: number;
  /** How many entries were found together; the detail is that of the first. */
  readonly entries: number;
  readonly detail: string;
}

/** Learns of damage; must be cheap and must not throw. */
export interface DamageObserver {
  /** Damage that was not known before was found. */
  found(report: DamageReport): void;
  /** Entries that were damaged are what they were. */
  healed(report: Omit<DamageReport, "detail">): void;
  /** A scrub could not go on where it was, and goes on elsewhere. */
  scrubFailed(error: unknown): void;
}
