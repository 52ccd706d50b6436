import type { TimeRange } from "../../record/store/catalog-store.ts";
import { ClaimLog } from "../scan/claim-log.ts";
import type { PeriodUsage } from "./period-usage.ts";

const emptyBytes = 600;
/** The objects of a usage that its own estimate leaves out. */
const usageBytes = 16_000;
const looseIdBytes = 48;

/** The part of a report that comes from the chats which end in one stretch of time. It does not change once it is complete. */
export class StretchUsage {
  readonly key: string;
  readonly stretch: TimeRange;
  /** Of the stretch, before its rows were read. */
  readonly state: string;
  readonly claims = new ClaimLog();
  /** The rows of the stretch that it lacks, and that each report counts itself. */
  readonly looseIds: string[] = [];
  /** Undefined while it has no chat. */
  usage: PeriodUsage | undefined;
  rows = 0;
  /** It has whole chats, so it serves only a period that begins no later. */
  firstMs = Infinity;
  isComplete = false;
  #looseBytes = 0;

  constructor(key: string, stretch: TimeRange, state: string) {
    this.key = key;
    this.stretch = stretch;
    this.state = state;
  }

  /** An estimate of its memory. */
  get bytes(): number {
    const ofUsage = this.usage === undefined ? 0 : usageBytes + this.usage.bytes;
    return emptyBytes + ofUsage + this.claims.bytes + this.#looseBytes;
  }

  addLoose(id: string): void {
    this.looseIds.push(id);
    this.#looseBytes += looseIdBytes + id.length;
  }
}
