/**
 * What a watch over server-sent events says, in the words of docs/api-reading.md.
 *
 * @module
 */

import { type JsonValue, toJson } from "@bufbuild/protobuf";
import { assert } from "../../core/assert.ts";
import { formatEventId } from "../../core/cursor.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import {
  EntrySchema,
  FrontierSchema,
  SkippedSchema,
  type WatchEvent,
  WatchEventSchema,
} from "../../gen/converge/context/v1/context_pb.ts";
import type { StoredEntry } from "../../ledger/store-port.ts";
import type { ProofItem } from "../../ledger/watcher.ts";
import { entryJson } from "./rest/answers.ts";
import { entryMessage, proofEvent } from "../messages.ts";

export function entryEvents(entries: readonly StoredEntry[]): Uint8Array {
  const texts = entries.map((entry) => entryEvent(entry, toJson(EntrySchema, entryMessage(entry))));
  return encodeUtf8(texts.join(""));
}

/** Like {@link entryEvents}, for people and for pages without a client: text and JSON are what they are, not base64. */
export function readableEvents(entries: readonly StoredEntry[]): Uint8Array {
  return encodeUtf8(
    entries.map((entry) => `${idField(entry)}${eventText("entry", entryJson(entry))}`).join(""),
  );
}

export function proofEvents(items: readonly ProofItem[]): Uint8Array {
  const texts = items.map((item) => {
    const event = proofEvent(item);
    return item.kind === "entry"
      ? entryEvent(item.entry, toJson(WatchEventSchema, event))
      : unnumberedEvent(item.kind, controlJson(event));
  });
  return encodeUtf8(texts.join(""));
}

export function resetEvent(sequence: number): Uint8Array {
  return encodeUtf8(unnumberedEvent("reset", { sequence: String(sequence) }));
}

/** Tells a client that was sent no entry where it is, with the id that brings it back there. */
export function cursorEvent(id: string, sequence: number): Uint8Array {
  return encodeUtf8(`id: ${id}\n${unnumberedEvent("cursor", { sequence: String(sequence) })}`);
}

function entryEvent(entry: StoredEntry, data: JsonValue): string {
  return `${idField(entry)}${unnumberedEvent("entry", data)}`;
}

/** Clients resume after it. */
function idField({ sequence, contentHash }: StoredEntry): string {
  return `id: ${formatEventId(sequence, contentHash)}\n`;
}

function unnumberedEvent(name: string, data: JsonValue): string {
  return eventText(name, JSON.stringify(data));
}

export function eventText(name: string, json: string): string {
  return `event: ${name}\ndata: ${json}\n\n`;
}

function controlJson({ control }: WatchEvent): JsonValue {
  if (control.case === "frontier") return toJson(FrontierSchema, control.value);
  assert(
    control.case === "skipped",
    "what is no entry is a frontier or stands for entries that were skipped",
  );
  return toJson(SkippedSchema, control.value);
}
