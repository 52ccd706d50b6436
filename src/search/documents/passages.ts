/**
 * The texts of an entry that have its words.
 *
 * @module
 */

import { type Entry, reservedMetadataPrefix } from "../../core/entry.ts";
import { lastResult } from "../../core/last-result.ts";
import { documentLimits } from "./document-limits.ts";
import { decodedPayload, embeddedJson, isJsonObject, scalarText } from "./payload.ts";
import { isPart } from "./split-values.ts";

export interface Passage {
  /** The name of the JSON member, if that says something, as `invoice` does and `text` does not. */
  readonly label: string;
  readonly text: string;
  /** False for the key and metadata values. */
  readonly isPayload: boolean;
}

const wordlessMetadata: ReadonlySet<string> = new Set(["content-type", "vector", "vector-model"]);
const structuralNames: ReadonlySet<string> = new Set(
  "args arguments body content data id input kwargs message messages output parts role text type value".split(
    " ",
  ),
);

export function labelledText({ label, text }: Passage): string {
  if (label === "") return text;
  return text === "" ? `${label}:` : `${label}: ${text}`;
}

export const passagesOf: (entry: Entry) => readonly Passage[] = lastResult((entry: Entry): Passage[] => {
  const passages: Passage[] = [];
  let room: number = documentLimits.textLengthMax;
  const add = (label: string, text: string): void => {
    if (room <= 0 || (label === "" && text === "")) return;
    passages.push({ label: label.slice(0, room), text: text.slice(0, room), isPayload: true });
    room -= label.length + text.length;
  };
  const walk = (value: unknown, label: string, embeddings: number): void => {
    const text = scalarText(value);
    if (text !== undefined) {
      const embedded = embeddings < documentLimits.embeddingsMax ? embeddedJson(text) : undefined;
      if (embedded !== undefined) walk(embedded, label, embeddings + 1);
      else if (value !== null && text !== "") add(label, text);
    } else if (Array.isArray(value)) {
      if (value.length > 0) add(label, "");
      for (const item of value) walk(item, "", embeddings);
    } else if (isJsonObject(value)) {
      add(label, "");
      for (const name in value) walk(value[name], structuralNames.has(name) ? "" : name, embeddings);
    }
  };
  const { json, text = "" } = decodedPayload(entry);
  if (json === undefined) add("", text);
  else walk(json, "", 0);
  if (isPart(entry)) return passages;
  passages.push({ label: "", text: entry.key, isPayload: false });
  for (const [name, value] of entry.metadata)
    if (!wordlessMetadata.has(name) && !name.startsWith(reservedMetadataPrefix))
      passages.push({ label: "", text: value, isPayload: false });
  return passages;
});
