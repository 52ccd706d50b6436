/**
 * Decodes a payload: JSON with exact integers, text, or nothing.
 *
 * @module
 */

import type { Entry } from "./entry.ts";
import { mayHaveLongNumbers, parseExactJson, parseWrittenNumbers } from "./exact-json.ts";
import { scanJson } from "./json-scan.ts";
import { lastResult } from "./last-result.ts";
import { quoteNonFinite } from "./python-json.ts";
import { isJsonType, readPayload, typeOf, utf8Of } from "./readable-payload.ts";
import { unescaped } from "./text-search.ts";
import { documentLimits } from "./document-limits.ts";
import { isPart } from "./split-values.ts";
import { mayHaveSpellings, parseWithSpellings } from "./written-numbers.ts";

/** Both are undefined for bytes. */
export interface DecodedPayload {
  readonly json?: unknown;
  readonly text?: string;
}

/** JSON of this length is parsed without measuring it first. */
const shortJsonLength = 2 * documentLimits.parsedDepthMax;
const embeddedStart = /^\s*[[{][\s[{]*"/;

/** The result for the last entry is kept, because filters, sums and excerpts ask one after the other. */
export const decodedPayload: (entry: Entry) => DecodedPayload = lastResult((entry: Entry): DecodedPayload => {
  const type = typeOf(entry.metadata);
  if (type !== undefined && !isJsonType(type)) {
    const readable = readPayload(entry.payload, type);
    // curl sends JSON as a form unless it is told otherwise.
    return readable.kind === "bytes" ? {} : { json: embeddedJson(readable.text), text: readable.text };
  }
  const text = utf8Of(entry.payload);
  if (text === undefined) return {};
  if (isPart(entry)) return hasControls(text) ? {} : { text: isCutJson(text) ? unescapedJson(text) : text };
  const isContainer = /^\s*[[{]/.test(text);
  const json = isContainer || type !== undefined ? parsed(text) : undefined;
  if (json !== undefined) return { json };
  if (type === undefined && hasControls(text)) return {};
  return { text: readableText(text) };
});

/** Returns the JSON that has an entry's fields: that of `decodedPayload`, read by {@link parsedForFields}. */
export const fieldJsonOf: (entry: Entry) => unknown = lastResult((entry: Entry): unknown => {
  const { json, text } = decodedPayload(entry);
  if (isPart(entry) || (json === undefined && text === undefined)) return json;
  const source = utf8Of(entry.payload) ?? "";
  if (json !== undefined) return mayHaveLongNumbers(source) ? parsedForFields(source) : json;
  const mayBeJson = isJsonType(typeOf(entry.metadata) ?? "") || /^\s*[[{]/.test(source);
  return mayBeJson && quoteNonFinite(source) !== source ? parsedForFields(source) : undefined;
});

/** Numbers keep all their digits, and Python's `NaN` and `Infinity` become strings. */
export function parsedForFields(text: string): unknown {
  return parsed(quoteNonFinite(text), mayHaveLongNumbers(text) ? parseWrittenNumbers : JSON.parse);
}

/** Returns the value of a string that is a JSON object or list, such as the arguments of a tool call. */
export function embeddedJson(text: string, parse: (text: string) => unknown = parsed): unknown {
  const first = text.charCodeAt(0);
  if (first !== 0x7b && first !== 0x5b && first > 0x20) return undefined;
  return embeddedStart.test(text) && /[\]}]/.test(text.trimEnd().slice(-1)) ? parse(text) : undefined;
}

/** Removes the escapes of a text that begins like JSON, for JSON that was cut off or is past a limit. */
export function readableText(text: string): string {
  return text.includes("\\") && embeddedStart.test(text) ? unescapedJson(text) : text;
}

/** Returns the string that a text in quotation marks is the JSON of; any other value as it is. */
export function unquoted(value: unknown): unknown {
  const isQuoted = typeof value === "string" && value.startsWith('"') && value.endsWith('"');
  return (isQuoted ? parsed(value) : undefined) ?? value;
}

/** As {@link parsed}, for a value that may become JSON again: its numbers then have their own spelling. */
export function parsedAsWritten(text: string, valuesMax?: number): unknown {
  return parsed(text, mayHaveSpellings(text) ? parseWithSpellings : undefined, valuesMax);
}

/** Returns undefined for text that is no JSON, or is past a limit. */
export function parsed(
  text: string,
  parse: (text: string) => unknown = parseExactJson,
  valuesMax: number = documentLimits.parsedValuesMax,
): unknown {
  try {
    // Each value takes two characters at least. Checking the result is much faster than measuring the text.
    if (parse === parseExactJson && text.length <= 2 * valuesMax) {
      const value: unknown = JSON.parse(text);
      if (isOrdinary(value, documentLimits.parsedDepthMax)) return value;
    }
    if (text.length > shortJsonLength) {
      const { values } = scanJson(text, documentLimits.parsedDepthMax);
      if (values > valuesMax) return undefined;
    }
    return parse(/^[-\d]/.test(text) ? ` ${text}` : text);
  } catch {
    return undefined;
  }
}

/** Tells if a value has at most so many levels, and no number that may have lost digits. */
function isOrdinary(value: unknown, levels: number): boolean {
  if (typeof value === "number") return Math.abs(value) <= Number.MAX_SAFE_INTEGER;
  if (typeof value !== "object" || value === null) return true;
  if (levels === 0) return false;
  if (Array.isArray(value)) return value.every((member) => isOrdinary(member, levels - 1));
  for (const name in value)
    if (!isOrdinary((value as Record<string, unknown>)[name], levels - 1)) return false;
  return true;
}

function hasControls(text: string): boolean {
  return /[\u0000-\u0008\u000e-\u001a\u001c-\u001f]/.test(text);
}

/** A piece from the middle of a long string of JSON has no names, and no line breaks either. */
function isCutJson(text: string): boolean {
  return text.includes('":') || !text.includes("\n");
}

/** Twice, for JSON inside strings. */
function unescapedJson(text: string): string {
  return text.includes('\\":') ? unescaped(unescaped(text)) : unescaped(text);
}
