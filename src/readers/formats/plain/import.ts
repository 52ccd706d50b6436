/**
 * Messages in the style of OpenAI, and conversations that hold a list of them.
 *
 * @module
 */

import { itemsOf } from "../../../core/json-scan.ts";
import { limits } from "../../../core/limits.ts";
import { Fields } from "../record-fields.ts";
import { type Draft, jsonContents, type Shape } from "../import-shape.ts";
import { chatUpdatedName } from "./chatgpt.ts";
import { shownMessages } from "./chatgpt-import.ts";
import { type OpenWebUiChat, openWebUiChatOf } from "./open-webui-import.ts";
import { roleOfSpeaker, shareGptJson, withoutPairs } from "./sharegpt.ts";

export const chatsPrefix = "chats/";
/** The key of the entry with the fields of a conversation beside its messages. */
export const conversationKey = "conversation";
/** The second is that of Claude's data export. */
export const listNames = ["messages", "chat_messages"];
const shareGptListNames = ["conversations", "conversation", "items"];
export const conversationIdNames = ["conversationid", "sessionid", "threadid", "chatid"];
export const contentNames = ["content", "tool_calls", "function_call", "parts", "text"];

/** Tells if an id is too long to be a counter, such as `7` or `train_7`, which other files have too. */
export function isLongId(id: string): boolean {
  return id.length >= 16 && !/^\D*\d{0,9}$/.test(id);
}

/** Tells if a conversation is stored below a folder although its `id` is unique. */
export function hasOnlyLongId(json: string): boolean {
  const fields = new Fields(json);
  return uniqueIdOf(fields) === undefined && isLongId(fields.text("id") ?? "");
}

export function isMessage(fields: Fields): boolean {
  return fields.text("role") !== undefined && contentNames.some((name) => fields.members.has(name));
}

/** Returns the messages of an array, or of an object with a list of them; undefined for any other record. */
function messagesOf(json: string, fields = new Fields(json)): Iterable<string> | undefined {
  const listName = listNameOf(fields) ?? "";
  if (listName === "mapping") return shownMessages(fields);
  const list = json.startsWith("[") ? json : fields.members.get(listName);
  const items = list?.startsWith("[") ? itemsOf(list, limits.jsonDepthMax) : undefined;
  return items !== undefined && shareGptListNames.includes(listName) ? withoutPairs(items) : items;
}

export function isConversation(json: string): boolean {
  const fields = new Fields(json);
  if (listNameOf(fields) === "chat_messages") return true;
  const [first] =
    json.startsWith("[") || listNameOf(fields) === "messages" ? (messagesOf(json, fields) ?? []) : [];
  return first !== undefined && isMessage(new Fields(first));
}

/** Tells if a record is a chat of ChatGPT, Open WebUI or ShareGPT; undefined if its list is empty. */
export function isExportedChat(json: string): boolean | undefined {
  const fields = new Fields(json);
  if (openWebUiChatOf(fields) !== undefined) return true;
  const messages = messagesOf(json, fields);
  if (messages === undefined || isMessage(fields)) return false;
  const first = Iterator.from(messages).take(4).toArray();
  return first.length === 0 ? undefined : first.some((each) => isExportedMessage(new Fields(each)));
}

/** Returns the name of a field that holds a list of chats. */
export function chatListNameOf(json: string): string | undefined {
  return [...new Fields(json).members].find(([, value]) => {
    const [first = ""] = value.startsWith("[") ? itemsOf(value, limits.jsonDepthMax) : [];
    return isConversation(first) || isExportedChat(first) === true;
  })?.[0];
}

function isExportedMessage(fields: Fields): boolean {
  if (fields.text("content.content_type") !== undefined) return fields.members.has("author");
  const role = roleOfSpeaker(fields.text("from") ?? fields.text("role") ?? "");
  return role !== undefined && ["value", ...contentNames].some((name) => fields.members.has(name));
}

/** Each record is a message, of the conversation that it names or else of `context`. */
export function messagesShape(context: string | undefined): Shape {
  return (json) => {
    const fields = new Fields(json);
    return [messageDraft(json, fields, fields.usual(conversationIdNames)[0] ?? context)];
  };
}

