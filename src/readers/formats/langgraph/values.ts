/**
 * Finds the messages in the value of a LangGraph channel, or in a write to it.
 *
 * @module
 */

import { sharedType } from "../../../adapters/langgraph/shared-value.ts";
import { asObject, isJsonObject } from "../../../core/json-values.ts";
import type { StoredValue } from "../format-reader.ts";
import { parseJson } from "../values.ts";
import { unpacked } from "./msgpack.ts";
import { recordValue } from "./words.ts";

export const mainChannel = "messages";
/** The channels of the functional API: a run's input, a task's result, the run's result, and the value saved for the next run. */
export const functional = {
  input: "__start__",
  task: "__return__",
  output: "__end__",
  saved: "__previous__",
} as const;
export const functionalChannels: ReadonlySet<string> = new Set(Object.values(functional));
/** The id of a `RemoveMessage` that empties the list. */
export const removeAllId = "__remove_all__";

const readableTypes = new Set(["json", "msgpack", "bytes", "bytearray", "null", sharedType]);
const openBracket = 0x5b;
const roleNames = new Set<unknown>(["user", "human", "assistant", "ai", "system", "developer"]);

export function typeOf({ metadata }: StoredValue): string {
  return metadata["type"] ?? "json";
}

export function hasReadableType(value: StoredValue): boolean {
  return readableTypes.has(typeOf(value));
}

export function isJsonList(value: StoredValue): boolean {
  return typeOf(value) === "json" && value.payload[0] === openBracket;
}

/** Takes a value of a readable type. Returns null for bytes, and undefined if the value is malformed or shared. */
export function decoded(value: StoredValue): unknown {
  const type = typeOf(value);
  if (type === "json") return parseJson(value.payload);
  if (type === sharedType) return undefined;
  return type === "msgpack" ? unpacked(value.payload) : null;
}

/** LangGraph's own channels have triggers, and copies of the state for tasks and subgraphs. */
export function isBookkeeping(namespace: string, channel: string): boolean {
  if (channel === mainChannel) return false;
  if (channel === functional.input) return namespace !== "";
  return /^(?:__|branch:|join:|start:)/.test(channel) && !functionalChannels.has(channel);
}

/** Returns the values that may be messages. */
export function elementsOf(channel: string, stored: unknown): unknown[] {
  const value = unwrapped(stored);
  if (value === null) return [];
  const object = asObject(value);
  // Python's class `Overwrite` is stored with its fields.
  const replacement = object["type"] === "__overwrite__" ? object["value"] : object["__overwrite__"];
  if (replacement !== undefined)
    return [{ type: "remove", id: removeAllId }, ...elementsOf(channel, replacement)];
  if (channel === mainChannel || (channel === functional.input && typeof value === "string"))
    return listOf(value).map((each) => (typeof each === "string" ? { role: "user", content: each } : each));
  if (Array.isArray(value) || "lc" in object) return listOf(value);
  if (functionalChannels.has(channel) && "role" in object) return [value];
  if (functionalChannels.has(channel) && mainChannel in object)
    return elementsOf(mainChannel, object[mainChannel]);
  // Such as the summary of Deep Agents, or the raw answer beside a structured output.
  return Object.values(object)
    .flat()
    .filter((member) => "lc" in asObject(member));
}

export function unwrapped(value: unknown): unknown {
  if (!isJsonObject(value)) return value;
  const inner = value["lg_name"] === "DeltaSnapshot" ? value["value"] : recordValue(value);
  return inner === undefined ? value : inner;
}

/** The reducer of messages also takes a single message, and pairs of a role and a content. */
function listOf(value: unknown): unknown[] {
  const list: unknown[] = Array.isArray(value) && !isPair(value) ? value : [value];
  return list.map((each) => (isPair(each) ? { role: each[0], content: each[1] } : each));
}

function isPair(value: unknown): value is [role: string, content: unknown] {
  return Array.isArray(value) && value.length === 2 && roleNames.has(value[0]);
}
