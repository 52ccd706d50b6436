/**
 * Finds the entries that a result of the MCP tool `recall` lists. Frameworks rename the tool and wrap its JSON in strings, so a
 * result is recognised by its contents.
 *
 * @module
 */

import { type EntryReference, parseReference } from "../../core/causes.ts";
import type { Json } from "../../core/json-view.ts";
import { embeddedJson } from "../../core/payload.ts";
import { asObject } from "../../core/json-values.ts";
import { parseJson } from "../../readers/formats/values.ts";

export interface Recalled extends EntryReference {
  /** When the entry was appended, in ISO 8601 with milliseconds. */
  readonly time: string;
}

const recalledMax = 200;

export function recalledIn(result: Json): Recalled[] {
  if (!result.includes("@".charCodeAt(0))) return [];
  const found: Recalled[] = [];
  const values = [parseJson(result)];
  // Values that are added on the way are visited too.
  for (const value of values) {
    if (typeof value === "string") values.push(embeddedJson(value));
    if (typeof value !== "object" || value === null) continue;
    const { ref, sequence, time, context, text } = asObject(value);
    const reference = typeof ref === "string" ? parseReference(ref) : undefined;
    if (reference === undefined || reference.sequence !== sequence || typeof time !== "string")
      for (const member of Object.values(value)) values.push(member);
    // The receipt of `remember` has a context and no text.
    else if (context === undefined || text !== undefined) found.push({ ...reference, time });
  }
  return found.slice(0, recalledMax);
}
