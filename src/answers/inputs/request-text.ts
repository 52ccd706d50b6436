/**
 * The text of messages as it is compared with a request. Templates and JSON change the spaces, quotes and escapes around words.
 *
 * @module
 */

import { textOf } from "../../core/json-view.ts";
import type { Message, Part } from "../../readers/message.ts";

/** The characters with which a text is looked for in another. */
export const quotedLength = 120;
/** Two messages are equal if they begin with the same so many characters. */
const comparedLength = 1000;

/** Python's JSON escapes all characters beyond ASCII, and templates escape for HTML. */
const characterCodes = /\\u([\da-f]{4})|&#x([\da-f]{1,5});|&#(\d{1,6});/gi;

export function lettersOf(text: string): string {
  return text
    .replaceAll(characterCodes, (_, unit?: string, hex?: string, decimal?: string) =>
      String.fromCodePoint(Number(decimal ?? `0x${unit ?? hex}`)),
    )
    .replaceAll(/\\[nrt]|&(?:amp|apos|quot|[lg]t);|[^\p{L}\p{N}]/gu, "");
}

/** Of the beginning of the message's own words. */
export function spokenLettersOf({ parts }: Message): string {
  const text = parts.map((part) => (part.kind === "text" ? part.text : "")).join("");
  return lettersOf(text.slice(0, comparedLength));
}

/** With its calls, results and data. */
export function allLettersOf({ parts }: Message): string {
  return lettersOf(parts.map(textOfPart).join(""));
}

function textOfPart(part: Part): string {
  if ("text" in part) return part.text;
  if (part.kind === "call") return textOf(part.arguments);
  return part.kind === "file" ? "" : textOf(part.value);
}
