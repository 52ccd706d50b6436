/**
 * The causes of entries in lines of JSON, where each is written `context@sequence`.
 *
 * @module
 */

import { causesText, type EntryReference, parseCauses, parseReference, referenceText } from "../causes.ts";
import { checkCauses } from "../check-causes.ts";
import { causesMetadataName, type Metadata } from "../entry.ts";
import { quote } from "../errors.ts";
import { limits } from "../limits.ts";
import { refused } from "../reasons.ts";

/** Returns the causes without their hashes, and the other metadata. A value that no append writes stays in the metadata too. */
export function splitCauses(all: Metadata): { readonly causes: string[]; readonly metadata: Metadata } {
  const stored = all.find(([name]) => name === causesMetadataName);
  if (stored === undefined) return { causes: [], metadata: all };
  const causes = parseCauses(stored[1]);
  const isWhole = causesText(causes) === stored[1];
  return {
    causes: causes.map(referenceText),
    metadata: isWhole ? all.filter((pair) => pair !== stored) : all,
  };
}

/** `field` names the place of the text in a refusal. Throws INVALID_ARGUMENT. */
export function readCause(text: string, field: string): EntryReference {
  const reference = parseReference(text);
  if (reference !== undefined) return reference;
  throw refused("CAUSE_INVALID", `the cause ${quote(text)} is not the name of an entry`, {
    field,
    value: text.slice(0, 128),
  });
}

/** Each byte of a cause may be written as `\u0000`. */
const jsonLengthMax = 6 * limits.causesBytesMax;

/** Reads the JSON of a line's field `causes`. Throws an Error that says what is wrong with it. */
export function causesOfJson(json: string): EntryReference[] {
  // Before parsing, because a list takes far more memory than its text.
  if (json.length > jsonLengthMax)
    throw refused("CAUSES_TOO_MANY", `the causes take more than ${limits.causesBytesMax} bytes`, {
      field: "causes",
      limit: limits.causesBytesMax,
    });
  const list: unknown = JSON.parse(json) ?? [];
  if (
    !Array.isArray(list) ||
    !list.every((item): item is string => typeof item === "string" && item.isWellFormed())
  )
    throw new Error('"causes" is not a list of strings, such as ["facts@5"]');
  const causes = list.map((text) => readCause(text, "causes"));
  checkCauses(causes);
  return causes;
}

/** Tells whether the server's refusal of a batch is about one of these causes. */
export function namesRefusedCause(
  causes: readonly EntryReference[] | undefined,
  { field, value }: { readonly field?: string | undefined; readonly value?: unknown },
): boolean {
  return field === "causes" && (causes ?? []).some((cause) => referenceText(cause).slice(0, 128) === value);
}
