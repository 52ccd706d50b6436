/**
 * The texts of an entry that have its words. A phrase does not span two of them.
 *
 * @module
 */

import { type Entry, reservedMetadataPrefix } from "../../../core/entry.ts";
import { lastResult } from "../../../core/last-result.ts";
import { frameworkEntryOf } from "../../../readers/formats/formats.ts";
import { type FrameworkEntry, isAdapterMetadata } from "../../../readers/formats/words.ts";
import type { EmbeddedValues } from "./entry-json.ts";
import { type Passage, PassageWriter, plainMessage } from "./passage-writer.ts";
import { decodedPayload } from "../../../core/payload.ts";
import { isPart } from "../../../core/split-values.ts";

export interface EntryText {
  readonly passages: readonly Passage[];
  /** The texts of the passages that are a model's instructions. */
  readonly instructions: readonly string[];
  /** Undefined for a plain entry. */
  readonly source: FrameworkEntry | undefined;
}

const wordlessMetadata: ReadonlySet<string> = new Set(["content-type", "vector", "vector-model"]);

export function labelledText({ label, text }: Passage): string {
  if (label === "") return text;
  return text === "" ? `${label}:` : `${label}: ${text}`;
}

export const entryTextOf: (entry: Entry) => EntryText = lastResult((entry: Entry) => readEntryText(entry));

/** `embedded` keeps the JSON inside strings for the fields. */
export function readEntryText(entry: Entry, embedded?: EmbeddedValues): EntryText {
  const { json, text } = decodedPayload(entry);
  const source = frameworkEntryOf(entry, json ?? text);
  const writer = new PassageWriter(source, embedded);
  if (source !== undefined) for (const content of source.contents) writer.addContent(content);
  else if (json !== undefined) writer.addJson(json);
  else writer.addText(text ?? "");
  const { passages, instructions } = writer;
  for (const header of source?.header ?? (isPart(entry) ? [] : headerOf(entry, source !== undefined)))
    passages.push({ label: "", text: header, kind: "header", message: plainMessage });
  return { passages, instructions, source };
}

/** The user that an adapter records would make every entry of a chat a hit. */
function headerOf({ key, metadata }: Entry, isOfFramework: boolean): string[] {
  const texts = [key];
  for (const [name, value] of metadata) {
    if (isOfFramework && isAdapterMetadata(name)) continue;
    if (!wordlessMetadata.has(name) && !name.startsWith(reservedMetadataPrefix)) texts.push(value);
  }
  return texts;
}
