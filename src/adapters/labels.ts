/**
 * The labels of a turn, which adapters record in the metadata of entries: a list of `name=value` as JSON.
 *
 * @module
 */

import { isLabelName, isLabelValue, tooMany } from "../core/label-list.ts";
import { labelOf, type Labels } from "../core/labels.ts";
import { limits } from "../core/limits.ts";
import { encodeUtf8 } from "../core/utf8.ts";

export const labelsMetadataName = "labels";

/** Null, undefined and the empty string give no label, so a variable of the environment may be unset. */
export type LabelValue = string | number | boolean | null | undefined;

/** Such as `{ environment: "staging", release: "1.5", tags: ["beta"] }`. */
export type LabelsOption = Readonly<Record<string, LabelValue | readonly LabelValue[]>>;

/** Leaves room for the other metadata of an entry. */
const jsonBytesMax = 12 * 1024;

/** A run must not fail because of its labels, so those that do not fit into an entry are left out. */
export function labelsMetadata(labels: Labels | undefined): Record<string, string> {
  if (labels === undefined || labels.length === 0) return {};
  const shortestFirst = labels.toSorted((one, other) => one.length - other.length);
  let json = JSON.stringify(labels);
  while (encodeUtf8(json).length > jsonBytesMax) {
    shortestFirst.pop();
    json = JSON.stringify([...shortestFirst, tooMany]);
  }
  return { [labelsMetadataName]: json };
}

/** Checks a value of the option `labels`. Its names replace those of `defaults`. */
export function givenLabels(option: LabelsOption = {}, defaults: LabelsOption = {}): Labels {
  if (typeof option !== "object" || option === null || Array.isArray(option))
    throw new TypeError('labels is no object: give names and values, such as { release: "1.5" }');
  const labels = Object.entries({ ...defaults, ...option }).flatMap(([name, values]) =>
    [values]
      .flat()
      .filter((value) => (value ?? "") !== "")
      .map((value) => checkedLabel(name, value)),
  );
  if (labels.length > limits.turnLabelsMax)
    throw new TypeError(`labels has ${labels.length} values: give at most ${limits.turnLabelsMax}`);
  return labels;
}

function checkedLabel(name: string, value: unknown): string {
  if (!isLabelName(name))
    throw new TypeError(
      `labels has the unusable name ${JSON.stringify(name.slice(0, 200))}: give one line of 1 to ${limits.labelNameLengthMax} characters without "="`,
    );
  const isScalar = typeof value === "string" || typeof value === "number" || typeof value === "boolean";
  if (!isScalar || !isLabelValue(String(value)))
    throw new TypeError(
      `the label ${name} has an unusable value: give a number, a boolean, or one line of at most ${limits.labelValueLengthMax} characters`,
    );
  return labelOf(name, String(value));
}
