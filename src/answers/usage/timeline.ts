/**
 * The figures of a period by hour, day, week, month or year. Percentiles cannot be added up, so the server chooses the unit.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { firstIndexWhere } from "../../core/bisect.ts";
import type { Period } from "../../core/period.ts";
import { dayMs } from "../../core/time-text.ts";
import {
  type UsageInterval,
  UsageIntervalSchema,
  type UsageReport,
} from "../../gen/converge/ledger/v1/usage_pb.ts";
import { unsigned } from "../../readers/summary.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import type { TimeZone } from "../scan/time-buckets.ts";
import type { TurnUsage } from "./turn-usage.ts";

interface Interval {
  readonly name: string;
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly usage: TurnUsage;
}

type Unit = (typeof units)[number];

const hourMs = 3_600_000;
const nsPerMs = 1_000_000n;
const intervalsMax = 62;
const intervalBytes = 600;
/** A unit serves up to `spanMsMax`, which allows for a change of summer time. No interval is longer than `lengthMsMax`. */
const units = [
  { name: "hour", spanMsMax: 3 * dayMs + 2 * hourMs, lengthMsMax: hourMs },
  { name: "day", spanMsMax: intervalsMax * dayMs + 2 * hourMs, lengthMsMax: 2 * dayMs },
  { name: "week", spanMsMax: intervalsMax * 7 * dayMs, lengthMsMax: 8 * dayMs },
  { name: "month", spanMsMax: intervalsMax * 30 * dayMs, lengthMsMax: 32 * dayMs },
  { name: "year", spanMsMax: Infinity, lengthMsMax: 367 * dayMs },
] as const;
const [hours, days, weeks, , years] = units;

export class Timeline {
  /** True if it was given a part whose intervals are too long for it. */
  isCut = false;
  readonly #zone: TimeZone;
  readonly #newUsage: () => TurnUsage;
  readonly #periodSinceMs: number;
  readonly #periodUntilMs: number;
  readonly #candidates: readonly Unit[];
  /** The times that it covers: the past part of a period that has a beginning, and the intervals so far. */
  #sinceMs = Infinity;
  #untilMs = -Infinity;
  #unit: Unit;
  #nameOf: (timeMs: number) => string | undefined;
  #intervals = new Map<string, Interval>();
  #last: Interval | undefined;
  /** Of the times that have an interval. */
  #firstMs = Infinity;
  #lastMs = -Infinity;

