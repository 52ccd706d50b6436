/**
 * Turns a message of OpenTelemetry's GenAI conventions, OpenInference, OpenLLMetry, the AI SDK or OpenAI's API into a `Message`.
 *
 * @module
 */

import { parseExactJson } from "../../src/core/exact-json.ts";
import { isJsonObject, type JsonObject, objectAt, scalarText } from "../../src/search/documents/payload.ts";
import { jsonOf, type Message, type Part } from "../conversation/message.ts";

const roles: ReadonlyMap<string, string> = new Map([
  ["human", "user"],
  ["ai", "assistant"],
  ["model", "assistant"],
]);

/** Returns the value of a string that is JSON; any other value as it is. */
export function decoded(value: unknown): unknown {
  if (typeof value !== "string" || !/^\s*["[{]/.test(value)) return value;
  try {
    return parseExactJson(value);
  } catch {
    return value;
  }
}

/** `role` is for messages that name none. A value that is no list of messages, such as JSON that was cut off, is one message. */
export function messagesOf(value: unknown, role: string): Message[] {
  if (value === undefined || value === null) return [];
  return [decoded(value)].flat().map((item) => messageOf(item, role));
}

export function messageOf(value: unknown, defaultRole: string): Message {
  if (!isJsonObject(value)) return { role: defaultRole, parts: partsOf(value) };
  const message = isJsonObject(value["message"]) ? value["message"] : value;
  const named = text(message, "role") || defaultRole;
  const role = roles.get(named) ?? named;
  const content = message["parts"] ?? message["contents"] ?? message["content"];
  const callId = text(message, "tool_call_id") || (role === "tool" ? text(message, "id") : "");
  if (callId !== "" && message["parts"] === undefined) {
    const name = text(message, "name") || undefined;
    return { role, parts: [{ kind: "result", callId, name, value: jsonOf(content), isError: false }] };
  }
  const calls = [decoded(message["tool_calls"]) ?? message["function_call"] ?? []].flat();
  if (content === undefined && calls.length === 0 && message["role"] === undefined)
    return { role, parts: [partOf(message)] };
  return { role, parts: [...partsOf(blocksIn(content)), ...calls.filter(isJsonObject).map(callOf)] };
}

/** OpenLLMetry writes a list of content blocks as a string of JSON. */
function blocksIn(content: unknown): unknown {
  const list = decoded(content);
  const isBlock = (item: unknown): boolean => isJsonObject(item) && typeof item["type"] === "string";
  return Array.isArray(list) && list.length > 0 && list.every(isBlock) ? list : content;
}

export function partsOf(content: unknown): Part[] {
  return [content ?? []].flat().flatMap((item: unknown): Part[] => {
    if (isJsonObject(item)) return [partOf(item)];
    const prose = scalarText(item);
    if (prose === undefined) return [{ kind: "data", label: "content", value: jsonOf(item) }];
    return prose === "" ? [] : [{ kind: "text", text: prose }];
  });
}

function partOf(outer: JsonObject): Part {
  const part = isJsonObject(outer["message_content"]) ? outer["message_content"] : outer;
  const type = text(part, "type").replaceAll("-", "_");
  const prose = part["text"] ?? part["content"] ?? part["thinking"];
  if (typeof prose === "string" && /^(?:(?:input_|output_)?text|reasoning|thinking)$/.test(type))
    return { kind: type.endsWith("text") ? "text" : "reasoning", text: prose };
  if (type === "tool_call" || type === "tool_use") return callOf(part);
  if (type === "tool_call_response" || type === "tool_result") return resultOf(part);
  if (/^(?:blob|uri|file|image|image_url)$/.test(type)) {
    const image = objectAt(objectAt(part, "image"), "image");
    const url =
      text(part, "uri", "url", "file_id") || text(objectAt(part, "image_url"), "url") || text(image, "url");
    const data = text(part, "content", "data", "image");
    const isAddress = /^(?:https?|data):/.test(data);
    if (url !== "" || data !== "")
      return {
        kind: "file",
        name: text(part, "filename") || undefined,
        mediaType: text(part, "mime_type", "mediaType") || undefined,
        ...(url !== "" || isAddress ? { url: url || data } : { base64: data }),
      };
  }
  return { kind: "data", label: type || "content", value: jsonOf(part) };
}

export function callOf(outer: JsonObject): Part {
  const call = isJsonObject(outer["tool_call"]) ? outer["tool_call"] : outer;
  const called = isJsonObject(call["function"]) ? call["function"] : call;
  return {
    kind: "call",
    id: text(call, "id", "toolCallId"),
    name: text(called, "name", "toolName"),
    arguments: jsonOf(decoded(called["arguments"] ?? called["input"] ?? called["args"] ?? {})),
  };
}

function resultOf(part: JsonObject): Part {
  // The AI SDK wraps a result in its type.
  const output = objectAt(part, "output");
  const value = part["response"] ?? part["result"] ?? output["value"] ?? part["output"] ?? part["content"];
  return {
    kind: "result",
    callId: text(part, "id", "toolCallId", "tool_use_id"),
    name: text(part, "name", "toolName") || undefined,
    value: jsonOf(value),
    isError: text(output, "type").startsWith("error") || (part["isError"] ?? part["is_error"]) === true,
  };
}

function text(owner: JsonObject, ...names: readonly string[]): string {
  return names.map((name) => scalarText(owner[name] ?? undefined)).find(Boolean) ?? "";
}
