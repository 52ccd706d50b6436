/**
 * Arranges the difference of two instructions for reading: only the changed passages, with the words that differ.
 *
 * @module
 */

import { partOf } from "../../../src/core/json-view.ts";
import { type DiffLine, diffOfLines } from "../tools/diff.ts";

export interface Passage {
  /** `skipped` stands for unchanged lines, and has their number as its text. */
  readonly kind: "kept" | "added" | "removed" | "skipped";
  readonly pieces: readonly Piece[];
}

export interface Piece {
  readonly text: string;
  /** True for the words that differ within a passage that was reworded. */
  readonly isMarked: boolean;
}

/** The unchanged lines on each side of a change. */
const contextLines = 1;
const keptLengthMax = 240;
const changedLengthMax = 4000;

/** Takes all lines of both texts in order, each `same`, `added` or `removed`. */
export function passagesOf(lines: readonly { readonly kind: string; readonly text: string }[]): Passage[] {
  const runs = runsOf(lines, ({ kind }) => kind === "same");
  return runs.flatMap((run, at) => {
    const textsOf = (wanted: string): string[] =>
      run.filter(({ kind }) => kind === wanted).map(({ text }) => text);
    if (run[0]?.kind !== "same") return changedPassages(textsOf("removed"), textsOf("added"));
    return keptPassages(
      textsOf("same"),
      at === 0 ? 0 : contextLines,
      at === runs.length - 1 ? 0 : contextLines,
    );
  });
}

function keptPassages(lines: readonly string[], first: number, last: number): Passage[] {
  const kept = (text: string): Passage => plain("kept", elided(text, keptLengthMax));
  const skipped = lines.length - first - last;
  if (skipped < 2) return lines.map(kept);
  return [
    ...lines.slice(0, first).map(kept),
    plain("skipped", `${skipped}`),
    ...lines.slice(lines.length - last).map(kept),
  ];
}

/** Prompts often have a paragraph in each line, so whole lines would hide a small change. */
function changedPassages(removed: readonly string[], added: readonly string[]): Passage[] {
  const sides = Object.entries({ removed, added }).filter(([, lines]) => lines.length > 0) as [
    "removed" | "added",
    string[],
  ][];
  const [old, now] = [wordsOf(removed), wordsOf(added)];
  const words = diffOfLines(old, now);
  const keptCount = words.filter(({ kind }) => kind === "kept").length;
  if (keptCount === 0 || keptCount < Math.min(old.length, now.length) / 2)
    return sides.map(([kind, lines]) => plain(kind, elided(lines.join("\n"), changedLengthMax)));
  return sides.map(([side]) => ({
    kind: side,
    pieces: piecesOf(words.filter(({ kind }) => kind === side || kind === "kept")),
  }));
}

/** A word has the space before it, and a mark of punctuation is a word. */
function wordsOf(lines: readonly string[]): string[] {
  return lines.join("\n").match(/\s*(?:[\p{L}\p{M}\p{N}]+|\S)|\s+/gu) ?? [];
}

function piecesOf(words: readonly DiffLine[]): Piece[] {
  return runsOf(words, ({ kind }) => kind === "kept").map((run) => {
    const isMarked = run[0]?.kind !== "kept";
    return {
      isMarked,
      text: elided(run.map(({ text }) => text).join(""), isMarked ? changedLengthMax : keptLengthMax),
    };
  });
}

function runsOf<Item>(items: readonly Item[], classOf: (item: Item) => boolean): Item[][] {
  const runs: Item[][] = [];
  let previous: boolean | undefined;
  for (const item of items) {
    if (classOf(item) !== previous) runs.push([]);
    runs.at(-1)?.push(item);
    previous = classOf(item);
  }
  return runs;
}

function plain(kind: Passage["kind"], text: string): Passage {
  return { kind, pieces: [{ text, isMarked: false }] };
}

function elided(text: string, lengthMax: number): string {
  const half = lengthMax / 2;
  return text.length <= lengthMax
    ? text
    : `${partOf(text, 0, half)} […] ${partOf(text, text.length - half, text.length)}`;
}
