/**
 * Finds how a reader has made a text of the strings of its entries: by joining blocks, by joining the chunks of a stream, or by
 * cutting one string.
 *
 * @module
 */

import { separators } from "./citation.ts";

export type Derivation =
  | { readonly pieces: readonly string[]; readonly between: string }
  | { readonly whole: string; readonly range: readonly [number, number] };

/** A way to write the beginning of a text, up to `end`. */
interface Chain {
  readonly end: number;
  readonly piece?: string;
  readonly before?: Chain;
}

/** Bounds the comparisons for one conversation. A stream takes about one for each string of its chunks. */
const comparisonsMax = 20_000_000;
/** A chunk of another text, such as the reasoning, may fit by chance. So the longest few beginnings are all continued. */
const chainsMax = 16;

export class Derivations {
  #comparisons = 0;

  /** `strings` are in the order of their entries. The result returns undefined for a text that it cannot explain. */
  from(strings: readonly string[]): (text: string) => Derivation | undefined {
    const distinct = new Set(strings);
    const indexes = separators
      .filter((between) => between !== "")
      .map((between) => ({
        between,
        byStart: Map.groupBy(distinct, (each) => each.split(between.charAt(0), 1)[0] ?? ""),
      }));
    return (text) => {
      for (const { between, byStart } of indexes) {
        const pieces = this.#blocksOf(text, between, byStart);
        if (pieces !== undefined) return { pieces, between };
      }
      if ((this.#comparisons += strings.length) > comparisonsMax) return undefined;
      const chunks = chunksOf(text, strings);
      return chunks === undefined ? excerptOf(text, distinct) : { pieces: chunks, between: "" };
    };
  }

  /** Blocks may be empty, and stand in any order. `byStart` has them by their text before the separator's first character. */
  #blocksOf(
    text: string,
    between: string,
    byStart: ReadonlyMap<string, readonly string[]>,
  ): string[] | undefined {
    const open: Chain[] = [{ end: -between.length }];
    const reached = new Set<number>();
    for (let before; (before = open.pop());) {
      const start = before.end + between.length;
      const next = text.indexOf(between.charAt(0), start);
      for (const piece of byStart.get(text.slice(start, next < 0 ? undefined : next)) ?? []) {
        if ((this.#comparisons += 1) > comparisonsMax) return undefined;
        const chain = { end: start + piece.length, piece, before };
        if (reached.has(chain.end) || !text.startsWith(piece, start)) continue;
        if (chain.end === text.length) return piecesOf(chain);
        reached.add(chain.end);
        if (text.startsWith(between, chain.end)) open.push(chain);
      }
    }
    return undefined;
  }
}

/** Looks for strings that give the text in their order. */
function chunksOf(text: string, strings: readonly string[]): string[] | undefined {
  let chains: Chain[] = [{ end: 0 }];
  for (const piece of strings) {
    const continued = piece === "" ? [] : chains.filter(({ end }) => text.startsWith(piece, end));
    if (continued.length === 0) continue;
    const longer = continued.map((before): Chain => ({ end: before.end + piece.length, piece, before }));
    const whole = longer.find(({ end }) => end === text.length);
    if (whole !== undefined) return piecesOf(whole);
    const byEnd = new Map([...chains, ...longer].map((chain) => [chain.end, chain]));
    chains = [...byEnd.values()].toSorted((a, b) => a.end - b.end).slice(-chainsMax);
  }
  return undefined;
}

function piecesOf(last: Chain): string[] {
  const pieces: string[] = [];
  for (let chain: Chain | undefined = last; chain?.piece !== undefined; chain = chain.before)
    pieces.push(chain.piece);
  return pieces.toReversed();
}

function excerptOf(text: string, strings: Iterable<string>): Derivation | undefined {
  for (const whole of strings) {
    const from = whole.indexOf(text);
    if (from >= 0) return { whole, range: [from, from + text.length] };
  }
  return undefined;
}
