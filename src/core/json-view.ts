/**
 * The text of a JSON value that is kept as its bytes, and its beginning for a line.
 *
 * @module
 */

import { decodeUtf8 } from "./utf8.ts";

/** The bytes of one valid JSON value, without white space around them. */
export type Json = Uint8Array;

const quote = 0x22;
export const lineLengthMax = 200;

export function isString(json: Json): boolean {
  return json[0] === quote;
}

/** Returns what a string says, and any other value as it is written. */
export function textOf(json: Json): string {
  return isString(json) ? (JSON.parse(decodeUtf8(json)) as string) : decodeUtf8(json);
}

/** Returns a part of a text, with whole characters. It is a copy, because a slice keeps all the text in memory. */
export function partOf(text: string, from: number, to: number): string {
  const edge = (at: number): number => ((text.codePointAt(at - 1) ?? 0) > 0xffff ? at + 1 : at);
  return structuredClone(text.slice(edge(from), edge(to)));
}

export function shortened(text: string): string {
  return text.length > lineLengthMax ? `${partOf(text, 0, lineLengthMax)}…` : text;
}
