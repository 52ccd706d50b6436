/**
 * An entry as a line of a recording.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { saltMetadataName } from "../../src/core/entry.ts";
import { utf8Of } from "../../src/core/readable-payload.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";

export interface EntryLine {
  readonly key: string;
  readonly ms: number;
  readonly metadata: Record<string, string>;
  readonly text?: string;
  readonly base64?: string;
  readonly erased?: true;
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
