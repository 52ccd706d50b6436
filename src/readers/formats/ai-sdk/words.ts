/**
 * The entries of `adapters/ai-sdk/`: batches of a stream's events, the message that a stream continues, and the chat store's.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { asObject, isJsonObject, scalarText } from "../../../core/json-values.ts";
import { type FrameworkEntry, metadataValue } from "../words.ts";
import { isTreeEntry } from "./chat-tree.ts";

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
      // The chat store has the whole answer too, which is the better hit.
      ...(metadataValue(entry, "node") !== undefined && { copies: "all" }),
    };
  }
  if (
    metadataValue(entry, "node") !== undefined &&
    isTreeEntry({ ...entry, metadata: Object.fromEntries(entry.metadata) })
  )
    return treeEntry(json, metadataValue(entry, "start"));
  if (entry.key !== "message" || !isJsonObject(json)) return undefined;
  const { id, role, parts, metadata, ...others } = json;
  if (Object.keys(others).length > 0) return undefined;
  if (typeof id !== "string" || role !== "assistant" || !Array.isArray(parts)) return undefined;
  const contents = [parts, metadata].map((value) => ({ value, messageId: id }));
  return { contents, isStreamed: true };
}

function treeEntry(json: unknown, start: string | undefined): FrameworkEntry {
  const { id, role, parts, metadata, run } = asObject(json);
  const { cause, error, toolCauses } = asObject(run);
  const values = [parts, metadata, cause ?? error, ...Object.values(asObject(toolCauses))].filter(
    (value) => value !== undefined,
  );
  return {
    contents: values.map((value) => ({ value, messageId: scalarText(id) ?? "" })),
    header: [],
    isStreamed: role === "assistant",
    ...(start !== undefined && { endedStream: Number(start) }),
  };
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
      !/^(?:start|finish|model-call)|-(?:start|delta|end)$/.test(scalarText(event["type"]) ?? "")
    )
      joined.push(event);
  }
  return [...joined, text];
}