  constructor(period: Period, nowMs: number, zone: TimeZone, newUsage: () => TurnUsage, mayUseHours = true) {
    this.#zone = zone;
    this.#newUsage = newUsage;
    this.#candidates = mayUseHours ? units : units.slice(1);
    this.#unit = mayUseHours ? hours : days;
    this.#nameOf = this.#namerOf(this.#unit);
    this.#periodSinceMs = period.sinceNs === undefined ? -Infinity : Number(period.sinceNs / nsPerMs);
    this.#periodUntilMs = period.untilNs === undefined ? Infinity : Number(period.untilNs / nsPerMs);
    if (period.sinceNs !== undefined && this.#periodSinceMs < nowMs) this.#cover(this.#periodSinceMs, nowMs);
  }

  get bytes(): number {
    return this.#intervals.size * intervalBytes;
  }

  /** Once false, it stays so. */
  get mayUseHours(): boolean {
    return this.#unit === hours;
  }

  get hasExactDurations(): boolean {
    return this.#intervals.values().every(({ usage }) => usage.answerTimes.isExact);
  }

  /** Returns undefined for a time that is unknown, before 1970 or no date. */
  at(timeMs: number): TurnUsage | undefined {
    const usage = this.#usageAt(timeMs);
    if (usage === undefined) return undefined;
    if (timeMs < this.#firstMs) this.#firstMs = timeMs;
    if (timeMs > this.#lastMs) this.#lastMs = timeMs;
    return usage;
  }

  seal(): void {
    for (const { usage } of this.#intervals.values()) usage.answerTimes.seal();
  }

  merge(other: Timeline): void {
    if (other.#intervals.size === 0) return;
    for (const timeMs of [other.#firstMs, other.#lastMs]) this.at(timeMs);
    this.isCut ||= units.indexOf(other.#unit) > units.indexOf(this.#unit);
    for (const { sinceMs, usage } of other.#intervals.values())
      this.at(Math.max(sinceMs, other.#firstMs))?.merge(usage);
  }

  #usageAt(timeMs: number): TurnUsage | undefined {
    const last = this.#last;
    if (last !== undefined && timeMs >= last.sinceMs && timeMs < last.untilMs) return last.usage;
    const name = timeMs > 0 ? this.#nameOf(timeMs) : undefined;
    if (name === undefined) return undefined;
    this.#last = this.#intervals.get(name);
    if (this.#last !== undefined) return this.#last.usage;
    const { sinceMs, untilMs } = this.#intervalOf(name, timeMs);
    this.#cover(sinceMs, untilMs);
    return this.#usageAt(timeMs);
  }

  async toFields(slot: ScanSlot): Promise<Pick<UsageReport, "timeline" | "timelineUnit">> {
    this.#regroup(this.#fittingUnit());
    // One wrong clock would give thousands of empty years.
    if (this.#unit !== years) this.#fillGaps();
    const timeline: UsageInterval[] = [];
    for (const interval of [...this.#intervals.values()].sort((a, b) => a.sinceMs - b.sinceMs)) {
      if (slot.mustPause) await slot.pause();
      timeline.push(this.#messageOf(interval));
    }
    return { timeline, timelineUnit: this.#unit.name };
  }

  #cover(sinceMs: number, untilMs: number): void {
    this.#sinceMs = Math.max(Math.min(this.#sinceMs, sinceMs), this.#periodSinceMs, 0);
    this.#untilMs = Math.min(Math.max(this.#untilMs, untilMs), this.#periodUntilMs);
    const unit = this.#fittingUnit();
    // Weeks do not add up to months, so they are formed at the end.
    this.#regroup(unit === weeks ? days : unit);
  }

  #fittingUnit(): Unit {
    return this.#candidates.find(({ spanMsMax }) => this.#untilMs - this.#sinceMs <= spanMsMax) ?? years;
  }

  #regroup(unit: Unit): void {
    if (unit === this.#unit) return;
    const finer = this.#intervals;
    this.#unit = unit;
    this.#nameOf = this.#namerOf(unit);
    this.#intervals = new Map();
    this.#last = undefined;
    for (const { sinceMs, usage } of finer.values())
      this.#intervalOf(this.#nameOf(sinceMs) ?? "", sinceMs).usage.absorb(usage);
    // The span must not depend on the order in which the times have come.
    for (const { sinceMs, untilMs } of unit === weeks ? [] : this.#intervals.values())
      this.#cover(sinceMs, untilMs);
  }

  #fillGaps(): void {
    for (let atMs = this.#sinceMs; atMs < this.#untilMs;) {
      const name = this.#nameOf(atMs);
      if (name === undefined) return;
      // Some zones have set their clocks back across midnight, so that a day came twice.
      atMs = Math.max(this.#intervalOf(name, atMs).untilMs, atMs + 1000);
    }
  }

  /** Searches for the bounds of a new interval, since no rule holds for all zones: some move their clocks by half an hour. */
  #intervalOf(name: string, timeMs: number): Interval {
    return this.#intervals.getOrInsertComputed(name, () => {
      const { lengthMsMax } = this.#unit;
      const second = Math.floor(timeMs / 1000);
      const firstOther = (direction: 1 | -1): number => {
        const isOther = (seconds: number): boolean =>
          this.#nameOf(1000 * (second + direction * seconds)) !== name;
        return second + direction * firstIndexWhere(lengthMsMax / 1000, isOther);
      };
      const [sinceMs, untilMs] = [1000 * (firstOther(-1) + 1), 1000 * firstOther(1)];
      return { name, sinceMs, untilMs, usage: this.#newUsage() };
    });
  }

  #namerOf({ name }: Unit): (timeMs: number) => string | undefined {
    if (name !== "year") return this.#zone.labeller(name);
    const monthOf = this.#zone.labeller("month");
    return (timeMs) => monthOf(timeMs)?.slice(0, 4);
  }

  #messageOf({ name, sinceMs, untilMs, usage }: Interval): UsageInterval {
    return create(UsageIntervalSchema, {
      name,
      sinceNs: unsigned(BigInt(Math.max(sinceMs, this.#periodSinceMs)) * nsPerMs),
      untilNs: unsigned(BigInt(Math.min(untilMs, this.#periodUntilMs)) * nsPerMs),
      ...usage.fields(),
      ...usage.consumption.fields(),
    });
  }
}
