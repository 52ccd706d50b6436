/**
 * Compares the values of one label. Values beyond the limit are left out, so that the figures of the others are whole.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { compareCodePoints } from "../../core/entry.ts";
import { quote } from "../../core/errors.ts";
import { labelOf, type Labels } from "../../core/labels.ts";
import { limits } from "../../core/limits.ts";
import {
  type LabelComparison,
  LabelComparisonSchema,
  type LabelValueUsage,
  LabelValueUsageSchema,
} from "../../gen/converge/ledger/v1/usage_pb.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { timeNsOf } from "../../readers/rows/step-values.ts";
import { unsigned } from "../../readers/summary.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import { type FailureCount, failureGroupKeyOf } from "./failure-groups.ts";
import { heaviestFirst } from "./heaviest.ts";
import { NewFailures } from "./new-failures.ts";
import type { Turn } from "./turn-follower.ts";
import type { TurnUsage } from "./turn-usage.ts";
import { noValues, unionOf, ValueUsage } from "./value-usage.ts";

const defaultLabel = "release";
const valueBytes = 1000;
const namesInNoticeMax = 20;
const severalValuesNotice =
  "a turn with several values counts under each, so the rows add up to more than the totals";
const hiddenPastNotice =
  '"first seen" is within the period, and a failure is new if no earlier value had it in this period or the one before; choose all time to look further back';

/** The comparison as the period before uses it. */
export type LaterComparison = Pick<
  Comparison,
  "addEarlierTurn" | "addEarlierFailure" | "addEarlierFailureKey"
>;

/** Without a name, releases are compared. */
export function comparedNameOf(compareBy: string): string {
  return compareBy || defaultLabel;
}

export class Comparison {
  readonly #name: string;
  readonly #isAsked: boolean;
  readonly #prefix: string;
  readonly #newUsage: () => TurnUsage;
  /** By the whole label, which needs no slice. */
  readonly #values = new Map<string, ValueUsage>();
  readonly #unlabelled: ValueUsage;
  /** Stands for all values beyond the limit. It is not listed, but its errors are not new with later values. */
  readonly #omitted: ValueUsage;
  readonly #failures = new NewFailures();
  #lastLabels: Labels | undefined;
  #lastValues: readonly ValueUsage[];
  #valuesInPeriod = 0;
  #hasSeveralValues = false;

  constructor(name: string, newUsage: () => TurnUsage) {
    this.#name = comparedNameOf(name);
    this.#isAsked = name !== "";
    this.#prefix = labelOf(this.#name, "");
    this.#newUsage = newUsage;
    this.#unlabelled = new ValueUsage("", newUsage());
    this.#omitted = new ValueUsage("", newUsage());
    this.#lastValues = this.#unlabelled.alone;
  }

  get bytes(): number {
    return this.#values.size * valueBytes + this.#failures.bytes;
  }

  get hasExactDurations(): boolean {
    return !this.#isShown || this.#listed().every(({ usage }) => usage.answerTimes.isExact);
  }

  get isCut(): boolean {
    return this.#values.size === limits.usageNamesMax || this.#failures.isCut;
  }

