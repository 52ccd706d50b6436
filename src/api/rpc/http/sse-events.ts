/**
 * What a watch over server-sent events says, in the words of docs/reference/http.md.
 *
 * @module
 */

import { toJsonString } from "@bufbuild/protobuf";
import { assert } from "../../../core/assert.ts";
import { formatEventId } from "../../../core/cursor.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import {
  EntrySchema,
  FrontierSchema,
  SkippedSchema,
  type WatchEvent,
  WatchEventSchema,
} from "../../../gen/converge/context/v1/context_pb.ts";
import type { StoredEntry } from "../../../record/ledger/store-port.ts";
import type { ProofItem } from "../../../record/ledger/watcher.ts";
import { entryJson } from "./rest/answers.ts";
import { entryMessage, proofEvent } from "../messages.ts";

export function entryEvents(entries: readonly StoredEntry[]): Uint8Array {
  return encodeUtf8(
    entries.map((entry) => entryEvent(entry, toJsonString(EntrySchema, entryMessage(entry)))).join(""),
  );
}

/** Like {@link entryEvents}, for people and for pages without a client: text and JSON are what they are, not base64. */
export function readableEvents(entries: readonly StoredEntry[]): Uint8Array {
  return encodeUtf8(entries.map((entry) => entryEvent(entry, entryJson(entry))).join(""));
}

export function proofEvents(items: readonly ProofItem[]): Uint8Array {
  const texts = items.map((item) => {
    const event = proofEvent(item);
    return item.kind === "entry"
      ? entryEvent(item.entry, toJsonString(WatchEventSchema, event))
      : eventText(item.kind, controlJson(event));
  });
  return encodeUtf8(texts.join(""));
}

export function resetEvent(sequence: number): Uint8Array {
  return encodeUtf8(eventText("reset", `{"sequence":"${sequence}"}`));
}

/** Tells a client that was sent no entry where it is, with the id that brings it back there. */
export function cursorEvent(id: string, sequence: number): Uint8Array {
  return encodeUtf8(`id: ${id}\n${eventText("cursor", `{"sequence":"${sequence}"}`)}`);
}

/** Clients resume after its id. */
function entryEvent({ sequence, contentHash }: StoredEntry, json: string): string {
  return `id: ${formatEventId(sequence, contentHash)}\n${eventText("entry", json)}`;
}

export function eventText(name: string, json: string): string {
  return `event: ${name}\ndata: ${json}\n\n`;
}

function controlJson({ control }: WatchEvent): string {
  if (control.case === "frontier") return toJsonString(FrontierSchema, control.value);
  assert(
    control.case === "skipped",
    "what is no entry is a frontier or stands for entries that were skipped",
  );
  return toJsonString(SkippedSchema, control.value);
}
