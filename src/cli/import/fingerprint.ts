import { hash } from "node:crypto";
import { fieldTimeNs } from "../../core/field-time.ts";
import { compactJson } from "../../core/json-lines/compact-json.ts";
import { Fields } from "../../readers/formats/record-fields.ts";
import { contentNames, conversationKey, isLongId } from "../../readers/formats/plain/import.ts";
import type { RecordKind } from "../../readers/formats/import-shape.ts";
import { withoutFileReferences } from "../resume/file-references.ts";
import { comparedFormOf } from "./secrets/comparison.ts";

/** The metadata in which earlier versions kept a row's date as it is written, if that may have the day or the month first. */
export const writtenTimeName = "written_time";

/** A record of the input, or a stored entry. */
export interface Compared {
  readonly key: string;
  readonly id: string | undefined;
  /** In ISO 8601, or as it is written. Only the rows of a table are compared by it. */
  readonly time?: string | undefined;
  /** Valid JSON. */
  readonly json: string;
}

/** Returns a hexadecimal digest that is equal for two exports of one record. It is never stored. */
export function fingerprintOf(kind: RecordKind, record: Compared): string {
  const start = kind === "transcript" ? geminiStartOf(record) : undefined;
  if (start !== undefined) return hash("sha256", start);
  // The hook leaves out secrets, and a session store gives its lines no metadata.
  if (kind === "transcript")
    return hash("sha256", comparedFormOf(withoutFileReferences(compactJson(record.json, Infinity) ?? "")));
  const compared = comparedParts(kind, record).map((json) => compactJson(json, Infinity));
  // Equal rows under the keys "january" and "february" are two records. Version 0.3.0 kept the spaces before a cell.
  const key = kind === "record" ? record.key.replaceAll(/\s/g, "") : "";
  return hash("sha256", JSON.stringify([record.id?.trim(), key, compared]));
}

/** Gemini CLI gives the first line other members when it converts an older chat. Returns undefined for any other line. */
function geminiStartOf({ key, json }: Compared): string | undefined {
  const line = key === "gemini-line:session" ? new Fields(json) : undefined;
  return line?.members.has("projectHash") ? `${line.text("sessionId")} ${line.text("startTime")}` : undefined;
}

/** Tells if an entry has the fields of a conversation, and not a message. */
export function isConversationEntry(kind: RecordKind, key: string): boolean {
  return kind === "chat" && key.endsWith(conversationKey);
}

/** Exports update the times and counters of a chat, and gain fields. Only its title and its words tell a change. */
function comparedParts(kind: RecordKind, record: Compared): string[] {
  if (kind === "table") return comparedCells(record);
  const { key, id = "", json } = record;
  if (kind !== "chat" && kind !== "message") return [json];
  const fields = new Fields(json);
  if (kind === "message" && !isLongId(id)) return fields.members.size === 0 ? [json] : givenMembers(fields);
  const membersOf = (names: readonly string[]): string[] =>
    names.flatMap((name) => fields.members.get(name) ?? []);
  if (isConversationEntry(kind, key)) return membersOf(["name", "title"]);
  const contents = membersOf(fields.text("text") === undefined ? contentNames : ["text"]);
  return contents.length === 0 ? [json] : [...membersOf(["role", "sender"]), ...contents];
}

/** Versions differ in the usage that they make of a row's cells, and in the cells that they keep under another name. */
function givenMembers({ members }: Fields): string[] {
  return [...members]
    .map(([name, json]) => [name.replace(/^original_/, ""), json] as const)
    .filter(([name]) => name !== "usage")
    .map(([name, json]) => `[${JSON.stringify(name)},${json}]`)
    .toSorted();
}

/** Flags decide the role and the user of a row, and the next export may have another status in its other cells. */
function comparedCells({ id = "", time = "", json }: Compared): string[] {
  const { members } = new Fields(json);
  const contents = contentNames.flatMap((name) => members.get(name) ?? []);
  const moment = isLongId(id) ? "" : String(fieldTimeNs(time) ?? time);
  return contents.length === 0 ? [json] : [JSON.stringify(moment), ...contents];
}
