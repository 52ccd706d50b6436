/**
 * Reads a prompt and a completion that are lists of texts without roles. `turns/inferred-roles.ts` finds the roles.
 *
 * @module
 */

import { isRepr } from "./python-repr.ts";

const separator = '", "';

/** Takes a decoded attribute, and returns undefined for any other value. Spring AI quotes each text, but escapes nothing within it. */
export function bareTextsIn(value: unknown): string[] | undefined {
  if (typeof value === "string")
    return value.startsWith('["') && value.endsWith('"]') ? unescapedTextsIn(value.slice(2, -2)) : undefined;
  const isText = (item: unknown): item is string => typeof item === "string" && !isRepr(item);
  return Array.isArray(value) && value.length > 0 && value.every(isText) ? value : undefined;
}

/** A text that is JSON has the separator too, within its brackets. */
function unescapedTextsIn(joined: string): string[] {
  const texts: string[][] = [];
  let depth = 0;
  for (const piece of joined.split(separator)) {
    if (depth === 0) texts.push([]);
    texts.at(-1)?.push(piece);
    const opened =
      depth > 0 || /[[{]\s*"/.test(piece) ? countOf(piece, /[[{]/g) - countOf(piece, /[\]}]/g) : 0;
    depth = Math.max(0, depth + opened);
  }
  return texts.map((pieces) => pieces.join(separator));
}

function countOf(text: string, pattern: RegExp): number {
  return text.match(pattern)?.length ?? 0;
}
