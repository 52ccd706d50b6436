/**
 * Finds the citation of each text of a reading. It searches the entries, so readers need not say where their texts come from.
 *
 * @module
 */

import type { Citation, Quote } from "./citation.ts";
import { type Derivation, Derivations } from "./derivations.ts";
import type { Disclosed } from "./open.ts";
import { loadedValueAt } from "./payloads.ts";
import type { DisclosedOptions, ReadDisclosed } from "./read-disclosed.ts";
import {
  isQuotation,
  type Place,
  type PlacedText,
  placeText,
  type Reading,
  textsOf,
  withTexts,
} from "./reading.ts";
import { ContextValues, finderOf, walk } from "./values.ts";

interface Wanted extends PlacedText {
  citation?: Citation | undefined;
}

interface Found {
  readonly quote: Quote;
  /** True if only a citation of the form `written` gives the text. */
  readonly isWritten: boolean;
}

type Values = AsyncIterable<readonly [Place, unknown]>;

export async function citedReading(
  { reading, sourcesOf }: Pick<ReadDisclosed, "reading" | "sourcesOf">,
  disclosed: Disclosed,
  { pause, payloads }: Pick<DisclosedOptions, "pause" | "payloads"> = {},
): Promise<Reading<Citation>> {
  const contexts = new Map(Array.from(disclosed, ([id, entries]) => [id, new ContextValues(entries)]));
  async function* valuesAt(places: readonly Place[]): Values {
    for (const place of places) {
      await pause?.();
      yield [place, await loadedValueAt(contexts.get(place.contextId), place, payloads)];
    }
  }
  const all: Wanted[] = [...textsOf(reading.messages)];
  const quotations = all.filter(isQuotation);
  const derivations = new Derivations();
  for (const own of Map.groupBy(quotations, placeText).values()) {
    const [{ contextId, sequence }] = own as [Wanted];
    const places = sourcesOf({ contextId, sequence }).map((each) => ({ contextId, sequence: each }));
    await citeWhole(own, valuesAt(places));
    const uncited = own.filter(isUncited);
    if (uncited.length === 0) continue;
    const derive = derivations.from(await stringsOf(valuesAt(places)));
    const derived = new Map<Wanted, Derivation>();
    for (const wanted of uncited) {
      await pause?.();
      const derivation = derive(wanted.text);
      if (derivation !== undefined) derived.set(wanted, derivation);
    }
    await citeDerived(derived, valuesAt(places));
  }
  const everywhere = [...disclosed].flatMap(([contextId, entries]) =>
    entries.map(({ sequence }) => ({ contextId, sequence: Number(sequence) })),
  );
  await citeWhole(quotations.filter(isUncited), valuesAt(everywhere));
  return withTexts(
    reading,
    all.map(({ citation, text }) => citation ?? { words: text }),
  );
}

/** Returns the texts that should be quotations, and are given as the reader's own words. */
export function uncitedTextsOf({ messages }: Reading<Citation>): string[] {
  return [...textsOf(messages)].flatMap(({ kind, text }) =>
    "words" in text && isQuotation({ kind, text: text.words }) ? text.words : [],
  );
}

function isUncited({ citation }: Wanted): boolean {
  return citation === undefined;
}

/** Gives its citation to each text that is a whole value. */
async function citeWhole(texts: readonly Wanted[], values: Values): Promise<void> {
  const forms = texts.map(formsOf);
  const quotes = await quotesOf(
    forms.map((own) => own.map(({ value }) => value)),
    values,
    true,
  );
  for (const [at, wanted] of texts.entries())
    for (const { value, mediaType } of forms[at] ?? []) {
      const { quote, isWritten } = quotes.get(value) ?? {};
      if (quote === undefined) continue;
      if (mediaType !== undefined) wanted.citation ??= { file: quote, mediaType };
      wanted.citation ??= isWritten === true ? { written: quote } : { quotes: [quote], between: "" };
    }
}

async function citeDerived(derived: ReadonlyMap<Wanted, Derivation>, values: Values): Promise<void> {
  const pieces = new Set(
    [...derived.values()].flatMap((each) => ("range" in each ? each.whole : each.pieces)),
  );
  const quotes = await quotesOf(
    Array.from(pieces, (piece) => [piece]),
    values,
    false,
  );
  const quoteOf = (piece: string): Quote => (quotes.get(piece) as Found).quote;
  for (const [wanted, derivation] of derived)
    wanted.citation =
      "range" in derivation
        ? { excerpt: quoteOf(derivation.whole), range: derivation.range }
        : { quotes: derivation.pieces.map(quoteOf), between: derivation.between };
}

/** Returns the first place of each text among the values. Stops once it has found one text of each list. */
async function quotesOf(
  lists: readonly (readonly string[])[],
  values: Values,
  takesWritten: boolean,
): Promise<Map<string, Found>> {
  const quotes = new Map<string, Found>();
  if (lists.length === 0) return quotes;
  const find = finderOf(new Set(lists.flat()));
  let settled = 0;
  for await (const [place, root] of values) {
    find(root, (text, path, isWritten) => {
      if (!quotes.has(text) && (takesWritten || !isWritten))
        quotes.set(text, { quote: { ...place, path: [...path] }, isWritten });
    });
    while (lists[settled]?.some((text) => quotes.has(text))) settled += 1;
    if (settled === lists.length) break;
  }
  return quotes;
}

/** Returns the values that a text may be stored as. */
function formsOf({ kind, text }: Wanted): { value: string; mediaType?: string }[] {
  const [head, mediaType] = (kind === "file" && /^data:([^,]*?);base64,(?![^]*[-_])/.exec(text)) || [];
  if (head === undefined || mediaType === undefined) return [{ value: text }];
  const base64 = text.slice(head.length);
  const alphabets = [base64, base64.replaceAll("+", "-").replaceAll("/", "_")];
  return [{ value: text }, ...alphabets.map((value) => ({ value, mediaType }))];
}

async function stringsOf(values: Values): Promise<string[]> {
  const strings: string[] = [];
  for await (const [, root] of values)
    walk(root, (value) => {
      if (typeof value === "string") strings.push(value);
    });
  return strings;
}
