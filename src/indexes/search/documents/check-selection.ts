import { type LedgerError, quote } from "../../../core/errors.ts";
import { labelFieldPrefix, labelNameOfField } from "../../../core/label-filter.ts";
import { limits } from "../../../core/limits.ts";
import { refused } from "../../../core/reasons.ts";
import { readCause } from "../../../core/json-lines/line-causes.ts";
import type { Selection } from "../selection.ts";
import { stepFieldNames } from "../../../readers/rows/step-field-names.ts";
import { parseQueryText } from "../text/query-text.ts";
import { documentLimits } from "../../../core/document-limits.ts";
import { emptyFilterRefusal } from "../../../core/parsed-sentences.ts";
import { canonicalNumber } from "./numbers.ts";
import { spanFieldNames } from "../../../readers/formats/otel/span-fields.ts";
import { isStepField, stepValues } from "./step-fields.ts";

export const filterLimits = {
  filtersMax: 16,
  valuesMax: limits.filterValuesMax,
  valueLengthMax: 4096,
} as const;

/** Throws LedgerError if a selection is past a limit, or names a field that no entry can have. */
export function checkSelection({ text, filters, timeField }: Selection): void {
  parseQueryText(text);
  const { filtersMax, valuesMax, valueLengthMax } = filterLimits;
  if (filters.length > filtersMax)
    throw tooMany("filters", "the selection", filters.length, filtersMax, "filters");
  for (const { field, operator = "=", values } of filters) {
    checkNoOperator(field);
    checkFieldName(field, "filters");
    const subject = `the filter on ${quote(field)}`;
    if (values.length === 0)
      throw wrongFilter(emptyFilterRefusal(field), "give a value, or leave the filter out");
    const countMax = /[<>]/.test(operator) ? 1 : valuesMax;
    if (values.length > countMax) throw tooMany("filters", subject, values.length, countMax, "values");
    for (const { length } of values)
      if (length > valueLengthMax)
        throw tooMany("filters", `a value of ${subject}`, length, valueLengthMax, "characters");
    // A misspelled cause would match nothing, as if no entry were built on it.
    if (field === "cause") for (const value of values) readCause(value, "filters");
    if (isStepField(field)) for (const value of values) checkStepValue(field, value);
  }
  if (timeField !== "") checkFieldName(timeField, "time_field");
}

/** Throws LedgerError unless entries can have the field. `parameter` is the part of the request that names it. */
export function checkFieldName(name: string, parameter: string): void {
  const { fieldNameLengthMax } = documentLimits;
  if (name.length > fieldNameLengthMax)
    throw tooMany(parameter, `the field name ${quote(name)}`, name.length, fieldNameLengthMax, "characters");
  if (/^(?:key$|by$|cause$|(?:meta|json)\..)/s.test(name) || spanFieldNames.includes(name)) return;
  if (stepFieldNames.some((known) => known === name) || labelNameOfField(name) !== undefined) return;
  throw refused("PARAMETER_INVALID", `there is no field ${quote(name)}`, {
    field: parameter,
    value: name,
    remedy: fieldAdvice(name),
  });
}

function fieldAdvice(name: string): string {
  if (isStepField(name)) return `use one of ${stepFieldNames.join(", ")}, ${labelFieldPrefix}NAME`;
  if (name.startsWith("span."))
    return `use one of ${spanFieldNames.join(", ")}, or json.attributes.NAME for an attribute`;
  const fields = "key, by, cause, meta.NAME, json.PATH, span.NAME or step.NAME";
  return /^(?!(?:json|meta)\b)\w[\w.-]*$/.test(name)
    ? `use json.${name} for a value in the payload, or one of ${fields}`
    : `use ${fields}`;
}

function checkStepValue(field: string, value: string): void {
  if (labelNameOfField(field) !== undefined) return;
  const never = (remedy: string): LedgerError => wrongFilter(`${field} is never ${quote(value)}`, remedy);
  const known = stepValues.get(field);
  if (known?.includes(value) === false) throw never(`use one of ${known.join(", ")}`);
  if (/(?:_tokens|_ms|\.cost|\.spend)$/.test(field) && canonicalNumber(value) === undefined)
    throw never("give a plain number, such as 1000");
  if (field === "step.time" && !/^\d{4}-\d\d(?:-\d\d(?:T.*)?)?$/.test(value))
    throw never("give a time in UTC such as 2026-12-24T18:30, or use since and until");
}

/** In a URL, `json.status!=ok` arrives as a filter on the field `json.status!`, which would match nothing. */
function checkNoOperator(name: string): void {
  const sign = /[!<>](?= *$)/.exec(name)?.[0];
  if (sign === undefined) return;
  throw refused("PARAMETER_INVALID", `a filter cannot compare with ${sign}= in the name of its field`, {
    field: "filters",
    value: name,
    remedy: `over HTTP send where=FIELD${sign}=VALUE; in a client give where: { FIELD: { "${sign}=": VALUE } }`,
  });
}

export function wrongFilter(message: string, remedy: string): LedgerError {
  return refused("PARAMETER_INVALID", message, { field: "filters", remedy });
}

function tooMany(field: string, subject: string, value: number, limit: number, unit: string): LedgerError {
  return refused("PARAMETER_INVALID", `${subject} has ${value} ${unit}, more than ${limit}`, {
    field,
    value,
    limit,
    remedy: `use at most ${limit}`,
  });
}
