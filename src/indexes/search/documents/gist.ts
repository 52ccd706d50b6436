/**
 * The text that stands for an entry in a search by meaning.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import type { Passage } from "./passage-writer.ts";
import { type EntryText, entryTextOf, labelledText } from "./passages.ts";
import { isSearchable } from "./searchable.ts";

/** Raise it when `gistOf` changes so much that older embeddings would mislead: all entries are then embedded again. */
export const gistVersion: number = 1;

/** A piece fits a model of 256 tokens in English. Pieces overlap, so that a sentence at a cut is whole in one of them. */
const pieceLength = 1000;
const pieceStep = 850;
export const piecesMax: number = 32;
export const piecesLengthMax: number = (piecesMax - 1) * pieceStep + pieceLength;

/** Returns the texts that are embedded for a gist; none for an empty one. */
export function piecesOf(gist: string): string[] {
  const count = Math.max(1, 1 + Math.ceil((gist.length - pieceLength) / pieceStep));
  const pieces = Array.from({ length: count }, (_, at) =>
    beginningOf(gist.slice(at * pieceStep), pieceLength),
  );
  return pieces.filter((piece) => piece !== "");
}

/** Returns at most `lengthMax` UTF-16 units of the payload's text, without ids; empty if there is none. */
export function gistOf(entry: Entry, lengthMax: number): string {
  if (!isSearchable(entry)) return "";
  return beginningOf(gistPassages(entryTextOf(entry)).map(labelledText).join("\n"), lengthMax);
}

/** A framework repeats earlier messages in its entries. Each entry stands for the messages that it has added. */
export function gistPassages({ passages, source }: EntryText): readonly Passage[] {
  const contents = passages.filter(({ kind }) => kind === "content");
  const newestId = contents.findLast(({ message }) => message.id !== "")?.message.id;
  if (source === undefined || newestId === undefined) return contents;
  return contents.filter(({ message }) =>
    source.isState ? message.id === newestId : message.id !== "" || !message.mayRepeat,
  );
}

export function beginningOf(text: string, lengthMax: number): string {
  return text.trim().slice(0, lengthMax).toWellFormed();
}
