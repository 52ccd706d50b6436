/**
 * Readers may spell one value in several ways: `19.9` or `19.90`, JSON with or without blanks, a time with `Z` or `+00:00`, an
 * answer as a whole or in its steps. A stored string is text, and has no other spelling: `"3.10"` may be a version.
 *
 * @module
 */

import { digitsOf, parseWrittenNumbers } from "../../core/exact-json.ts";
import { scanJson } from "../../core/json-scan.ts";
import { type Citation, quotesOf } from "./citation.ts";
import type { Disclosed } from "./open.ts";
import {
  type PlacedText,
  placeText,
  type Reading,
  type ReadingMessage,
  textsOf,
  withTexts,
} from "./reading.ts";
import { compactText, ContextValues, isContainer, parsedJson, walk } from "./values.ts";

/** From this version on, a page has the digits of each number as they are stored. */
const firstExactPage = 4;
/** In other kinds of parts, `1.10`, a time or JSON is somebody's wording. */
const valueKinds: ReadonlySet<string> = new Set(["call", "result", "data"]);
const time = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?$/;

/**
 * Returns both readings with one spelling for each value of an entry. A text of `listed` stays as it is if a forger could have chosen
 * its spelling, because `24000e-2` would mislead. Without `cited`, a released reader has just given `listed`.
 */
export function withSameSpellings(
  listed: Reading,
  cited: Reading<Citation> | undefined,
  today: { readonly reading: Reading; readonly disclosed: Disclosed },
  version: number,
): [listed: Reading, today: Reading] {
  const isExact = version >= firstExactPage;
  const found = [...textsOf(today.reading.messages)];
  const strings = storedStringsAmong(
    found.filter(({ kind }) => valueKinds.has(kind)),
    today.disclosed,
  );
  const spellings = new Map<string, string>();
  const todays = found.map((each) => {
    const key = strings.has(each) && !isArguments(each) ? undefined : valueKeyOf(each, isExact);
    return key === undefined ? each.text : spellings.getOrInsert(key, each.text);
  });
  const exactKeyOf = (each: PlacedText): string => `${placeText(each)} ${each.kind} ${each.text}`;
  const derived = new Map(found.map((each, at) => [exactKeyOf(each), todays[at]]));
  const traces = tracesIn(today.disclosed);
  // Earlier readers have parsed the JSON in the strings of spans and in the markup of Open WebUI, and have written it again.
  const rewritten = new Map<string, string | undefined>();
  for (const [at, each] of isExact ? [] : found.entries())
    if (traces.has(each.contextId) || !strings.has(each))
      rewritten.getOrInsert(exactKeyOf({ ...each, text: compactText(each.text) }), todays[at]);
  const citations = Array.from(textsOf(cited?.messages ?? []), ({ text }) => text);
  const own = Array.from(textsOf(listed.messages), (each, at) => {
    const citation = citations[at];
    const key = citation === undefined || quotesValue(each, citation) ? valueKeyOf(each, isExact) : undefined;
    const wasParsed = citation === undefined || mayBeParsed(each, citation, traces.has(each.contextId));
    const known = derived.get(exactKeyOf(each)) ?? (wasParsed ? rewritten.get(exactKeyOf(each)) : undefined);
    return known ?? (key && spellings.get(key)) ?? each.text;
  });
  return [withTexts(listed, own), withTexts(today.reading, todays)];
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

function tracesIn(disclosed: Disclosed): Set<string> {
  const hasSpans = (id: string): boolean =>
    disclosed.get(id)?.some(({ key }) => key === "span" || key === "log") === true;
  return new Set(disclosed.keys().filter(hasSpans));
}

/** Returns the texts that their own entries have as strings. */
function storedStringsAmong(texts: readonly PlacedText[], disclosed: Disclosed): Set<PlacedText> {
  const contexts = new Map(Array.from(disclosed, ([id, entries]) => [id, new ContextValues(entries)]));
  const stored = Array.from(Map.groupBy(texts, placeText).values(), (own) => {
    const [{ contextId, sequence }] = own as [PlacedText];
    const values = new Set<unknown>();
    walk(contexts.get(contextId)?.valueAt(sequence), (value) => values.add(value));
    return own.filter(({ text }) => values.has(text));
  });
  return new Set(stored.flat());
}

/** Providers send the JSON of a call's arguments within a string. */
function isArguments({ kind, text }: PlacedText): boolean {
  return kind === "call" && isContainer(parsedJson(text));
}

/** No value of an entry has the JSON in markup. An extraction shows the arguments of its call as the answer. */
function mayBeParsed({ kind }: PlacedText, citation: Citation, isTraced: boolean): boolean {
  if (valueKinds.has(kind)) return isTraced || "words" in citation;
  const steps = quotesOf(citation).flatMap(({ path }) => path);
  return isTraced && steps.some((step) => /arguments$|^(?:args|input)$/.test(String(step)));
}

/** Tells if a text is a whole value of its own entry, and no string that was parsed. Arguments may be cited where they are repeated. */
function quotesValue(placed: PlacedText, citation: Citation): boolean {
  const [quote, ...others] = "quotes" in citation || "written" in citation ? quotesOf(citation) : [];
  if (quote === undefined || others.length > 0) return false;
  if (isArguments(placed) && compactText(placed.text) === placed.text) return true;
  return placeText(quote) === placeText(placed) && quote.path.at(-1) !== null;
}

/** Equal for all spellings of a value in one entry; undefined for a text that is no value, such as JSON with a member twice. */
function valueKeyOf(placed: PlacedText, isExact: boolean): string | undefined {
  const { kind, text } = placed;
  if (!valueKinds.has(kind)) return undefined;
  const head = `${placeText(placed)} ${kind}`;
  if (parsedJson(text) === undefined) return time.test(text) ? `${head} ${timeKeyOf(text)}` : undefined;
  const json = JSON.stringify(parseWrittenNumbers(text), (_, value) => plainOf(value, isExact));
  return scanJson(json, Infinity).values === scanJson(text, Infinity).values ? `${head} ${json}` : undefined;
}

function plainOf(value: unknown, isExact: boolean): unknown {
  const digits = typeof value === "number" ? String(value) : digitsOf(value);
  if (digits !== undefined) return `number ${isExact ? digits : numberKeyOf(digits)}`;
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
