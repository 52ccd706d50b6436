/**
 * The JSON of one entry, parsed once for both its words and its indexed fields.
 *
 * The parser for words may round a fraction, unlike that for fields. The index has a fraction under its nearest double anyway.
 *
 * @module
 */

import { documentLimits } from "../../../core/document-limits.ts";
import type { Entry } from "../../../core/entry.ts";
import { scanJson } from "../../../core/json-scan.ts";
import { decodedPayload, fieldJsonOf, parsed, parsedForFields } from "../../../core/payload.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";

const { parsedDepthMax, parsedValuesMax } = documentLimits;
/** JSON of this length cannot be too deep. */
const shallowLengthMax = 2 * parsedDepthMax;
/** The kept strings together have no more values than one payload may have. */
const keptLengthMax = 2 * parsedValuesMax;

const characters: Syntax<string> = { brace: "{", bracket: "[", backslash: "\\" };
const bytes: Syntax<number> = { brace: 0x7b, bracket: 0x5b, backslash: 0x5c };

/** The values of the strings of one entry that are JSON. Its functions are parsers for `embeddedJson`. */
export class EmbeddedValues {
  readonly #values = new Map<string, unknown>();
  #room = keptLengthMax;

  readonly parseForWords = (text: string): unknown => {
    if (text.length > this.#room) return parsed(text);
    this.#room -= text.length;
    return this.#values.getOrInsertComputed(text, parsed);
  };

  readonly parseForIndexedFields = (text: string): unknown => {
    const value = this.#values.get(text);
    if (value === undefined) return parsedForFields(text);
    return hasFewBrackets(text, characters) || unlessThrown(() => scanJson(text, parsedDepthMax))
      ? value
      : undefined;
  };
}

/** Returns JSON with the same indexed fields as that of `fieldJsonOf`. */
export function indexedJsonOf(entry: Entry): unknown {
  const { json, text } = decodedPayload(entry);
  const isReusable = json !== undefined && text === undefined && hasFewBrackets(entry.payload, bytes);
  return isReusable ? json : fieldJsonOf(entry);
}

/** A string, or its bytes. */
interface Source<Unit> extends ArrayLike<Unit> {
  indexOf(unit: Unit, from?: number): number;
}

type Syntax<Unit> = Readonly<Record<"brace" | "bracket" | "backslash", Unit>>;

/** True if a text is sure to be within the limit of depth. Its value does not show that: a repeated name hides the earlier member. */
function hasFewBrackets<Unit>(text: Source<Unit>, { brace, bracket, backslash }: Syntax<Unit>): boolean {
  if (text.length <= shallowLengthMax) return true;
  let count = 0;
  for (const opening of [brace, bracket])
    for (let at = text.indexOf(opening); at >= 0; at = text.indexOf(opening, at + 1)) {
      // Only a string has a backslash, as the history in a span does.
      if (text[text[at + 1] === brace ? at + 2 : at + 1] === backslash) continue;
      count += 1;
      if (count > parsedDepthMax) return false;
    }
  return true;
}