  get #isShown(): boolean {
    return this.#isAsked || this.#valuesInPeriod > 1;
  }

  /** Returns the values of a step of the period, under which the caller counts it. */
  see({ timeMs }: StepRow, labels: Labels | undefined): readonly ValueUsage[] {
    const values = this.valuesOf(labels);
    for (let at = 0; at < values.length; at += 1) {
      const value = values[at] as ValueUsage;
      if (timeMs > value.lastMs) value.lastMs = timeMs;
      if (timeMs >= value.firstMs) continue;
      if (!value.isInPeriod && value.value !== "") this.#valuesInPeriod += 1;
      value.firstMs = timeMs;
    }
    this.#hasSeveralValues ||= values.length > 1;
    return values;
  }

  valuesOf(labels: Labels | undefined): readonly ValueUsage[] {
    if (labels === this.#lastLabels) return this.#lastValues;
    let values = noValues;
    const prefix = this.#prefix;
    // The test of one character is much quicker, and mostly decides.
    for (const label of labels ?? [])
      if (label.charCodeAt(0) === prefix.charCodeAt(0) && label.startsWith(prefix))
        values = unionOf(values, this.#valueOf(label).alone);
    this.#lastLabels = labels;
    this.#lastValues = values === noValues ? this.#unlabelled.alone : values;
    return this.#lastValues;
  }

  addFailure(key: string, step: StepRow, values: readonly ValueUsage[]): void {
    this.#failures.add(key, step, values);
  }

  /** Takes a turn of the period before, which is counted second. */
  addEarlierTurn({ labels, beganMs }: Pick<Turn, "labels" | "beganMs">): void {
    if (!this.#isShown) return;
    for (const value of this.valuesOf(labels)) value.earlierFirstMs = Math.min(value.earlierFirstMs, beganMs);
  }

  addEarlierFailure(step: StepRow, labels: Labels | undefined): void {
    if (this.#isShown) this.addEarlierFailureKey(failureGroupKeyOf(step), labels);
  }

  addEarlierFailureKey(key: string, labels: Labels | undefined): void {
    if (this.#isShown) this.#failures.addEarlier(key, this.valuesOf(labels));
  }

  seal(): void {
    for (const { usage } of [...this.#values.values(), this.#unlabelled]) usage.answerTimes.seal();
  }

  /** Takes another part of the same period. */
  merge(other: Comparison): void {
    const own = new Map([
      [other.#unlabelled, this.#unlabelled],
      [other.#omitted, this.#omitted],
    ]);
    for (const [label, value] of other.#values) own.set(value, this.#valueOf(label));
    for (const [value, sum] of own) {
      if (!sum.isInPeriod && value.isInPeriod && sum.value !== "") this.#valuesInPeriod += 1;
      sum.merge(value);
    }
    this.#failures.merge(other.#failures, (value) => own.get(value) ?? this.#omitted);
    this.#hasSeveralValues ||= other.#hasSeveralValues;
  }

  async toMessage(
    slot: ScanSlot,
    known: { readonly labelNames: readonly string[]; readonly hasBeginning: boolean },
  ): Promise<LabelComparison | undefined> {
    if (!this.#isShown) return undefined;
    const failures = this.#failures.byValue();
    const earliestMs = [...this.#values.values(), this.#unlabelled, this.#omitted]
      .filter(({ usage, isInPeriodBefore }) => usage.turns > 0 || isInPeriodBefore)
      .reduce((least, { sinceMs }) => Math.min(least, sinceMs), Infinity);
    const values: LabelValueUsage[] = [];
    for (const value of this.#listed()) {
      if (slot.mustPause) await slot.pause();
      const hasEarlier = value !== this.#unlabelled && value.sinceMs > earliestMs;
      values.push(messageOf(value, hasEarlier ? (failures.get(value) ?? []) : undefined));
    }
    const notices =
      this.#valuesInPeriod === 0
        ? [this.#unknownNameNotice(known.labelNames)]
        : this.#notices(known.hasBeginning);
    return create(LabelComparisonSchema, { label: this.#name, values, notices });
  }

  #valueOf(label: string): ValueUsage {
    const known = this.#values.get(label);
    if (known !== undefined) return known;
    if (this.#values.size === limits.usageNamesMax) return this.#omitted;
    return this.#values.getOrInsert(
      label,
      new ValueUsage(label.slice(this.#prefix.length), this.#newUsage()),
    );
  }

  #listed(): ValueUsage[] {
    const newestFirst = [...this.#values.values()].sort(
      (a, b) => b.sinceMs - a.sinceMs || compareCodePoints(a.value, b.value),
    );
    return [...newestFirst, this.#unlabelled].filter(({ isInPeriod }) => isInPeriod);
  }

  #notices(hasBeginning: boolean): string[] {
    const omitted = `${quote(this.#name)} has more than ${limits.usageNamesMax} values, and ${this.#omitted.usage.turns} turns with the others, which may be newer, are not listed: choose a shorter period, or select one value with the filter label`;
    return [
      ...(this.#omitted.isInPeriod ? [omitted] : []),
      ...this.#failures.notices,
      ...(this.#hasSeveralValues ? [severalValuesNotice] : []),
      ...(hasBeginning ? [hiddenPastNotice] : []),
    ];
  }

  #unknownNameNotice(names: readonly string[]): string {
    const listed = names.slice(0, namesInNoticeMax).map(quote).join(", ");
    const rest = names.length > namesInNoticeMax ? ` and ${names.length - namesInNoticeMax} more` : "";
    const others = names.length === 0 ? ", or any other" : `; their labels are ${listed}${rest}`;
    return `none of the selected turns has the label ${quote(this.#name)}${others}`;
  }
}

function messageOf(value: ValueUsage, newFailures: readonly FailureCount[] | undefined): LabelValueUsage {
  const { usage, conversations, failedConversations } = value;
  return create(LabelValueUsageSchema, {
    value: value.value,
    firstSeenNs: unsigned(timeNsOf({ timeMs: value.firstMs, restNs: 0 })),
    lastSeenNs: unsigned(timeNsOf({ timeMs: value.lastMs, restNs: 0 })),
    seenBefore: value.isInPeriodBefore,
    conversations,
    failedConversations,
    ...usage.fields(),
    ...usage.consumption.fields(),
    newFailureCount: newFailures?.length,
    newFailures: (newFailures ?? [])
      .toSorted(heaviestFirst)
      .slice(0, limits.usageNewFailuresMax)
      .map((count) => count.toMessage()),
  });
}
