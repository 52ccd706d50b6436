/**
 * Finds the citation of each text of a reading. It searches the entries, so readers need not say where their texts come from.
 *
 * @module
 */

import { type Citation, type Quote, separators } from "./citation.ts";
import type { Disclosed } from "./open.ts";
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

interface Leaf {
  readonly text: string;
  readonly quote: Quote;
}

/** A way to write the beginning of a text with some leaves. */
interface Chain {
  readonly end: number;
  readonly leaf?: Leaf;
  readonly before?: Chain;
}

/** Bounds the comparisons of texts that are no whole value with the strings of their entries. The rest stay the reader's words. */
const comparisonsMax = 5_000_000;
/** A chunk of another text, such as the reasoning, may fit by chance. So the longest few beginnings are all continued. */
const chainsMax = 16;

export async function citedReading(
  { reading, sourcesOf }: Pick<ReadDisclosed, "reading" | "sourcesOf">,
  disclosed: Disclosed,
  { pause }: Pick<DisclosedOptions, "pause"> = {},
): Promise<Reading<Citation>> {
  const contexts = new Map(Array.from(disclosed, ([id, entries]) => [id, new ContextValues(entries)]));
  async function* valuesAt(places: Iterable<Place>): AsyncGenerator<[Place, unknown], void> {
    for (const place of places) {
      await pause?.();
      yield [place, contexts.get(place.contextId)?.valueAt(place.sequence)];
    }
  }
  const all: Wanted[] = [...textsOf(reading.messages)];
  const quotations = all.filter(isQuotation);
  let comparisons = 0;
  for (const own of Map.groupBy(quotations, placeText).values()) {
    const [{ contextId, sequence }] = own as [Wanted];
    const places = sourcesOf({ contextId, sequence }).map((each) => ({ contextId, sequence: each }));
    await citeWhole(own, valuesAt(places));
    const derived = own.filter(isUncited);
    const leaves = derived.length === 0 ? [] : await leavesOf(valuesAt(places));
    for (const wanted of derived) {
      await pause?.();
      if ((comparisons += leaves.length) <= comparisonsMax)
        wanted.citation = joinedFrom(leaves, wanted.text) ?? excerptFrom(leaves, wanted.text);
    }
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

function isUncited({ citation }: Wanted): boolean {
  return citation === undefined;
}

/** Gives its citation to each text that is a whole value. Stops when all have one. */
async function citeWhole(texts: readonly Wanted[], values: AsyncIterable<[Place, unknown]>): Promise<void> {
  if (texts.length === 0) return;
  const byValue = Map.groupBy(texts.flatMap(formsOf), ({ value }) => value);
  const find = finderOf(new Set(byValue.keys()));
  let open = texts.length;
  for await (const [place, root] of values) {
    find(root, (value, path) => {
      const quote = { ...place, path: [...path] };
      for (const { wanted, mediaType } of byValue.get(value) ?? []) {
        if (!isUncited(wanted)) continue;
        wanted.citation =
          mediaType === undefined ? { quotes: [quote], between: "" } : { file: quote, mediaType };
        open -= 1;
      }
      byValue.delete(value);
    });
    if (open === 0) return;
  }
}

/** Returns the values that a text may be stored as. */
function formsOf(wanted: Wanted): { wanted: Wanted; value: string; mediaType?: string }[] {
  const { kind, text } = wanted;
  const [head, mediaType] = (kind === "file" && /^data:([^,]*?);base64,(?![^]*[-_])/.exec(text)) || [];
  if (head === undefined || mediaType === undefined) return [{ wanted, value: text }];
  const base64 = text.slice(head.length);
  const alphabets = [base64, base64.replaceAll("+", "-").replaceAll("/", "_")];
  return [{ wanted, value: text }, ...alphabets.map((value) => ({ wanted, value, mediaType }))];
}

async function leavesOf(values: AsyncIterable<[Place, unknown]>): Promise<Leaf[]> {
  const leaves: Leaf[] = [];
  for await (const [place, root] of values)
    walk(root, (text, path) => {
      if (typeof text === "string" && text !== "")
        leaves.push({ text, quote: { ...place, path: [...path] } });
    });
  return leaves;
}

/** Looks for leaves that give the text in their order. */
function joinedFrom(leaves: readonly Leaf[], text: string): Citation | undefined {
  for (const between of separators) {
    let chains: Chain[] = [{ end: 0 }];
    for (const leaf of leaves) {
      const longer = chains.flatMap((before): Chain[] => {
        const gap = before.leaf === undefined ? "" : between;
        const fits = text.startsWith(gap, before.end) && text.startsWith(leaf.text, before.end + gap.length);
        return fits ? [{ end: before.end + gap.length + leaf.text.length, leaf, before }] : [];
      });
      const whole = longer.find(({ end }) => end === text.length);
      if (whole !== undefined) return { quotes: quotesOf(whole), between };
      if (longer.length === 0) continue;
      const byEnd = new Map([...chains, ...longer].map((chain) => [chain.end, chain]));
      chains = [...byEnd.values()].toSorted((a, b) => a.end - b.end).slice(-chainsMax);
    }
  }
  return undefined;
}

function quotesOf(last: Chain): Quote[] {
  const quotes: Quote[] = [];
  for (let chain: Chain | undefined = last; chain?.leaf !== undefined; chain = chain.before)
    quotes.push(chain.leaf.quote);
  return quotes.toReversed();
}

function excerptFrom(leaves: readonly Leaf[], text: string): Citation | undefined {
  for (const leaf of leaves) {
    const from = leaf.text.indexOf(text);
    if (from >= 0) return { excerpt: leaf.quote, range: [from, from + text.length] };
  }
  return undefined;
}
