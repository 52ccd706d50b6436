/**
 * Checks the body of a page's request, and the messages that move in.
 *
 * @module
 */

import type { UiMessage, UiPart } from "../../../core/ui-message/message.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { isObject } from "../../json.ts";
import { isUsableFile } from "./file-address.ts";
import { isTyped } from "./history.ts";
import { ChatRefusal } from "./refusal.ts";

export interface ChatRequest {
  readonly chatId: string;
  readonly message: UiMessage;
  /** The page's copy of the answer before a question. It may have decisions and tool outputs that the page has not sent yet. */
  readonly previous: UiMessage | undefined;
  /** Null for a first message, and undefined for the end of the stored branch. */
  readonly parentId: string | null | undefined;
  readonly trigger: "submit-message" | "regenerate-message" | undefined;
  readonly messageId: string | undefined;
  /** The limit of the decisions and tool outputs that the page adds to an answer. */
  readonly addedBytesMax: number;
}

const idLengthMax = 1024;
/** Deeper values overflow the stack of some reader. */
const depthMax = 100;

export function requestOf(body: unknown, maxMessageBytes: number): ChatRequest {
  if (!isObject(body)) throw bad("the body is no object: give { id, messages } or { id, message }");
  const { id, message, messages = [], parentId, trigger, messageId } = body;
  if (!Array.isArray(messages)) throw bad("messages is no list: give the page's UI messages");
  if (message === undefined && messages.length === 0)
    throw bad("the body has no message: give message or messages");
  if (trigger !== undefined && trigger !== "submit-message" && trigger !== "regenerate-message")
    throw bad("trigger is unknown: give submit-message or regenerate-message, or leave it out");
  const before: unknown = message === undefined ? messages.at(-2) : undefined;
  const hasAnswerBefore = isObject(before) && before["role"] === "assistant";
  return {
    chatId: checkedId("id", id),
    message: pageMessage(
      message === undefined ? "the last of messages" : "message",
      message ?? messages.at(-1),
      maxMessageBytes,
    ),
    previous:
      hasAnswerBefore && hasPageChanges(before)
        ? pageMessage("the answer before the question", before, maxMessageBytes)
        : undefined,
    parentId: parentId === undefined || parentId === null ? parentId : checkedId("parentId", parentId),
    trigger,
    messageId: messageId === undefined || messageId === null ? undefined : checkedId("messageId", messageId),
    addedBytesMax: maxMessageBytes,
  };
}

function hasPageChanges({ parts }: Record<string, unknown>): boolean {
  return Array.isArray(parts) && parts.some((part) => isObject(part) && "toolCallId" in part);
}

export function checkedId(field: string, id: unknown): string {
  if (typeof id === "string" && id !== "" && id.length <= idLengthMax) return id;
  const given = typeof id === "string" ? `has ${id.length} characters` : `is of type ${typeof id}`;
  throw bad(`${field} ${given}: give text of 1 to ${idLengthMax} characters`);
}

function pageMessage(field: string, given: unknown, bytesMax: number): UiMessage {
  // The server has written most of an answer, so only the page's additions count.
  const isAnswer = isObject(given) && given["role"] === "assistant";
  const message = checkedMessage(field, given, isAnswer ? Infinity : bytesMax);
  checkedId(`the id of ${field}`, message.id);
  if (message.role === "system")
    throw bad(`${field} has the role system: give instructions to the model on the server`);
  if (message.role === "user") for (const part of message.parts) checkQuestionPart(field, part);
  if (message.role === "user" && message.parts.length === 0)
    throw bad(`${field} has no parts: give a text or a file`);
  return message;
}

/** Refuses a part that the SDK can give to no model. */
function checkQuestionPart(field: string, part: UiPart): void {
  const { type, text } = part;
  if (type === "text" ? typeof text === "string" : type.startsWith("data-")) return;
  if (type === "file" && isUsableFile(part)) return;
  throw bad(
    `${field} has an unusable part of type ${JSON.stringify(type.slice(0, 64))}: give text, data, or a file with mediaType and an absolute url that a server can load, or a data URL with base64`,
  );
}

/** Returns a copy with the fields of a `UIMessage`. A missing id becomes the empty one. */
export function checkedMessage(field: string, given: unknown, bytesMax: number): UiMessage {
  if (!isObject(given)) throw bad(`${field} is no object: give a UI message`);
  const { id = "", role, metadata, parts } = given;
  if (id !== "") checkedId(`the id of ${field}`, id);
  if (role !== "user" && role !== "assistant" && role !== "system")
    throw bad(`${field} has an unknown role: give user or assistant`);
  if (!Array.isArray(parts) || !parts.every(isTyped))
    throw bad(`${field} has no list of parts with a type: give UI messages, not model messages`);
  if (isDeeper([metadata, parts], depthMax))
    throw bad(`${field} is nested too deeply: give at most ${depthMax} levels`);
  const json = JSON.stringify({ id, role, metadata, parts });
  checkSize(field, json, bytesMax);
  return JSON.parse(json) as UiMessage;
}

export function checkSize(field: string, json: string, bytesMax: number): void {
  const bytes = json.length * 3 > bytesMax ? encodeUtf8(json).length : 0;
  if (bytes > bytesMax)
    throw new ChatRefusal(
      413,
      `${field} has ${bytes} bytes, and the limit is ${bytesMax}: send a smaller file, or its address`,
    );
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levels === 0 || Object.values(value).some((member) => isDeeper(member, levels - 1));
}

function bad(message: string): ChatRefusal {
  return new ChatRefusal(400, message);
}
