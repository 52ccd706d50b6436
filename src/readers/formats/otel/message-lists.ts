/**
 * Reads the messages of a list, of a model's request and of its response.
 *
 * @module
 */

import { asList, asObject, isJsonObject, objectAt } from "../../../core/json-values.ts";
import type { Caveat } from "../../caveat.ts";
import { dataPart, type Message, type Part } from "../../message.ts";
import { resultParts } from "../parts.ts";
import { finishIn } from "../response/finish.ts";
import { isCutJson, salvaged } from "./cut-json.ts";
import { isRepr, parsedRepr } from "./python-repr.ts";
import { cutValue, shortenedValue, unknownRequest } from "./span-caveats.ts";
import { callOf, isMessage, messageOf, partsOf } from "./span-messages.ts";
import { hasCutMark, isMissingValue, isPrintedObject } from "./stock-texts.ts";
import { contains, wordsOf } from "./turns/wording.ts";

export interface MessageList {
  readonly messages: readonly Message[];
  readonly otherChoices?: readonly Message[];
  /** True if they are read from the provider's own response, which has the whole answer. */
  readonly isResponse?: boolean;
  /** True if the text is the JSON of an unknown object: a model's answer, or an envelope around that. */
  readonly isUnknownObject?: boolean;
  /** True if they are texts without roles. All have the user's. */
  readonly lacksRoles?: boolean;
  /** Set if the messages may not be all, or are guessed. */
  readonly caveat?: Caveat | undefined;
}

export const noMessages: MessageList = { messages: [] };
export const blankAnswer: MessageList = { messages: [{ role: "assistant", parts: [] }] };

const usualRoles: ReadonlySet<string> = new Set(["user", "assistant", "system", "tool"]);
/** OpenLIT and LlamaIndex print a history as one text, with the role before each message. */
const printedRole = /(?:^|\n)(system|developer|user|assistant|tool): /;
/** Langtrace has only the list of an answer's tool calls in a history, and blank ones unless they are the SDK's objects. */
const callMembers = /^id,type(?:,function)?$/;

/** `role` is for messages that name none. */
export function listOf(value: unknown, role: string): MessageList {
  if (isCutJson(value)) return cutListOf(value, role);
  const items = itemsIn(value);
  const messages = items.map((item) => messageOf(item, role));
  const last = messages.at(-1)?.parts.at(-1);
  if (last?.kind === "text" && hasCutMark(last.text)) {
    const isOnlyMark = items.length > 1 && typeof items.at(-1) === "string";
    return { messages: isOnlyMark ? messages.slice(0, -1) : messages, caveat: shortenedValue };
  }
  const hasCutText = messages.some(({ parts }) => parts.some(isCutBlockList));
  if (!hasCutText) return { messages: withNamedResults(messages) };
  return { messages: messages.map(withRawBlocks), caveat: cutValue };
}

/** Java prints a missing text as `null`. */
export function bareListOf(texts: readonly string[], role: string): MessageList {
  return { messages: texts.map((text) => messageOf(text === "null" ? "" : text, role)) };
}

export function requestOf(value: unknown): MessageList {
  const body = asObject(value);
  const { messages, contents, input, prompt, prompts, system, instructions, systemInstruction } = body;
  const listed = messages ?? contents ?? input ?? prompt ?? prompts ?? value;
  if (isEmpty(listed)) return noMessages;
  if (typeof listed === "string" && listed.search(printedRole) === 0) return printedHistoryOf(listed);
  const printed = asObject(parsedRepr(listed));
  if (isRepr(listed) && Array.isArray(printed["messages"] ?? printed["contents"])) return requestOf(printed);
  const items = itemsIn(listed);
  const isReadable = (item: unknown): boolean =>
    typeof item === "string" ? !isPrintedObject(item) : isMessage(item) || "parts" in asObject(item);
  if (!items.some(isReadable))
    return { messages: [rawMessage("user", "input", value)], caveat: unknownRequest };
  const configured = objectAt(body, "config")["system_instruction"];
  return withInstructions(
    listOf(isCutJson(listed) ? listed : items, "user"),
    system ?? instructions ?? systemInstruction ?? configured,
  );
}

/** `text` is the attribute that `recorded` is parsed from. A value that is no response is the text of the answer. */
export function responseOf(recorded: unknown, text: unknown): MessageList {
  const value = parsedRepr(recorded);
  if (isEmpty(value) || isMissingValue(value)) return noMessages;
  const choices = choicesIn(value);
  if (choices.length > 0) return { ...asChoices(listOf(choices, "assistant"), choices), isResponse: true };
  if (isBlankResponse(value)) return { ...blankAnswer, isResponse: true };
  const { messages, replies, output, text: answer } = asObject(value);
  const listed = messages ?? replies ?? output ?? value;
  const items = itemsIn(listed);
  if (items.length > 0 && items.map(asObject).every((item) => "tool.name" in item || "toolName" in item))
    return { messages: [{ role: "assistant", parts: items.map(asObject).map(callOf) }] };
  if (typeof listed === "string" || typeof answer === "string" || items.some(isMessage))
    return withProvidersText(listOf(listed, "assistant"), asObject(value)["raw"]);
  return { messages: [messageOf({ content: text }, "assistant")], isUnknownObject: isJsonObject(value) };
}

