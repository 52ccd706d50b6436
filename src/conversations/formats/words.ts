/**
 * The part of a framework's entry that people search for, without its bookkeeping.
 *
 * @module
 */

import { type Entry, reservedMetadataPrefix } from "../../core/entry.ts";
import { typeName } from "../../core/readable-payload.ts";
import type { Framework } from "./formats.ts";
import { isJsonObject, type JsonObject } from "../../search/documents/payload.ts";

/** One value of the payload. */
export interface Content {
  readonly value: unknown;
  readonly label?: string;
  /** Tells equal texts of different messages apart. Empty for a copy that does not say which message it repeats. */
  readonly messageId: string;
  /** True if no other entry repeats the value. */
  readonly isUnique?: boolean;
}

export interface FrameworkEntry {
  readonly framework: Framework | "langgraph-store" | "telemetry" | "chatgpt";
  readonly contents: readonly Content[];
  /** The texts that have words in place of the key and the metadata, where these are the adapter's. */
  readonly header?: readonly string[];
  /** True if the contents have no bookkeeping left, so that a member such as `role` is the user's. */
  readonly isVerbatim?: boolean;
  /** True for the span of a tool, whose name, arguments and result are shown together. */
  readonly isToolCall?: boolean;
  /** Of chunks of the AI SDK: the sequence at which their producer began. */
  readonly stream?: number;
}

/** Returns undefined for an entry of another format. `json` is the decoded payload. */
export type WordsOf = (entry: Entry, json: unknown) => FrameworkEntry | undefined;

export function metadataValue({ metadata }: Entry, wanted: string): string | undefined {
  return metadata.find(([name]) => name === wanted)?.[1];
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
