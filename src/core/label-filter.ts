/**
 * Checks the filter `label`, and turns it into filters on the fields of steps.
 *
 * @module
 */

import { quote } from "./errors.ts";
import { splitLabel } from "./labels.ts";
import { limits } from "./limits.ts";
import { refused } from "./reasons.ts";

/** Begins the name of a label's field, such as `step.label.release`. */
export const labelFieldPrefix = "step.label.";

export const labelFiltersMax = 8;
const lengthMax = 1000;

/** Throws INVALID_ARGUMENT. */
export function checkLabelFilter(labels: readonly string[]): void {
  const field = "label";
  if (labels.length > labelFiltersMax)
    throw refused(
      "PARAMETER_INVALID",
      `the filter has ${labels.length} labels, more than ${labelFiltersMax}`,
      {
        field,
        value: labels.length,
        limit: labelFiltersMax,
        remedy: `give at most ${labelFiltersMax}`,
      },
    );
  for (const label of labels) {
    const value = label.slice(0, 64);
    if (label.length > lengthMax)
      throw refused(
        "PARAMETER_INVALID",
        `the label ${quote(value)} has ${label.length} characters, more than ${lengthMax}`,
        {
          field,
          value,
          limit: lengthMax,
          remedy: "give a label as the conversation shows it",
        },
      );
    if (label.indexOf("=") < 1)
      throw refused("PARAMETER_INVALID", `the label ${quote(value)} is not NAME=VALUE`, {
        field,
        value,
        remedy: "write it like release=1.5, or release= for turns without a release",
      });
  }
}

/** Takes `compare_by` of a usage report. Throws INVALID_ARGUMENT. */
export function checkComparedName(name: string): void {
  const value = name.slice(0, limits.labelNameLengthMax);
  const refusal = (fault: string, remedy: string): Error =>
    refused("PARAMETER_INVALID", `compare_by ${quote(value)} ${fault}`, {
      field: "compare_by",
      value,
      remedy,
    });
  if (name.includes("="))
    throw refusal(
      "has a value",
      "give only the label's name, such as release; the filter label takes NAME=VALUE",
    );
  if (name !== value)
    throw refusal(
      `is longer than ${limits.labelNameLengthMax} characters`,
      "give a label's name, such as release",
    );
}

/** Each label gives a filter of its own, so that all must hold. Throws INVALID_ARGUMENT. */
export function labelFieldFilters(labels: readonly string[]): { field: string; values: string[] }[] {
  checkLabelFilter(labels);
  return labels
    .map(splitLabel)
    .map(({ name, value }) => ({ field: labelFieldPrefix + name, values: [value] }));
}

/** Returns undefined for any other field. */
export function labelNameOfField(field: string): string | undefined {
  return field.startsWith(labelFieldPrefix) ? field.slice(labelFieldPrefix.length) || undefined : undefined;
}
