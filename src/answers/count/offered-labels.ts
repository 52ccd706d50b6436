/**
 * The labels of a sample of conversations, which a user may then choose as a filter.
 *
 * @module
 */

import { compareCodePoints } from "../../core/entry.ts";
import { builtInLabelNames, type Labels, splitLabel } from "../../core/labels.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { orderedLabelNames } from "../usage/label-names.ts";

export interface LabelValues {
  readonly name: string;
  readonly values: string[];
  readonly hasMore: boolean;
}

const namesMax = 20;
const valuesMax = 20;
/** Further names, and further values of a name, are not counted. */
const countedMax = 200;

export class OfferedLabels {
  /** By name and value: the number of conversations. */
  readonly #counts = new Map<string, Map<string, number>>();

  /** Takes the steps of one conversation. */
  add(steps: readonly StepRow[]): void {
    const own = new Set<string>();
    let previous: Labels | undefined;
    for (const { labels } of steps) {
      if (labels !== previous) for (const label of labels ?? []) own.add(label);
      previous = labels;
    }
    for (const { name, value } of own.values().map(splitLabel)) {
      if (!builtInLabelNames.includes(name) && !hasRoomFor(this.#counts, name)) continue;
      const values = this.#counts.getOrInsertComputed(name, () => new Map());
      if (hasRoomFor(values, value)) values.set(value, (values.get(value) ?? 0) + 1);
    }
  }

  /** The most frequent value is the first. */
  toList(): LabelValues[] {
    const names = orderedLabelNames([...this.#counts.keys()]);
    return names.slice(0, namesMax).map((name) => {
      const ranked = [...(this.#counts.get(name) ?? [])].sort(
        ([a, ofA], [b, ofB]) => ofB - ofA || compareCodePoints(a, b),
      );
      const values = ranked.slice(0, valuesMax).map(([value]) => value);
      return { name, values, hasMore: ranked.length > valuesMax };
    });
  }
}

function hasRoomFor(counted: ReadonlyMap<string, unknown>, key: string): boolean {
  return counted.size < countedMax || counted.has(key);
}
