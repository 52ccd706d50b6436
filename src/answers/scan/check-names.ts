import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { checkFieldName } from "../../indexes/search/documents/check-selection.ts";

/** Throws INVALID_ARGUMENT if there are too many names, or one is there twice. */
export function checkNames(field: string, names: readonly string[], limit: number): void {
  if (names.length > limit)
    throw refused("PARAMETER_INVALID", `${field} has ${names.length} names, more than ${limit}`, {
      field,
      value: names.length,
      limit,
      remedy: `give at most ${limit}`,
    });
  const twice = names.find((name, index) => names.indexOf(name) < index);
  if (twice !== undefined)
    throw refused("PARAMETER_INVALID", `${field} has ${quote(twice)} twice`, {
      field,
      value: twice.slice(0, 64),
      remedy: "give it once",
    });
}

/** Throws INVALID_ARGUMENT unless `name` is a field of entries. `others` lists what else the parameter takes. */
export function checkIsField(name: string, parameter: string, refusal: string, others: string): void {
  if (/^(?:key$|by$|cause$|(?:meta|json|span|step)\.)/.test(name)) return checkFieldName(name, parameter);
  throw refused("PARAMETER_INVALID", `${refusal} ${quote(name)}`, {
    field: parameter,
    value: name.slice(0, 64),
    remedy: `use ${others}, key, by, cause, meta.NAME, json.PATH, span.NAME or step.NAME`,
  });
}
