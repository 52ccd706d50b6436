/**
 * Adds entries and steps to the groups of a count.
 *
 * @module
 */

import { decimalIn, type GroupValues, Tally, totalRow, type Totals, totalsOf } from "../../core/tally.ts";
import { type Pricer, withoutEstimates } from "../../readers/prices/pricer.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import {
  type Chat,
  labelReader,
  stepReader,
  type StepReader,
  stepValuesOf,
  timeNsOf,
} from "../../readers/rows/step-values.ts";
import type { CountRequest } from "./count-request.ts";
import { Distribution, type DistributionMemory, roundingError } from "./distribution.ts";
import { type Counted, groupingBy, type GroupsOf, stepGroupingBy, type StepGroupOf } from "./grouping.ts";
import { SumCaveats } from "./sum-caveats.ts";

export interface CounterOptions {
  /** For `step.spend`. */
  readonly pricer?: Pricer;
  /** The memory for numbers that are kept without rounding. */
  readonly exactBytesMax?: number;
  /** Other groups count only in the total. */
  readonly takesGroup?: ((values: GroupValues) => boolean) | undefined;
}

/** A field whose percentiles are asked for. */
interface Measure {
  readonly field: string;
  readonly read: StepReader;
  /** By the rows of the tally. */
  readonly distributions: Map<number, Distribution>;
  skipped: number;
}

const spanTokens = /^span\.\w+_tokens$/;

export class Counter {
  readonly tally: Tally;
  /** The names that are grouped by, summed or measured. */
  readonly fields: readonly string[];
  readonly usesSpanTokens: boolean;
  readonly pricer: Pricer;
  readonly #caveats: SumCaveats;
  readonly #request: CountRequest;
  readonly #takesGroup: CounterOptions["takesGroup"];
  readonly #groupsOf: GroupsOf;
  readonly #stepGroupOf: StepGroupOf;
  /** For each label among the fields. */
  readonly #labelReaders: readonly ((step: StepRow) => readonly string[])[];
  readonly #summed: readonly StepReader[];
  readonly #measures: readonly Measure[];
  readonly #memory: DistributionMemory;

  /** Throws INVALID_ARGUMENT. */
  constructor(
    request: CountRequest,
    { exactBytesMax = 0, takesGroup, pricer = withoutEstimates }: CounterOptions = {},
  ) {
    const { groupBy, timeZone, sums, medians = [], p95s = [] } = request;
    const measured = [...new Set([...medians, ...p95s])];
    this.tally = new Tally(sums.length);
    this.fields = [...groupBy, ...sums, ...measured];
    this.usesSpanTokens = [...sums, ...measured].some((field) => spanTokens.test(field));
    this.pricer = pricer;
    this.#caveats = new SumCaveats(sums, measured, pricer);
    this.#request = request;
    this.#takesGroup = takesGroup;
    this.#groupsOf = groupingBy(groupBy, timeZone);
    this.#stepGroupOf = stepGroupingBy(groupBy, timeZone, pricer);
    this.#labelReaders = this.fields.flatMap((field) => labelReader(field) ?? []);
    this.#summed = sums.map((field) => stepReader(field, pricer));
    this.#measures = measured.map((field) => ({
      field,
      read: stepReader(field, pricer),
      distributions: new Map(),
      skipped: 0,
    }));
    this.#memory = { bytes: 0, freeRunBytes: exactBytesMax };
  }

  /** An estimate of its memory. */
  get bytes(): number {
    return this.tally.bytes + this.#memory.bytes;
  }

  get notices(): string[] {
    return this.#measures
      .filter(({ skipped }) => skipped > 0)
      .map(
        ({ field, skipped }) =>
          `the percentiles of ${field} leave out ${skipped} of its values: not a number`,
      )
      .concat(this.#caveats.notices);
  }

  /** Returns the number of its groups. `repeatsUsage` is true for a span whose tokens another span reports too. */
  add(counted: Counted, repeatsUsage = false): number {
    const { groupBy, sums } = this.#request;
    const valuesOf = (field: string): readonly string[] =>
      repeatsUsage && spanTokens.test(field) ? [] : counted.valuesOf(field);
    const groups = groupBy.length === 0 ? [] : this.#groupsOf(counted);
    if (counted.step !== undefined) this.#caveats.check(counted.step);
    const rows = [totalRow];
    for (const group of groups) if (this.#takesGroup?.(group) !== false) rows.push(this.tally.rowOf(group));
    const totals = totalsOf(sums.map(valuesOf));
    for (const row of rows) this.tally.add(row, totals);
    for (const measure of this.#measures)
      for (const text of valuesOf(measure.field)) for (const row of rows) this.#measure(measure, row, text);
    return groups.length;
  }

  /** Like `add`, for a count that uses no field of entries. */
  addStep(step: StepRow, chat: Chat): void {
    const { tally } = this;
    for (const read of this.#labelReaders) if (read(step).length > 1) return this.#addToSeveral(step, chat);
    const group = this.#stepGroupOf(step, chat);
    const groupRow = group.length > 0 && this.#takesGroup?.(group) !== false ? tally.rowOf(group) : undefined;
    this.#caveats.check(step);
    tally.addOne(totalRow);
    if (groupRow !== undefined) tally.addOne(groupRow);
    for (let field = 0; field < this.#summed.length; field += 1) {
      const value = this.#summed[field]?.(step, chat);
      if (value === undefined) continue;
      tally.addValue(totalRow, field, value);
      if (groupRow !== undefined) tally.addValue(groupRow, field, value);
    }
    for (const measure of this.#measures) {
      const value = measure.read(step, chat);
      if (value === undefined) continue;
      this.#measure(measure, totalRow, value);
      if (groupRow !== undefined) this.#measure(measure, groupRow, value);
    }
  }

  /** Returns the totals of a row of the tally, with its percentiles. */
  totalsAt(row: number): Totals {
    const totals = this.tally.totalsAt(row);
    if (this.#measures.length === 0) return totals;
    const { medians = [], p95s = [] } = this.#request;
    const percentile = (name: string, percent: number): number | null =>
      this.#measures
        .find(({ field }) => field === name)
        ?.distributions.get(row)
        ?.percentile(percent) ?? null;
    const isRounded = this.#measures.some(({ distributions }) => distributions.get(row)?.isExact === false);
    const percentiles = {
      medians: medians.map((field) => percentile(field, 50)),
      p95s: p95s.map((field) => percentile(field, 95)),
      error: isRounded ? roundingError : 0,
    };
    return { ...totals, percentiles };
  }

  /** A step with several values of a label is in the group of each. */
  #addToSeveral(step: StepRow, chat: Chat): void {
    const { contextId, sequence } = step;
    const valuesOf = (field: string): readonly string[] => stepValuesOf(field, step, chat, this.pricer);
    this.add({ step, contextId, sequence, timeNs: () => timeNsOf(step), valuesOf });
  }

  #measure(measure: Measure, row: number, value: string | number): void {
    const number = typeof value === "number" || decimalIn(value) !== undefined ? Number(value) : NaN;
    if (Number.isFinite(number))
      measure.distributions.getOrInsertComputed(row, () => new Distribution(this.#memory)).add(number);
    else if (row === totalRow) measure.skipped += 1;
  }
}