/** A framework may keep only the tool calls of an answer, and have the words before them in the provider's response. */
function withProvidersText(list: MessageList, response: unknown): MessageList {
  const [answer, ...others] = list.messages;
  const [choice] = choicesIn(response);
  if (choice === undefined || answer === undefined || others.length > 0) return list;
  if (answer.parts.length === 0 || answer.parts.some(({ kind }) => kind !== "call")) return list;
  const texts = messageOf(choice, "assistant").parts.filter(({ kind }) => kind === "text");
  return { ...list, messages: [{ ...answer, parts: [...texts, ...answer.parts] }] };
}

/** Gemini has no candidates for a prompt that it has blocked, and ADK an error in place of the content. */
function isBlankResponse(value: unknown): boolean {
  const response = asObject(value);
  const { output, content, choices, candidates, generations, error_code } = response;
  // LangChain gives this to a call that was stopped.
  if (Array.isArray(generations)) return generations.flat().length === 0;
  const list = output ?? asObject(content)["parts"] ?? content ?? choices ?? candidates;
  const isBlank = Array.isArray(list)
    ? list.length === 0
    : list === undefined &&
      (error_code ?? response["prompt_feedback"] ?? response["promptFeedback"]) !== undefined;
  return isBlank && finishIn([response]) !== undefined;
}

export function choicesIn(response: unknown): readonly unknown[] {
  const { choices, candidates, generations } = asObject(response);
  return asList(choices ?? candidates ?? generations)
    .flat()
    .filter(isJsonObject);
}

/** `items` are the records of the messages, each with its own reason to end. */
export function asChoices(list: MessageList, items: readonly unknown[] = []): MessageList {
  const choices = list.messages.map((message, at) => ({
    ...message,
    finish: finishIn([asObject(items[at])]),
  }));
  return { ...list, messages: list.messages.slice(0, 1), otherChoices: choices.slice(1) };
}

export function withInstructions(list: MessageList, instructions: unknown): MessageList {
  const [first] = list.messages;
  const apart = { role: "system", parts: partsOf(asObject(instructions)["parts"] ?? instructions) };
  const isListed =
    first?.role === "system" && (wordsOf(first) === "" || contains(apart, first) || contains(first, apart));
  return apart.parts.length === 0 || isListed ? list : { ...list, messages: [apart, ...list.messages] };
}

/** LangChain has a list for each prompt of a batch, and takes a pair of role and text as a message. */
export function itemsIn(value: unknown): unknown[] {
  return (Array.isArray(value) ? asList(value) : [value ?? []]).flatMap((item) => {
    if (isRepr(item)) return printedMessagesIn(item) ?? item;
    if (!Array.isArray(item)) return isToolDefinition(item) ? [] : item;
    const calls = asList(item).map(asObject);
    if (calls.length > 0 && calls.every((call) => callMembers.test(Object.keys(call).join())))
      return { role: "assistant", tool_calls: calls.filter((call) => "function" in call) };
    const [role, content] = asList(item);
    return typeof role === "string" && item.length === 2 ? { role, content } : asList(item);
  });
}

function printedMessagesIn(repr: string): unknown[] | undefined {
  const items = [parsedRepr(repr)].flat();
  return items.every(isMessage) ? items : undefined;
}

function cutListOf(text: string, role: string): MessageList {
  const { items, rest } = salvaged(text);
  const messages = itemsIn(items).map((item) => messageOf(item, role));
  if (rest === "") return { messages };
  return { messages: [...messages, rawMessage(role, "cut off", rest)], caveat: cutValue };
}

/** Only an answer keeps its role: the raw part of an input may be anyone's words. */
function rawMessage(role: string, label: string, value: unknown): Message {
  return { role: role === "assistant" ? role : "notice", parts: [dataPart(label, value)] };
}

function isCutBlockList(part: Part): boolean {
  if (part.kind !== "text" || part.text[0] !== "[") return false;
  return /^\[\{"(?:type|text|tool\w+)":/.test(part.text) && isCutJson(part.text);
}

function withRawBlocks(message: Message): Message {
  const cut = message.parts.find(isCutBlockList);
  return cut?.kind === "text" ? rawMessage(message.role, "cut off", cut.text) : message;
}

function printedHistoryOf(text: string): MessageList {
  const pieces = text.split(printedRole);
  const messages: Message[] = [];
  for (let at = 1; at < pieces.length; at += 2) {
    const [role, content] = [pieces[at], pieces[at + 1]];
    // An answer that only calls tools is printed so.
    if (role !== "assistant" || content !== "None") messages.push(messageOf({ role, content }, "user"));
  }
  return { messages };
}

/** Langfuse for JavaScript gives a tool's result the name of the tool as its role. */
function withNamedResults(messages: readonly Message[]): readonly Message[] {
  if (messages.every(({ role }) => usualRoles.has(role))) return messages;
  const tools = new Map<string, string>();
  return messages.map((message) => {
    for (const part of message.parts) if (part.kind === "call") tools.set(part.name.toLowerCase(), part.name);
    const [first] = message.parts;
    const name = tools.get(message.role);
    if (name === undefined || first?.kind !== "text" || usualRoles.has(message.role)) return message;
    return { role: "tool", parts: resultParts("", name, first.text, false) };
  });
}

/** Langfuse appends the tools that a model may call to its messages. */
function isToolDefinition(item: unknown): boolean {
  const fields = asObject(item);
  if (fields["role"] !== "tool" || Object.keys(fields).length !== 2) return false;
  const content = objectAt(fields, "content");
  return "function" in content || "name" in content || "type" in content;
}

function isEmpty(value: unknown): boolean {
  return (
    value === undefined || value === null || (typeof value === "object" && Object.keys(value).length === 0)
  );
}
