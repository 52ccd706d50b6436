/**
 * Recovers the whole messages of JSON that a limit on the length of attributes has cut.
 *
 * @module
 */

import { documentLimits } from "../../../core/document-limits.ts";
import { itemsOf } from "../../../core/json-scan.ts";
import { quoteNonFinite } from "../../../core/python-json.ts";
import { decoded } from "./attributes.ts";

const objectStart = /^[\s[]*\{\s*"/;
/** Ends with the bracket before the first message. */
const listStart = /^\s*\[+|"(?:messages|contents|input|choices|candidates|generations|output)":\s*\[+/;

/** Tells whether a text begins with an object, or a list of them, that does not end. */
export function isCutJson(value: unknown): value is string {
  if (typeof value !== "string" || !objectStart.test(value)) return false;
  return wholeItemsOf(`[${quoteNonFinite(value)}`).length === 0;
}

/** `rest` is empty if the cut lies after the list of messages. */
export function salvaged(text: string): { items: unknown[]; rest: string } {
  const found = listStart.exec(text);
  const list = found === null ? "" : text.slice(found.index + found[0].length - 1);
  const items = wholeItemsOf(list);
  if (items.length === 0) return { items, rest: text };
  const end = items.reduce((at, item) => list.indexOf(item, at) + item.length, 0);
  const rest = list.slice(end);
  return { items: items.map(decoded), rest: /^\s*]/.test(rest) ? "" : rest || text };
}

function wholeItemsOf(list: string): string[] {
  const items: string[] = [];
  try {
    for (const item of itemsOf(list, documentLimits.parsedDepthMax)) items.push(item);
  } catch {
    // The scan has reached the cut.
  }
  return items;
}
