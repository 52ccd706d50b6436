/**
 * The entries of `adapters/ai-sdk/`: batches of a stream's events, and the message that a stream continues.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { isJsonObject, scalarText } from "../../../core/json-values.ts";
import { type FrameworkEntry, metadataValue } from "../words.ts";

export function aiSdkEntry(entry: Entry, json: unknown): FrameworkEntry | undefined {
  if (entry.key === "chunks" && Array.isArray(json)) {
    const producer = metadataValue(entry, "producer");
    if (producer === undefined || !/^\d+$/.test(producer) || metadataValue(entry, "batch") === undefined)
      return undefined;
    return {
      contents: joinedEvents(json).map((value) => ({ value, messageId: "" })),
      header: [],
      isStreamed: true,
      stream: Number(producer),
    };
  }
  if (entry.key !== "message" || !isJsonObject(json)) return undefined;
  const { id, role, parts, metadata, ...others } = json;
  if (Object.keys(others).length > 0) return undefined;
  if (typeof id !== "string" || role !== "assistant" || !Array.isArray(parts)) return undefined;
  const contents = [parts, metadata].map((value) => ({ value, messageId: id }));
  return { contents, isStreamed: true };
}

/** A model sends words in pieces, so the deltas that follow each other become one text. */
function joinedEvents(events: readonly unknown[]): unknown[] {
  const joined: unknown[] = [];
  let text = "";
  for (const event of events) {
    const delta = isJsonObject(event) ? event["delta"] : event;
    if (typeof delta === "string") {
      if (!delta.startsWith("data: [DONE]")) text += delta;
      continue;
    }
    joined.push(text);
    text = "";
    // The whole input of a tool follows its deltas.
    if (
      !isJsonObject(event) ||
      !/^(?:start|finish)|-(?:start|delta|end)$/.test(scalarText(event["type"]) ?? "")
    )
      joined.push(event);
  }
  return [...joined, text];
}
