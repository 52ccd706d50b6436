/**
 * Collects labels, and keeps them within their limits.
 *
 * @module
 */

import { builtInLabelNames, labelOf, type Labels, splitLabel } from "./labels.ts";
import { limits } from "./limits.ts";

/** The label that tells of labels beyond a limit. Its value is the name of one, or a reason in brackets. */
const leftOutName = "left-out";
export const tooMany = labelOf(leftOutName, "(too many)");
const singleNames: ReadonlySet<string> = new Set(["environment", "release"]);
const unprintable = /[\p{Cc}\p{Surrogate}\u2028\u2029]/u;

export class LabelList {
  readonly #values = new Map<string, Set<string>>();

  /** Of an environment or a release, the first value counts. */
  add(name: string, value: string): void {
    if (value.trim() === "") return;
    if (!isLabelName(name)) this.#put(leftOutName, "(unusable name)");
    else if (isLabelValue(value)) this.#put(name, value);
    else this.#put(leftOutName, name);
  }

  addAll(labels: Labels | undefined): void {
    for (const label of labels ?? []) {
      const { name, value } = splitLabel(label);
      this.#put(name, value);
    }
  }

  /** Returns undefined if there are none. */
  labels(): Labels | undefined {
    if (this.#values.size === 0) return undefined;
    const all: string[] = [];
    for (const [name, values] of this.#values) for (const value of values) all.push(labelOf(name, value));
    if (all.length <= limits.turnLabelsMax) return all.sort();
    return [...this.#ranked().slice(0, limits.turnLabelsMax - 1), tooMany].sort();
  }

  #put(name: string, value: string): void {
    const values = this.#values.get(name);
    if (values === undefined) this.#values.set(name, new Set([value]));
    else if (!singleNames.has(name) && values.size <= limits.turnLabelsMax) values.add(value);
  }

  /** The built-in names come first. A key with a value for each span must not displace the other keys. */
  #ranked(): string[] {
    const labelsOf = (name: string): string[] =>
      Array.from(this.#values.get(name) ?? [], (value) => labelOf(name, value));
    const own = [...this.#values.keys()]
      .filter((name) => name !== leftOutName && !builtInLabelNames.includes(name))
      .sort()
      .flatMap((name) => labelsOf(name).map((label, nth) => ({ label, nth })))
      .sort((one, other) => one.nth - other.nth);
    return [
      ...builtInLabelNames.flatMap(labelsOf),
      ...own.map(({ label }) => label),
      ...labelsOf(leftOutName).filter((label) => label !== tooMany),
    ];
  }
}

/** The first list that has an environment or a release decides it. */
export function joinedLabels(lists: Iterable<Labels | undefined>): Labels | undefined {
  const distinct = new Set(lists);
  distinct.delete(undefined);
  if (distinct.size <= 1) return distinct.values().next().value;
  const list = new LabelList();
  for (const labels of distinct) list.addAll(labels);
  return list.labels();
}

export function isLabelName(name: string): boolean {
  return (
    name !== "" && name.length <= limits.labelNameLengthMax && !name.includes("=") && !unprintable.test(name)
  );
}

export function isLabelValue(value: string): boolean {
  return value.length <= limits.labelValueLengthMax && !unprintable.test(value);
}
