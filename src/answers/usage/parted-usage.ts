/**
 * Adds up a period in parts that later reports can take over: one for each stretch of time, and one for the other chats. The rows come
 * in the order of their ids, as in any count, so a call that forks share counts for the same conversation.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { dayMs } from "../../core/time-text.ts";
import type { StretchedRows, TimedPage, ViewQuery } from "../../indexes/catalog/catalog-port.ts";
import type { Row } from "../../readers/rows/row.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import type { RowTimes } from "../../record/store/catalog-store.ts";
import type { ChatObserver, LineReader, RowKeeper, SharedTally } from "../scan/chat-observer.ts";
import type { ClaimLog } from "../scan/claim-log.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import type { KeptParts } from "./kept-parts.ts";
import type { PeriodUsage } from "./period-usage.ts";
import { firstWholeMsOf, planReuse, type ReusePlan, type ReuseRequest } from "./reuse-plan.ts";
import type { StretchUsage } from "./stretch-usage.ts";

export interface PartedOptions extends Omit<ReuseRequest, "rows" | "period"> {
  /** Gets the chats that are in no part, and all parts at the end. */
  readonly total: PeriodUsage;
  readonly newUsage: () => PeriodUsage;
}

/** A row of a complete part that has claims. */
interface Claimant {
  readonly id: string;
  readonly part: StretchUsage;
  readonly place: number;
}

const idsPerPage = 256;
const claimantsAtOnce = 128;
const idBytes = 80;
const claimantBytes = 56;
const undecidedPerPartMax = 64;

export class PartedUsage implements ChatObserver, RowKeeper {
  readonly narrowing: ChatObserver["narrowing"];
  /** True if its sums are wrong, because a part that it has taken over does not fit. The count must begin again. */
  isSpoiled = false;
  hasMerged = false;
  claimCount = 0;
  readonly #options: PartedOptions;
  readonly #kept: KeptParts;
  readonly #epoch: number;
  /** A chat that begins before this will soon be cut by a rolling period, and would spoil the part of a later stretch. */
  readonly #firstMidnightMs: number;
  #plan: ReusePlan | undefined;
  #viewKey: string | undefined;
  /** The new parts that still take chats. */
  readonly #growing = new Set<StretchUsage>();
  /** The last id first. */
  #claimants: Claimant[] = [];
  #page: TimedPage | undefined;
  #receiver: PeriodUsage;

  constructor(options: PartedOptions) {
    this.#options = options;
    this.#kept = options.kept;
    this.#epoch = options.kept.epoch;
    this.#firstMidnightMs = dayMs * Math.ceil(firstWholeMsOf(options.total.period) / dayMs);
    this.#receiver = options.total;
    this.narrowing = options.total.narrowing;
  }

  get keeper(): RowKeeper {
    return this;
  }

  /** The parts count for `KeptParts`. */
  get bytes(): number {
    return this.#options.total.bytes + this.planBytes;
  }

