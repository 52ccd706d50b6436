/**
 * The part of a framework's entry that people search for, without its bookkeeping.
 *
 * @module
 */

import { labelsMetadataName } from "../../adapters/labels.ts";
import { userMetadataName } from "../../adapters/user.ts";
import { type Entry, reservedMetadataPrefix } from "../../core/entry.ts";
import { typeName } from "../../core/readable-payload.ts";
import { isJsonObject, type JsonObject } from "../../core/json-values.ts";
import { parseExactJson } from "../../core/exact-json.ts";
import type { Json } from "../../core/json-view.ts";
import type { Message, Part } from "../message.ts";

/** One value of the payload. */
export interface Content {
  readonly value: unknown;
  readonly label?: string;
  /** Tells equal texts of different messages apart. Empty for a copy that does not say which message it repeats. */
  readonly messageId: string;
  /** True if no other entry repeats the value. */
  readonly isUnique?: boolean;
  /** True for the instructions of a model, where the value itself does not tell. */
  readonly isInstruction?: boolean;
}

export interface FrameworkEntry {
  readonly contents: readonly Content[];
  /** The texts that have words in place of the key and the metadata, where these are the adapter's. */
  readonly header?: readonly string[];
  /** True if the contents have no bookkeeping left, so that a member such as `role` is the user's. */
  readonly isVerbatim?: boolean;
  /** True for the span of a tool, whose name, arguments and result are shown together. */
  readonly isToolCall?: boolean;
  /** Which messages other entries have brought: `all`, as in a saved state, or the `unnamed`, whose `messageId` is empty. */
  readonly copies?: "all" | "unnamed";
  /** True if the contents are an agent's state: messages with ids of their own, the newest last, among other values. */
  readonly isState?: boolean;
  /** True if the contents are the requests and answers of models: with their settings and history, and often in several forms. */
  readonly isTraced?: boolean;
  /** Returns the value that a record of the framework's serializer stands for; undefined for any other object. */
  readonly unwrap?: (record: JsonObject) => unknown;
  /** True for the chunks of a stream, and for the message that repeats a stream. */
  readonly isStreamed?: boolean;
  /** Of chunks of the AI SDK: the sequence at which their producer began. */
  readonly stream?: number;
  /** Of an answer of the AI SDK's chat store: the `stream` of the chunks that it repeats. */
  readonly endedStream?: number;
}

/** Returns undefined for an entry of another format. `json` is the decoded payload. */
export type WordsOf = (entry: Entry, json: unknown) => FrameworkEntry | undefined;

const decoder = new TextDecoder();

/** Returns a content for each message, with all that `show` prints of it. It is for an entry with `isVerbatim`. */
export function contentsOf(
  messages: readonly (Pick<Message, "parts"> & { readonly role?: string })[],
  messageId: string,
): Content[] {
  return messages.map(({ role, parts }) => ({
    value: parts.map(searchedValueOf),
    messageId,
    isInstruction: role === "system",
  }));
}

function searchedValueOf(part: Part): unknown {
  switch (part.kind) {
    case "text":
    case "reasoning":
      return part.text;
    case "call":
      return [part.name, valueOf(part.arguments)];
    case "result":
      return [part.name, valueOf(part.value)];
    case "data":
      return valueOf(part.value);
    case "file":
      return [part.name, part.url];
    case "notice":
      // Other notices are the reader's own words.
      return part.isError === true ? part.text : null;
  }
}

function valueOf(json: Json): unknown {
  const text = decoder.decode(json);
  return text.startsWith('"') ? JSON.parse(text) : parseExactJson(text);
}

/** Tells if a member has the arguments or the result of a tool. Its own members are the user's, whatever their names. */
export function isToolValue(holder: JsonObject, member: string): boolean {
  if (member === "args" || member === "arguments") return "name" in holder || "toolCallId" in holder;
  if (member === "input")
    return ("name" in holder && "id" in holder && "type" in holder) || "toolCallId" in holder;
  if (member === "response") return "name" in holder;
  if (member === "output") return "toolCallId" in holder && holder["type"] !== "tool-result";
  const isResult = "tool_call_id" in holder || "tool_use_id" in holder;
  return member === "content" && isResult && typeof holder[member] === "string";
}

export function metadataValue({ metadata }: Entry, wanted: string): string | undefined {
  return metadata.find(([name]) => name === wanted)?.[1];
}

/** Tells if any adapter may add metadata of this name to its entries. */
export function isAdapterMetadata(name: string): boolean {
  return name === userMetadataName || name === labelsMetadataName;
}

/** An entry with further metadata is not the adapter's, whatever its key is. */
export function hasOnlyMetadata({ metadata }: Entry, ...names: string[]): boolean {
  return metadata.every(
    ([name]) => names.includes(name) || name === typeName || name.startsWith(reservedMetadataPrefix),
  );
}

/** `names` are separated by spaces. */
export function hasMembers(object: JsonObject, names: string): boolean {
  return names.split(" ").every((name) => name in object);
}

/** Returns the objects of a list; none for any other value. */
export function objectsIn(list: unknown): JsonObject[] {
  return Array.isArray(list) ? list.filter(isJsonObject) : [];
}
