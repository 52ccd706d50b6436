/**
 * Readers may spell one value in several ways: `19.9` or `19.90`, JSON with or without blanks, a time with `Z` or `+00:00`, an
 * answer as a whole or in its steps.
 *
 * @module
 */

import { digitsOf, parseWrittenNumbers } from "../../core/exact-json.ts";
import type { Citation } from "./citation.ts";
import {
  type PlacedText,
  placeText,
  type Reading,
  type ReadingMessage,
  textsOf,
  withTexts,
} from "./reading.ts";
import { isContainer, parsedJson } from "./values.ts";

/** In other kinds of parts, `1.10` or a time is a person's wording. */
const valueKinds: ReadonlySet<string> = new Set(["call", "result", "data"]);
const time = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?$/;

/**
 * Returns both readings with one spelling for each value. A text of `listed` stays as it is if anybody could have chosen its spelling,
 * because `24000e-2` or a member that stands twice would mislead.
 */
export function withSameSpellings(
  listed: Reading,
  cited: Reading<Citation> | undefined,
  today: Reading,
): [listed: Reading, today: Reading] {
  const spellings = new Map<string, string>();
  const respelled = (placed: PlacedText): string => {
    const key = valueKeyOf(placed);
    return key === undefined ? placed.text : spellings.getOrInsert(key, placed.text);
  };
  const found = [...textsOf(today.messages)];
  const derived = new Set(found.map(({ text }) => text));
  const isWholeValue = Array.from(textsOf(cited?.messages ?? []), quotesOwnEntry);
  const todays = found.map(respelled);
  const own = Array.from(textsOf(listed.messages), (each, at) =>
    derived.has(each.text) || isWholeValue[at] === true || isCompact(each.text) ? respelled(each) : each.text,
  );
  return [withTexts(listed, own), withTexts(today, todays)];
}

/** Joins the steps of an answer that differ in nothing but their parts. */
export function withWholeAnswers(reading: Reading): Reading {
  const headOf = ({ parts: _parts, ...head }: ReadingMessage): string => JSON.stringify(head);
  const answers: ReadingMessage[][] = [];
  for (const message of reading.messages) {
    const steps = answers.at(-1) ?? [];
    if (steps[0]?.role === "assistant" && headOf(steps[0]) === headOf(message)) steps.push(message);
    else answers.push([message]);
  }
  const messages = answers.map((steps) => ({
    ...(steps[0] as ReadingMessage),
    parts: steps.flatMap(({ parts }) => parts),
  }));
  return { ...reading, messages };
}

function quotesOwnEntry({ text, ...place }: PlacedText<Citation>): boolean {
  const [quote, ...others] = "quotes" in text ? text.quotes : [];
  return quote !== undefined && others.length === 0 && placeText(quote) === placeText(place);
}

function isCompact(text: string): boolean {
  return JSON.stringify(parsedJson(text)) === text;
}

/** Equal for all spellings of a value; undefined for a text that is no value. */
function valueKeyOf({ kind, text }: PlacedText): string | undefined {
  const parsed = parsedJson(text);
  if (!valueKinds.has(kind) && !isContainer(parsed)) return undefined;
  if (parsed !== undefined) return JSON.stringify(parseWrittenNumbers(text), (_, value) => plainOf(value));
  return time.test(text) ? timeKeyOf(text) : undefined;
}

function plainOf(value: unknown): unknown {
  const digits = typeof value === "number" ? String(value) : digitsOf(value);
  if (digits !== undefined) return `number ${numberKeyOf(digits)}`;
  if (typeof value === "string") return `string ${timeKeyOf(value)}`;
  if (!isContainer(value) || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** Exact, also for numbers that a double does not hold. */
function numberKeyOf(written: string): string {
  const [, sign, whole = "", fraction = "", exponent = "0"] =
    /^(-?)(\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(written) ?? [];
  const digits = (whole + fraction).replace(/^0+/, "");
  if (digits === "") return "0";
  const length = digits.split("").findLastIndex((digit) => digit !== "0") + 1;
  return `${sign}0.${digits.slice(0, length)}e${BigInt(exponent) + BigInt(digits.length - fraction.length)}`;
}

/** The offset counts, because another one may show another day. */
function timeKeyOf(text: string): string {
  const [, day, clock, fraction = "", offset = ""] = time.exec(text) ?? [];
  return day === undefined
    ? text
    : `${day}T${clock}.${fraction.padEnd(9, "0")}${offset.replace("Z", "+00:00")}`;
}