  get planBytes(): number {
    return (this.#plan?.ids?.length ?? 0) * idBytes + this.#claimants.length * claimantBytes;
  }

  async begin(rows: StretchedRows | undefined): Promise<boolean> {
    if (this.#viewKey === undefined && rows !== undefined) await this.#makePlan(rows);
    this.#viewKey ??= rows?.key ?? "";
    if (rows?.key === this.#viewKey) return true;
    // The catalog was built again or cannot be used, or the caller's rights have changed.
    this.isSpoiled ||= this.#plan?.ids !== undefined;
    for (const part of this.#growing) this.#giveUp(part);
    return false;
  }

  async *pages(
    rows: StretchedRows,
    query: ViewQuery,
    linesOf: LineReader,
  ): AsyncGenerator<readonly Row[], void> {
    const all = this.#plan?.ids;
    for (let { after } = query; ;) {
      const afterId = after?.id ?? "";
      const first = firstIndexWhere(
        all?.length ?? 0,
        (at) => compareCodePoints(all?.[at] ?? "", afterId) > 0,
      );
      const ids = all?.slice(first, first + idsPerPage);
      if (ids?.length === 0) return;
      const page = await rows.page({ ...query, after }, ids);
      this.#page = page;
      // A page that was cut comes again, and `planReuse` takes an id once.
      for (const id of page.unsettledIds) this.#growingPartOf(page.times.get(id))?.addLoose(id);
      yield page.rows;
      await this.#endPage(linesOf);
      const lastId = ids?.at(-1);
      after = page.next ?? (lastId === undefined ? undefined : { id: lastId, rank: 0n });
      if (after === undefined) return;
    }
  }

  repeatBefore(id: string | undefined, { origins, notices }: SharedTally): boolean {
    for (let left = claimantsAtOnce; left > 0; left -= 1) {
      const next = this.#claimants.at(-1);
      if (next === undefined || (id !== undefined && compareCodePoints(next.id, id) > 0)) return true;
      this.#claimants.pop();
      if (next.part.claims.repeat(next.place, origins, notices)) continue;
      this.#kept.drop(next.part);
      this.isSpoiled = true;
    }
    return false;
  }

  beginRow({ id }: Row, standsAlone: boolean): ClaimLog | undefined {
    this.#receiver = this.#options.total;
    const times = this.#page?.unsettledIds.has(id) === false ? this.#page.times.get(id) : undefined;
    const part = this.#growingPartOf(times);
    if (times === undefined || part === undefined) return undefined;
    const { firstMs } = times;
    if (!standsAlone || firstMs < Math.min(part.stretch.fromMs, this.#firstMidnightMs)) {
      part.addLoose(id);
      return undefined;
    }
    part.rows += 1;
    part.firstMs = Math.min(part.firstMs, firstMs);
    part.claims.beginRow(id);
    this.#receiver = part.usage ??= this.#options.newUsage();
    return part.claims;
  }

  beginChat(halves: readonly [Row, ...Row[]]): boolean {
    return this.#receiver.beginChat(halves);
  }

  addStep(step: StepRow): void {
    this.#receiver.addStep(step);
  }

  addCopy(step: StepRow): void {
    this.#receiver.addCopy(step);
  }

  addRepeat(step: StepRow): void {
    this.#receiver.addRepeat(step);
  }

  async settle(linesOf: LineReader): Promise<void> {
    await this.#endPage(linesOf, 0);
    await this.#options.total.settle(linesOf);
  }

  async finish(linesOf: LineReader, slot: ScanSlot): Promise<void> {
    await this.#endPage(linesOf, 0);
    for (const part of this.#growing) {
      if (slot.mustPause) await slot.pause();
      part.usage?.seal();
      part.isComplete = true;
      this.#kept.weigh(part);
    }
    this.#growing.clear();
    const { total } = this.#options;
    const usages = this.#plan?.parts.flatMap(({ usage }) => usage ?? []) ?? [];
    this.#plan = undefined;
    this.hasMerged ||= usages.length > 0;
    await total.endChats(linesOf, 0);
    await total.mergeLast(usages, slot);
  }

  async #makePlan(rows: StretchedRows): Promise<void> {
    const plan = await planReuse({ ...this.#options, rows, period: this.#options.total.period });
    for (const part of plan.parts)
      if (part.isComplete)
        for (const [place, id] of part.claims.ids.entries()) this.#claimants.push({ id, part, place });
      else if (this.#kept.epoch === this.#epoch) {
        this.#growing.add(part);
        this.#kept.add(part);
      }
    const logs = plan.parts.filter(({ isComplete }) => isComplete).map(({ claims }) => claims);
    // The engine's own comparison is several times as fast.
    const compare = logs.some(({ hasSurrogates }) => hasSurrogates) ? compareCodePoints : compareUnits;
    this.#claimants = this.#claimants.sort((a, b) => compare(a.id, b.id)).reverse();
    this.claimCount = logs.reduce((sum, { size }) => sum + size, 0);
    this.#plan = plan;
  }

  #growingPartOf(times: RowTimes | undefined): StretchUsage | undefined {
    const lastMs = times?.lastMs ?? -1;
    const parts = this.#plan?.parts ?? [];
    const part = parts[firstIndexWhere(parts.length, (at) => (parts[at]?.stretch.toMs ?? 0) > lastMs)];
    return part !== undefined && part.stretch.fromMs <= lastMs && this.#growing.has(part) ? part : undefined;
  }

  async #endPage(linesOf: LineReader, undecidedMax = undecidedPerPartMax): Promise<void> {
    this.#page = undefined;
    this.#receiver = this.#options.total;
    for (const part of this.#growing) {
      this.#kept.weigh(part);
      const isKept = this.#kept.holds(part);
      await part.usage?.endChats(linesOf, isKept ? undecidedMax : 0);
      if (!isKept) this.#giveUp(part);
    }
  }

  /** The part joins the total, and its further chats go there. Its chats must have ended, as they have between two calls. */
  #giveUp(part: StretchUsage): void {
    this.#kept.drop(part);
    this.#growing.delete(part);
    if (part.usage === undefined) return;
    this.#options.total.merge(part.usage);
    this.hasMerged = true;
    part.usage = undefined;
  }
}

/** Takes different ids. */
function compareUnits(a: string, b: string): number {
  return a < b ? -1 : 1;
}
