/**
 * The messages of a request in the form of OpenAI's Chat Completions.
 *
 * @module
 */

import { chatMessagesOf, type ChatPart, isImageAddress } from "../../client/chat-request.ts";
import { defined } from "../../core/defined.ts";
import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../core/json-values.ts";
import { textOf } from "../../core/json-view.ts";
import { roles } from "../../readers/formats/message-of.ts";
import { decoded } from "../../readers/formats/otel/attributes.ts";
import { itemsIn } from "../../readers/formats/otel/message-lists.ts";
import { fieldsOf } from "../../readers/formats/otel/span-messages.ts";
import { fileOf } from "../../readers/formats/parts.ts";
import { addressOf, type Attachment, type Message, type Part } from "../../readers/message.ts";

const chatRoles: readonly unknown[] = ["system", "developer", "user", "assistant", "tool", "function"];
/** Those of OpenAI, and of the servers that have its API. A framework adds others to its own messages. */
const chatMember =
  /^(?:role|content|name|tool_calls|tool_call_id|function_call|refusal|audio|annotations|reasoning(?:_content|_details)?|extra_content)$/;
/** Other providers have these beside the contents of a message or a block. */
const annotations = ["cache_control", "cachePoint", "citations", "providerOptions"];

export function isChatMessage(item: unknown): boolean {
  const fields = asObject(item);
  const { role, content, tool_calls: calls, tool_call_id: callId } = fields;
  const isCall = ({ type, function: called, custom }: JsonObject): boolean =>
    type === "custom" ? isJsonObject(custom) : typeof asObject(called)["arguments"] === "string";
  return (
    chatRoles.includes(role) &&
    !["type", "parts", "images", "toolCalls"].some((name) => name in fields) &&
    (Array.isArray(content) ? content.every(isChatBlock) : typeof (content ?? "") === "string") &&
    Array.isArray(calls ?? []) &&
    asList(calls).map(asObject).every(isCall) &&
    (role !== "tool" || typeof callId === "string")
  );
}

function isChatBlock(block: unknown): boolean {
  const fields = asObject(block);
  const type = firstText(fields["type"]) ?? "";
  if (type === "text" || type === "refusal") return typeof fields[type] === "string";
  return /^(?:(?:image|video|audio)_url|input_audio|file)$/.test(type) && isJsonObject(fields[type]);
}

/** Takes each message from the first of the lists that fits, where it is in this form. Adds to `lost` what a conversion drops. */
export function chatMessagesFrom(
  messages: readonly Message[],
  lists: readonly unknown[],
  lost: Set<string>,
): unknown[] {
  const items = lists.map(itemsIn).find((each) => fits(each, messages)) ?? [];
  const said = messages.flatMap((message, at): unknown[] => {
    const item = asObject(items[at - messages.length + items.length]);
    return hasOnlyChatMembers(item) && isChatMessage(item)
      ? [item]
      : converted(message, fieldsOf(item), lost);
  });
  return items.every(isChatMessage) ? said : withJoinedCalls(said.map(asObject));
}

function hasOnlyChatMembers(item: JsonObject): boolean {
  const isBare = (block: unknown): boolean => Object.keys(asObject(block)).length === 2;
  return Object.keys(item).every((name) => chatMember.test(name)) && asList(item["content"]).every(isBare);
}

/** A record may have the instructions apart from the list. */
function fits(items: readonly unknown[], messages: readonly Message[]): boolean {
  const apart = messages.length - items.length;
  if (items.length === 0 || (apart !== 0 && (apart !== 1 || messages[0]?.role !== "system"))) return false;
  return items.every((item, at) => {
    const named = firstText(fieldsOf(asObject(item))["role"])?.toLowerCase();
    return (
      named === undefined ||
      ((roles.get(named) ?? named) === "assistant") === (messages[at + apart]?.role === "assistant")
    );
  });
}

/** `fields` are those of the recorded message, if it is known. */
function converted({ role, parts }: Message, fields: JsonObject, lost: Set<string>): unknown[] {
  const blocks = asList(decoded(fields["content"] ?? fields["parts"])).map(asObject);
  for (const name of annotations) if ([fields, ...blocks].some((each) => Boolean(each[name]))) lost.add(name);
  if (fields["type"] === "reasoning") lost.add("reasoning");
  if (fields["type"] === "custom_tool_call") {
    const call = {
      id: fields["call_id"],
      type: "custom",
      custom: { name: fields["name"], input: fields["input"] },
    };
    return [{ role, content: null, tool_calls: [call] }];
  }
  const byFile = new Map(blocks.map((block) => [addressOf(fileOf(block)), block]));
  const carried = parts.flatMap((part) => chatPartOf(part, byFile, lost) ?? []);
  if (carried.length === 0 && (parts.length > 0 || fields["type"] === "reasoning")) return [];
  const name = "role" in fields ? firstText(fields["name"]) : undefined;
  return chatMessagesOf({ role, parts: carried }).map((message) => ({
    ...message,
    ...(message.role === "system" && fields["role"] === "developer" && { role: "developer" }),
    ...(message.role !== "tool" && defined({ name })),
  }));
}

function chatPartOf(
  part: Part,
  byFile: ReadonlyMap<string, JsonObject>,
  lost: Set<string>,
): ChatPart | undefined {
  const blank = { kind: part.kind, name: "", callId: "" };
  switch (part.kind) {
    case "text":
      return { ...blank, text: part.text };
    case "call":
      return { ...blank, name: part.name, callId: part.id, text: textOf(part.arguments) };
    case "result":
      if (part.isError) lost.add("the mark of a failed result");
      return { ...blank, callId: part.callId, text: textOf(part.value) };
    case "data":
      lost.add(`a part of the type ${part.label} (it is given as text)`);
      return { ...blank, text: textOf(part.value) };
    case "file":
      return {
        ...blank,
        name: part.name ?? "",
        text: addressOf(part),
        ...defined({ block: blockOf(part, byFile.get(addressOf(part)) ?? {}, lost) }),
      };
    default:
      lost.add(part.kind === "notice" ? "a notice of the framework" : part.kind);
      return undefined;
  }
}

/** Returns undefined if the address tells all. `recorded` is the block that the file is read from, or empty. */
function blockOf(file: Attachment, recorded: JsonObject, lost: Set<string>): ChatPart["block"] {
  if (isChatBlock(recorded) && Object.keys(recorded).length === 2) return recorded as ChatPart["block"];
  const { mediaType = firstText(recorded["modality"], recorded["type"]) ?? "", name } = file;
  const url = addressOf(file);
  const isLink = /^[a-z][\w+.-]*:\/\//i.test(url);
  const isImage = /image|file|document|audio|video|\//.test(mediaType)
    ? mediaType.includes("image")
    : isImageAddress(url);
  if (isImage && (isLink || url.startsWith("data:")))
    return { type: "image_url", image_url: { url, ...defined({ detail: firstText(recorded["detail"]) }) } };
  if (!isLink) return undefined;
  lost.add("the address of a file (it is given as file_data)");
  return { type: "file", file: { ...defined({ filename: name }), file_data: url } };
}

/** OpenAI's Responses API has an item for each call. Here a result must follow the message that has its call. */
function withJoinedCalls(messages: readonly JsonObject[]): JsonObject[] {
  const joined: JsonObject[] = [];
  for (const message of messages) {
    const last = joined.at(-1);
    if (last?.["tool_calls"] === undefined || message["content"] !== null) joined.push(message);
    else
      joined[joined.length - 1] = {
        ...last,
        tool_calls: [last, message].flatMap((each) => asList(each["tool_calls"])),
      };
  }
  return joined;
}