/** Each record is a conversation. One without an id is numbered, below `folder`. `earlierFolders` go first, by `id`. */
export function conversationsShape(folder: string, earlierFolders: ReadonlyMap<string, string>): Shape {
  let number = 0;
  const counts = new Map<string, number>();
  return function* (json) {
    number += 1;
    const outer = new Fields(json);
    const webUiChat = openWebUiChatOf(outer);
    if (webUiChat !== undefined) return yield* openWebUiDrafts(webUiChat, outer, `${folder}/${number}`);
    // ChatGPT's export can have a chat without its tree.
    const messages = messagesOf(json, outer) ?? (outer.members.has("update_time") ? [] : undefined);
    if (messages === undefined)
      throw new Error('the record has no list "messages"; to store each record whole, use --shape records');
    // Many files count their ids from 1.
    const [uniqueId, id = String(number)] = [uniqueIdOf(outer), outer.text("id")];
    const isShareGpt = isShareGptChat(outer);
    const named = uniqueId ?? `${earlierFolders.get(id) ?? folder}/${id}`;
    const context = isShareGpt ? unusedName(named, counts) : named;
    const kind = uniqueId !== undefined || isLongId(id) ? "chat" : "message";
    const listName = listNameOf(outer) ?? "";
    const system = isShareGpt ? outer.text("system") : undefined;
    const rest = outer.without(listName, ...(system === undefined ? [] : ["system"]));
    if (rest !== "{}")
      yield {
        ...jsonContents(rest),
        context,
        prefix: chatsPrefix,
        key: conversationKey,
        fields: outer,
        kind,
      };
    const mayShareId = uniqueId !== undefined && !isLongId(uniqueId) && listName === "messages";
    const tree = { parent: uniqueId ?? id, [chatUpdatedName]: outer.text("update_time") ?? "0" };
    const opening = system === undefined ? [] : [shareGptJson("system", JSON.stringify(system))];
    for (const message of [opening, messages].values().flatMap((list) => list)) {
      const fields = new Fields(message);
      const draft = { ...messageDraft(message, fields, context), outer, kind, mayShareId } as const;
      const from = shareGptListNames.includes(listName) ? fields.text("from") : undefined;
      if (listName !== "mapping")
        yield from === undefined ? draft : { ...draft, key: roleOfSpeaker(from) ?? from };
      else yield { ...draft, key: fields.text("author.role") ?? draft.key, metadata: { ...tree } };
      tree.parent = fields.text("id") ?? "";
    }
  };
}

/** A chat without an id is named after its first message, unless that has a counter as its id. */
function* openWebUiDrafts(chat: OpenWebUiChat, outer: Fields, numbered: string): Generator<Draft, void> {
  if (chat.isSharedCopy) return;
  const firstId = chat.messages[0]?.metadata["id"] ?? "";
  const context = chat.id ?? (isLongId(firstId) ? firstId : numbered);
  const common = { context, prefix: chatsPrefix, kind: "chat" } as const;
  yield { ...common, ...jsonContents(chat.rest), key: conversationKey, fields: outer };
  for (const message of chat.messages) yield { ...common, ...message, outer };
}

/** Data sets give one id to several chats. The second gets `~2` after its name. */
function unusedName(name: string, counts: Map<string, number>): string {
  const count = (counts.get(name) ?? 0) + 1;
  counts.set(name, count);
  return count === 1 ? name : unusedName(`${name}~${count}`, counts);
}

/** Returns a text that tells a conversation from others, and that further messages leave as it is if it has an id or two messages. */
export function conversationIdentity(json: string): string {
  const fields = new Fields(json);
  // Many conversations begin with the same system prompt.
  const [opening = json, reply = ""] = messagesOf(json, fields) ?? [];
  return uniqueIdOf(fields) ?? openWebUiChatOf(fields)?.id ?? `${opening}\0${reply}`;
}

function uniqueIdOf(conversation: Fields): string | undefined {
  const names = [...conversationIdNames, "uuid", ...(listNameOf(conversation) === "mapping" ? ["id"] : [])];
  // Each data set counts its chats from 1.
  return conversation.usual(names).find((id) => !(/^\d{1,9}$/.test(id) && isShareGptChat(conversation)));
}

function isShareGptChat(chat: Fields): boolean {
  const listName = listNameOf(chat) ?? "";
  if (listName !== "messages") return shareGptListNames.includes(listName);
  const [first = ""] = messagesOf("", chat) ?? [];
  return !isMessage(new Fields(first)) && isExportedMessage(new Fields(first));
}

function listNameOf(fields: Fields): string | undefined {
  const name = [...listNames, ...shareGptListNames].find((each) => fields.members.get(each)?.startsWith("["));
  return name ?? (fields.members.get("mapping")?.startsWith("{") ? "mapping" : undefined);
}

export function messageKeyOf(fields: Fields): string {
  return fields.text("role") ?? fields.text("sender") ?? fields.text("type") ?? "message";
}

function messageDraft(json: string, fields: Fields, context: string | undefined): Draft {
  const key = messageKeyOf(fields);
  return { ...jsonContents(json), context, prefix: chatsPrefix, key, fields, kind: "message" };
}
