/**
 * The argument `page` of `recall`: where the next answer to a question begins.
 *
 * @module
 */

import { crc32 } from "node:zlib";

export interface QuestionPage {
  /** True if the hits are notes. */
  readonly isOfNotes: boolean;
  /** The page token of the search. */
  readonly token: string;
  /** The digests of the corrections on earlier pages. A correction can be a match, and also come before the entries that it corrects. */
  readonly corrections: readonly string[];
}

const notesMark = "n";
const correctionsMax = 200;

export function parsePage(page: string): QuestionPage {
  const isOfNotes = page.startsWith(notesMark);
  const [, token = "", digests = ""] =
    /^(.*?)((?:\.[\da-f]{8})*)$/s.exec(page.slice(isOfNotes ? 1 : 0)) ?? [];
  return { isOfNotes, token, corrections: digests.split(".").slice(1) };
}

export function pageText({ isOfNotes, token, corrections }: QuestionPage): string {
  return [`${isOfNotes ? notesMark : ""}${token}`, ...corrections.slice(-correctionsMax)].join(".");
}

export function digestOf(ref: string): string {
  return crc32(ref).toString(16).padStart(8, "0");
}

/** The place of a short answer. One batch of hits fills several answers. */
export interface ShortPage {
  readonly token: string;
  /** The number of the batch's groups in earlier answers. */
  readonly skip: number;
}

export function parseShortPage(page: string): ShortPage | undefined {
  const [, skip, token = ""] = /^s(\d{1,3}):(.*)$/s.exec(page) ?? [];
  return skip === undefined ? undefined : { token, skip: Number(skip) };
}

export function shortPageText({ token, skip }: ShortPage): string {
  return `s${skip}:${token}`;
}
