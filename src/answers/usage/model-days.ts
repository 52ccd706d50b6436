import { create } from "@bufbuild/protobuf";
import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { type DayUsage, DayUsageSchema } from "../../gen/converge/ledger/v1/usage_pb.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import type { TimeZone } from "../scan/time-buckets.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { Consumption } from "./consumption.ts";

type ByModel = Map<string, Consumption>;

const cellBytes = 300;
const runTotalsNotice =
  "some runs report only their total cost, which stands under the model and day of their last answer";

/** The consumption by day and model. Beyond the limit the oldest days give way, so that the others are whole. */
export class ModelDays {
  readonly #pricer: Pricer;
  readonly #dayOf: (timeMs: number) => string | undefined;
  readonly #days = new Map<string, ByModel>();
  /** Of the days that gave way, and of calls whose time is no date. */
  readonly #unlisted: ByModel = new Map();
  #lastUnlistedDay = "";
  #cells = 0;
  #hasRunTotals = false;

  constructor(pricer: Pricer, zone: TimeZone) {
    this.#pricer = pricer;
    this.#dayOf = zone.labeller("day");
  }

  get bytes(): number {
    return this.#cells * cellBytes;
  }

  get isCut(): boolean {
    return this.#lastUnlistedDay !== "";
  }

  get notices(): string[] {
    const notices = this.#hasRunTotals ? [runTotalsNotice] : [];
    if (this.#lastUnlistedDay === "") return notices;
    return [
      ...notices,
      `the days up to ${this.#lastUnlistedDay} are in the sums, but too many to list: choose a shorter period`,
    ];
  }

  add(model: string, step: StepRow, call: Consumption): void {
    this.#hasRunTotals ||= step.isCostInTotal === true;
    const day = this.#dayOf(step.timeMs) ?? "";
    (this.#days.get(day)?.get(model) ?? this.#cellFor(day, model)).merge(call);
  }

  /** If `other` is cut, only `isCut` is right afterwards. */
  merge(other: ModelDays): void {
    this.#hasRunTotals ||= other.#hasRunTotals;
    this.#lastUnlistedDay ||= other.#lastUnlistedDay;
    this.#merge(this.#unlisted, other.#unlisted);
    for (const [day, models] of other.#days)
      for (const [model, consumption] of models)
        (this.#days.get(day)?.get(model) ?? this.#cellFor(day, model)).merge(consumption);
  }

  totalsByModel(): ByModel {
    const totals: ByModel = new Map();
    for (const models of [this.#unlisted, ...this.#days.values()]) this.#merge(totals, models);
    return totals;
  }

  async toMessages(slot: ScanSlot): Promise<DayUsage[]> {
    const messages: DayUsage[] = [];
    for (const [day, models] of sorted(this.#days)) {
      if (slot.mustPause) await slot.pause();
      for (const [model, consumption] of sorted(models))
        messages.push(create(DayUsageSchema, { day, model, ...consumption.fields() }));
    }
    return messages;
  }

  #cellFor(day: string, model: string): Consumption {
    if (day > this.#lastUnlistedDay && this.#cells === limits.usageDayRowsMax) this.#dropOldestDays();
    if (day <= this.#lastUnlistedDay) return this.#cellIn(this.#unlisted, model);
    this.#cells += 1;
    return this.#cellIn(this.#days.getOrInsert(day, new Map()), model);
  }

  /** Frees a quarter of the cells, so that the days are seldom sorted. */
  #dropOldestDays(): void {
    for (const [day, models] of sorted(this.#days)) {
      if (this.#cells <= 0.75 * limits.usageDayRowsMax) return;
      this.#merge(this.#unlisted, models);
      this.#days.delete(day);
      this.#cells -= models.size;
      this.#lastUnlistedDay = day;
    }
  }

  #merge(target: ByModel, source: ByModel): void {
    for (const [model, consumption] of source) this.#cellIn(target, model).merge(consumption);
  }

  #cellIn(models: ByModel, model: string): Consumption {
    return models.getOrInsertComputed(model, () => new Consumption(this.#pricer));
  }
}

function sorted<Value>(map: ReadonlyMap<string, Value>): [string, Value][] {
  return [...map].sort(([a], [b]) => compareCodePoints(a, b));
}
