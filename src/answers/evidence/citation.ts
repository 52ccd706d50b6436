/**
 * A citation says where the entries have a text of the page. Files rest on these rules: add forms, and never change one.
 *
 * @module
 */

import { fileLimits } from "./file.ts";
import type { Disclosed } from "./open.ts";
import { type Place, placeText, type Reading, textsOf, withTexts } from "./reading.ts";
import { ContextValues, isContainer, parsedJson, type Step, valueText, writtenText } from "./values.ts";

/** One whole value of an entry. */
export interface Quote extends Place {
  readonly path: readonly Step[];
}

export type Citation =
  /** The words of the reader, such as an event, or a text that it has derived in another way than those below. */
  | { readonly words: string }
  /** One value, or the chunks of a stream or blocks of a message, with one of {@link separators} between them. */
  | { readonly quotes: readonly Quote[]; readonly between: string }
  /** One value whose numbers are spelled as in the entry, where `quotes` would spell them in another way. Since page 4. */
  | { readonly written: Quote }
  /** The UTF-16 units of a string from `range[0]` to before `range[1]`. */
  | { readonly excerpt: Quote; readonly range: readonly [number, number] }
  /** A string with the base64 of a file, in either alphabet, as a `data:` URL. */
  | { readonly file: Quote; readonly mediaType: string };

/** Several messages of one entry may have the same attachment. */
const attachmentRepeatsMax = 8;

export const separators: readonly string[] = ["", "\n", "\n\n", ": "];

/**
 * Returns the reading with its texts; undefined if a citation leads nowhere. `pageLength` bounds the work: a page has each text, in
 * at least half its length, but for the contents of attachments.
 */
export function resolveCitations(
  cited: Reading<Citation>,
  disclosed: Disclosed,
  pageLength: number = fileLimits.bytes,
): Reading | undefined {
  const placed = [...textsOf(cited.messages)];
  const values = quotedValues(
    placed.flatMap(({ text }) => quotesOf(text)),
    disclosed,
  );
  const payloadBytes = [...disclosed.values()].flat().reduce((sum, { payload }) => sum + payload.length, 0);
  const room = { shown: 2 * pageLength, attached: pageLength + attachmentRepeatsMax * payloadBytes };
  const texts: string[] = [];
  for (const { kind, text: citation } of placed) {
    if ("file" in citation && kind !== "file") return undefined;
    const pieces: string[] = [];
    for (const quote of quotesOf(citation)) {
      const value = values.get(quote);
      const needsString = "excerpt" in citation || "file" in citation;
      if (value === undefined || (needsString && typeof value !== "string")) return undefined;
      const piece = "written" in citation ? writtenText(value) : valueText(value);
      const length = "range" in citation ? Math.abs(citation.range[1] - citation.range[0]) : piece.length;
      if ((room[kind === "file" ? "attached" : "shown"] -= length) < 0) return undefined;
      pieces.push(piece);
    }
    const text = textOf(citation, pieces);
    if (text === undefined) return undefined;
    texts.push(text);
  }
  return withTexts(cited, texts);
}

export function quotesOf(citation: Citation): readonly Quote[] {
  if ("words" in citation) return [];
  if ("written" in citation) return [citation.written];
  return "quotes" in citation ? citation.quotes : ["excerpt" in citation ? citation.excerpt : citation.file];
}

function textOf(citation: Citation, pieces: readonly string[]): string | undefined {
  const [first = ""] = pieces;
  if ("words" in citation) return citation.words;
  if ("written" in citation) return first;
  if ("quotes" in citation)
    return separators.includes(citation.between) ? pieces.join(citation.between) : undefined;
  if ("file" in citation)
    return `data:${citation.mediaType};base64,${first.replaceAll("-", "+").replaceAll("_", "/")}`;
  const [from, to] = citation.range;
  return from < to && to <= first.length ? first.slice(from, to) : undefined;
}

/** Decodes each entry once, and each string of JSON in it once. */
function quotedValues(quotes: readonly Quote[], disclosed: Disclosed): Map<Quote, unknown> {
  const contexts = new Map(Array.from(disclosed, ([id, entries]) => [id, new ContextValues(entries)]));
  const values = new Map<Quote, unknown>();
  for (const own of Map.groupBy(quotes, placeText).values()) {
    const [{ contextId, sequence }] = own as [Quote];
    const root = contexts.get(contextId)?.valueAt(sequence);
    const embedded = new Map<string, unknown>();
    const next = (value: unknown, step: Step): unknown => {
      if (step !== null) {
        const fits = isContainer(value) && Array.isArray(value) === (typeof step === "number");
        return fits && Object.hasOwn(value, step) ? (value as Record<string, unknown>)[step] : undefined;
      }
      if (typeof value !== "string") return undefined;
      if (!embedded.has(value)) embedded.set(value, parsedJson(value));
      return embedded.get(value);
    };
    for (const quote of own) values.set(quote, quote.path.reduce(next, root));
  }
  return values;
}
