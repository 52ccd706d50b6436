import type { Notices } from "../core/log.ts";
import type { Clock } from "../core/ports.ts";
import type { DescriptorLimits } from "../api/rpc/http/connection-bound.ts";
import { repeatedly } from "../system/repeatedly.ts";

export interface DescriptorGuardParts {
  /** File descriptors that are open; undefined if the system does not say. */
  readonly open: () => number | undefined;
  /** How many there may be. */
  readonly max: () => number | undefined;
  readonly clock: Pick<Clock, "after" | "monotonicMs">;
  readonly notices: Notices;
  /** Ends spare connections beyond the limits, and returns how many descriptors that is about to free. */
  readonly shed?: (limits: DescriptorLimits) => number;
  /** Refuses new connections, and ends those that nobody uses. */
  readonly close: () => void;
  readonly reopen: () => void;
}

const lookMs = 250;
/** Of what is there for connections, this part is used before somebody is told. */
const tellShare = 0.8;
/** Kept for the storage, other nodes and whoever helps; less if there is not so much. */
const reserveMax = 64;
const reserveShare = 0.1;
/** So long new connections are refused at least, and so long the trouble must be over before it is called that. */
const closedMsMin = 1000;
const calmMs = 30_000;

const remedy =
  "allow more (LimitNOFILE= of systemd, --ulimit nofile= of Docker, ulimit -n), or find the client that opens too many connections";

/**
 * Keeps a server from running out of file descriptors: without one left no connection can be accepted, and the runtime tries again
 * and again without a pause, while those who connect wait. So new ones are refused before, until there is room.
 */
export class DescriptorGuard {
  readonly #parts: DescriptorGuardParts;
  /** What is open without clients. */
  readonly #base: number | undefined;
  readonly stop: () => void;
  #max: number | undefined;
  #closedMs: number | undefined;
  #troubleMs = Number.NEGATIVE_INFINITY;

  constructor(parts: DescriptorGuardParts) {
    this.#parts = parts;
    this.#base = parts.open();
    this.stop = repeatedly(parts.clock, lookMs, () => this.#look());
  }

  #look(): void {
    const { clock, notices } = this.#parts;
    // To ask may take a descriptor: what was told before and is not any more says that there is none.
    const max = (this.#max = this.#parts.max() ?? this.#max);
    if (this.#base === undefined || max === undefined) return;
    const nowMs = clock.monotonicMs();
    const room = Math.max(0, max - this.#base);
    const reserve = Math.min(reserveMax, Math.ceil(room * reserveShare));
    const freed = this.#parts.shed?.({ base: this.#base, ceiling: max - reserve, reserve }) ?? 0;
    const open = (this.#parts.open() ?? max) - freed;
    const isScarce = open >= this.#base + room * tellShare;
    if (this.#closedMs === undefined && open >= max - reserve) {
      this.#closedMs = nowMs;
      this.#parts.close();
    } else if (open < max - 1.5 * reserve && nowMs - (this.#closedMs ?? nowMs) >= closedMsMin) {
      this.#closedMs = undefined;
      this.#parts.reopen();
    }
    if (isScarce || this.#closedMs !== undefined) {
      this.#troubleMs = nowMs;
      const detail = `more than ${tellShare * 100} % of the ${max} file descriptors are in use; new connections are refused while too few are free; ${remedy}`;
      notices.raise("file-descriptors", { ok: true, detail });
    } else if (nowMs - this.#troubleMs >= calmMs) notices.clear("file-descriptors");
  }
}
