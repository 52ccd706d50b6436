import type { ReadingCall } from "../../readers/ledger-port.ts";
import type { Holder } from "../../core/shared-pool.ts";

/** One running scan or count. */
export interface ScanSlot extends Disposable {
  readonly holder: Holder | undefined;
  /** Fires when the scan ends. */
  readonly signal: AbortSignal;
  /** The processor time of its time slices and of its tasks on reading threads so far. */
  readonly workMs: number;
  /** The time since it was opened. */
  readonly ageMs: number;
  /** True if its time slice is used up, or it has been ended: await `pause` then. */
  readonly mustPause: boolean;
  /** True if its client has been sent nothing for a second. */
  readonly isSilent: boolean;
  /** The memory that no scan holds. */
  readonly freeBytes: number;
  /** The slot as the readers of conversations and large entries use it. Its `hold` adds to the memory of steps. */
  readonly reading: Pick<
    ReadingCall,
    "holder" | "signal" | "pause" | "hold" | "threads" | "attributeNames" | "fetchesTogether" | "onThreadTime"
  >;
  /** Resolves with the next time slice. Throws why the scan has been ended. */
  pause(): Promise<void>;
  /** Sets the memory that it holds for one use. Throws UNAVAILABLE if the pool has no room. */
  hold(use: "contexts" | "value" | "steps" | "candidates", bytes: number): void;
  /** Notes that it waits for its client, until the next `pause`. */
  waitForClient(): void;
  /** Calls `release` if the scan is ended while it waits, since its client may never ask again. */
  onEndWhileWaiting(release: () => void): void;
}
