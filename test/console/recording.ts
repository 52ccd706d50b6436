/**
 * The files that scripts/record-conversations.ts writes: a line with the framework's own report, then a line for each entry.
 *
 * @module
 */

import { readdirSync, readFileSync } from "node:fs";
import { create } from "@bufbuild/protobuf";
import { saltMetadataName } from "../../src/core/entry.ts";
import { utf8Of } from "../../src/core/readable-payload.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";

export interface Report {
  readonly name: string;
  readonly context: string;
  /**
   * The history as the framework returns it, a line for each part: `ROLE: TEXT`, `reasoning: TEXT`, `call ID NAME JSON`,
   * `result ID TEXT`, `error ID TEXT`, `file MEDIA-TYPE`, `notice`, and after the parts of a message `tokens INPUT OUTPUT MODEL`.
   */
  readonly reported: readonly string[];
}

export interface Recording extends Omit<Report, "context"> {
  readonly entries: readonly Entry[];
}

export interface EntryLine {
  readonly key: string;
  readonly ms: number;
  readonly metadata: Record<string, string>;
  readonly text?: string;
  readonly base64?: string;
  readonly erased?: true;
}

const folder = `${import.meta.dir}/recordings`;

export async function writeRecording(
  { name, reported }: Report,
  entries: readonly Entry[],
  home: string,
): Promise<void> {
  await writeLines(`${folder}/${name}.jsonl`, [{ reported }, ...entries.map(lineOf)], home);
}

/** The path `home` is replaced, so that a recording says nothing about the machine. */
export async function writeLines(path: string, lines: readonly object[], home: string): Promise<void> {
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  await Bun.write(path, text.replaceAll(home, "/garden").replaceAll(home.replaceAll(/\W/g, "-"), "-garden"));
}

export function lineOf({ key, appendedAtNs, metadata, payload, erased }: Entry): EntryLine {
  const text = key === "line:attachment" ? withoutAttachment(payload) : utf8Of(payload);
  return {
    key,
    ms: Number(appendedAtNs / 1_000_000n),
    metadata: Object.fromEntries(Object.entries(metadata).filter(([each]) => each !== saltMetadataName)),
    ...(erased ? { erased: true } : text === undefined ? { base64: payload.toBase64() } : { text }),
  };
}

export function entryOf({ key, ms, metadata, text = "", base64, erased }: EntryLine, index: number): Entry {
  const payload = base64 === undefined ? new TextEncoder().encode(text) : Uint8Array.fromBase64(base64);
  const facts = { sequence: BigInt(index + 1), appendedAtNs: BigInt(ms) * 1_000_000n };
  return create(EntrySchema, { key, metadata, payload, ...facts, ...(erased && { erased: {} }) });
}

/** Claude's attachments have its prompts, and facts about the machine. Only their type stays. */
function withoutAttachment(payload: Uint8Array): string {
  const line = JSON.parse(utf8Of(payload) ?? "") as { readonly attachment: { readonly type: string } };
  return JSON.stringify({ ...line, attachment: { type: line.attachment.type }, rendered: undefined });
}

export function readRecording(name: string): Recording {
  const [head = "", ...lines] = readFileSync(`${folder}/${name}.jsonl`, "utf8").trimEnd().split("\n");
  const entries = lines.map((line, at) => entryOf(JSON.parse(line) as EntryLine, at));
  return { ...(JSON.parse(head) as Pick<Report, "reported">), name, entries };
}

export function allRecordings(): Recording[] {
  return readdirSync(folder)
    .toSorted()
    .map((file) => readRecording(file.replace(/\.jsonl$/, "")));
}
