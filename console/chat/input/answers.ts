/**
 * The rows that have an input, and their names in the address.
 *
 * @module
 */

import type { MessagePlace } from "../../../src/client/feedback.ts";
import { parseSequence } from "../../context/jump.ts";
import type { Row } from "../../context/rows.ts";
import { placeOfRow } from "../message-place.ts";

/** True for an answer, also of a call that has failed, and for a summary that a model has written. */
export function hasInput({ turn }: Row): boolean {
  const { role, tokens, fromHistory } = turn?.message ?? {};
  return role === "assistant" ? fromHistory !== "example" : role === "summary" && tokens !== undefined;
}

/** Reads the parameters `input`, as CONTEXT@SEQUENCE, and `index`. Returns undefined if they are malformed. */
export function askedPlaceOf(parameters: URLSearchParams): MessagePlace | undefined {
  const [, context, digits = ""] = /^(.+)@(\d+)$/s.exec(parameters.get("input") ?? "") ?? [];
  const [sequence, index] = [parseSequence(digits), parameters.get("index") ?? ""];
  if (context === undefined || sequence === undefined || !/^\d{0,6}$/.test(index)) return undefined;
  return { context, sequence, index: index === "" ? undefined : Number(index) };
}

/** Without an index, it is the last answer of the entry. */
export function rowAt(rows: readonly Row[], wanted: MessagePlace, contextId: string): Row | undefined {
  return rows.findLast((row) => {
    const { context, sequence, index } = placeOfRow(row, contextId);
    const isInEntry = sequence === wanted.sequence && context === wanted.context;
    return isInEntry && (wanted.index === undefined ? hasInput(row) : index === wanted.index);
  });
}

/** Returns the page's address with the input of a message, or without any. */
export function inputLink(page: URL, place: MessagePlace | undefined): string {
  const link = new URL(page);
  for (const name of ["input", "index"]) link.searchParams.delete(name);
  if (place !== undefined) link.searchParams.set("input", `${place.context}@${place.sequence}`);
  if (place?.index !== undefined) link.searchParams.set("index", `${place.index}`);
  return link.href;
}
