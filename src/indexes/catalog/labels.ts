/**
 * The labels of a context's id, which are its parts between slashes, and the ids of users that they may hold.
 *
 * @module
 */

import { idOf } from "../../adapters/names.ts";
import { adkUserOf } from "../../readers/formats/adk/copies.ts";
import { percentDecoded } from "../../readers/formats/values.ts";

/** One way to read a label: `user_42` has the id `42` with the affix `user`. */
export interface LabelReading {
  readonly id: string;
  /** In lower case. */
  readonly affixes: readonly string[];
}

const leadingWord = /^([a-z]{2,})[-_.:=#|/ ]+(.+)$/is;
const trailingWord = /^(.+)[-_:=#|/ ]([a-z]{3,})$/is;

export function labelsOf(contextId: string): string[] {
  return contextId.replace(/\/$/, "").split("/").map(decodedLabel);
}

export function decodedLabel(label: string): string {
  return idOf(label) ?? percentDecoded(label);
}

/** Takes up to two words off the beginning, and one off the end. The whole label is the first reading. */
export function readingsOf(label: string): LabelReading[] {
  const readings: LabelReading[] = [{ id: label, affixes: [] }];
  for (const { id, affixes } of readings) {
    const [, word = "", rest] = leadingWord.exec(id) ?? [];
    if (rest !== undefined && affixes.length < 2)
      readings.push({ id: rest, affixes: [...affixes, word.toLowerCase()] });
  }
  return readings.flatMap((reading) => {
    const [, rest, word = ""] = trailingWord.exec(reading.id) ?? [];
    if (rest === undefined) return [reading];
    return [reading, { id: rest, affixes: [...reading.affixes, word.toLowerCase()] }];
  });
}

/** Tells if the id has the form of a namespace of LangGraph's store, or of a user's state or memory in ADK. */
export function isStoreContext(contextId: string): boolean {
  return contextId.endsWith("/") || adkUserOf(contextId) !== undefined;
}

/** Only the labels of stores are read without their affixes. */
export function idsInLabels(contextId: string): string[] {
  const labels = labelsOf(contextId);
  return contextId.endsWith("/") ? labels.flatMap(readingsOf).map(({ id }) => id) : labels;
}
