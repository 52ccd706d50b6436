/**
 * Reads the messages of OpenTelemetry's GenAI conventions, OpenInference and OpenLLMetry. Content blocks in the form of a provider or
 * of the AI SDK are read as in conversations.
 *
 * @module
 */

import { encodeUtf8 } from "../../../core/utf8.ts";
import {
  asList,
  asObject,
  firstText,
  isJsonObject,
  type JsonObject,
  scalarText,
} from "../../../core/json-values.ts";
import { jsonOf, type Message, type Part } from "../../message.ts";
import { roles } from "../message-of.ts";
import * as provider from "../parts.ts";
import { parseJson } from "../values.ts";

/** Returns the value of a string that is JSON; any other value as it is. */
export function decoded(value: unknown): unknown {
  if (typeof value !== "string" || !/^\s*["[{]/.test(value)) return value;
  return parseJson(encodeUtf8(value.toWellFormed())) ?? value;
}

/** `role` is for messages that name none. A value that is no list of messages, such as JSON that was cut off, is one message. */
export function messagesOf(value: unknown, role: string): Message[] {
  if (value === undefined || value === null) return [];
  return [decoded(value)].flat().map((item) => messageOf(item, role));
}

export function messageOf(value: unknown, defaultRole: string): Message {
  if (!isJsonObject(value)) return { role: defaultRole, parts: partsOf(value) };
  const message = asObject(value["message"] ?? value);
  const named = firstText(message["role"]) ?? defaultRole;
  const role = roles.get(named) ?? named;
  const content = message["parts"] ?? message["contents"] ?? message["content"];
  const callId = firstText(message["tool_call_id"], role === "tool" && message["id"]);
  const hasResults = asList(content).some((block) => asObject(block)["type"] === "tool-result");
  if ((callId !== undefined || role === "tool") && message["parts"] === undefined && !hasResults)
    return { role, parts: resultOf(callId, message["name"], content) };
  const calls = [decoded(message["tool_calls"]) ?? message["function_call"] ?? []].flat();
  if (content === undefined && calls.length === 0 && message["role"] === undefined)
    return { role, parts: partsOf(value) };
  return { role, parts: [...partsOf(blocksIn(content)), ...calls.filter(isJsonObject).map(callOf)] };
}

function resultOf(id: unknown, name: unknown, value: unknown): Part[] {
  return value === undefined
    ? []
    : provider.resultParts(firstText(id) ?? "", firstText(name), decoded(value), false);
}

/** OpenLLMetry writes a list of content blocks as a string of JSON. */
function blocksIn(content: unknown): unknown {
  const list = decoded(content);
  const isBlock = (item: unknown): boolean => typeof asObject(item)["type"] === "string";
  return Array.isArray(list) && list.length > 0 && list.every(isBlock) ? list : content;
}

export function partsOf(content: unknown): Part[] {
  return [content ?? []].flat().flatMap((item: unknown): Part[] => {
    if (!isJsonObject(item)) return provider.partsOf([scalarText(item) ?? item]);
    const block = asObject(item["message_content"] ?? item);
    const { type, content: inner, id, name, response, result, uri, image } = block;
    if (typeof inner === "string" && (type === "text" || type === "reasoning" || type === "thinking"))
      return provider.prose(type === "text" ? type : "reasoning", inner);
    if (type === "tool_call") return [callOf(block)];
    if (type === "tool_call_response") return resultOf(id, name, response ?? result);
    if (type === "blob" || type === "uri") return [provider.fileOf({ ...block, data: inner, url: uri })];
    // OpenInference nests the address of an image twice.
    return provider.partsOf({ ...block, image: asObject(image)["image"] ?? image });
  });
}

export function callOf(outer: JsonObject): Part {
  const call = asObject(outer["tool_call"] ?? outer);
  const called = asObject(call["function"] ?? call);
  const given = called["arguments"] ?? called["input"] ?? called["args"] ?? {};
  return { ...provider.callOf(call), arguments: jsonOf(decoded(given)) };
}
