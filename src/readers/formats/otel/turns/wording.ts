/**
 * Compares the words of messages. Histories repeat each message many times, so what is derived from one is kept.
 *
 * @module
 */

import type { Message, Part } from "../../../message.ts";
import { newContentKey } from "../../history-order.ts";

export const embeddingText = "Embedding";
export const silentTraceText = "A trace without messages";
export const notRecorded = "(not recorded)";
/** Takes the place of `notRecorded` where a record may have the text. */
export const notRead = "(not read)";

/** Shorter words occur in other texts by chance. */
const quoteLengthMin = 8;
const startLength = 12;
/** Three words, not all with capitals as in a name; or some characters of a script without spaces. */
const speech = /^(?=.*\s[\p{Ll}\p{Lo}])\S+\s+\S+\s+\S|[\p{sc=Han}\p{sc=Hiragana}\p{sc=Thai}]{5}/su;
const speechLength = 200;
const asideRoles: ReadonlySet<string> = new Set(["system", "developer", "summary", "notice"]);
/** By the parts, which each telling of a chat takes from its kept spans. */
const keptWords = new WeakMap<Message["parts"], string>();
const keptKeys = new WeakMap<Message["parts"], { readonly role: string; readonly keys: readonly string[] }>();

export function isStandIn(text: string): boolean {
  return text === notRecorded || text === notRead;
}

export function textOf({ parts }: Message): string {
  if (parts.length === 1 && parts[0]?.kind === "text") return parts[0].text;
  return parts.flatMap((part) => (part.kind === "text" ? part.text : [])).join("\n");
}

/** Returns the text without white space, which frameworks trim and join in their own ways. */
export function wordsOf(message: Message | undefined): string {
  if (message === undefined) return "";
  const known = keptWords.get(message.parts);
  if (known !== undefined) return known;
  const words = textOf(message).replaceAll(/\s+/g, "");
  keptWords.set(message.parts, words);
  return words;
}

/** Is equal for the prompts that are made from one template. */
export function startOf(message: Message | undefined): string {
  return wordsOf(message).slice(0, startLength);
}

export function firstWordOf(message: Message | undefined): string | undefined {
  return message && /\S+/.exec(textOf(message))?.[0];
}

export function hasSameWords(one: Message | undefined, other: Message | undefined): boolean {
  return wordsOf(one) !== "" && wordsOf(one) === wordsOf(other);
}

export function contains(whole: Message | undefined, piece: Message | undefined): boolean {
  return wordsOf(piece) !== "" && wordsOf(whole).includes(wordsOf(piece));
}

/** Like {@link contains}, for messages that nothing else connects. */
export function quotes(whole: Message | undefined, piece: Message | undefined): boolean {
  return wordsOf(piece).length >= quoteLengthMin && contains(whole, piece);
}

/** Like {@link hasSameWords}, for messages that nothing else connects. */
export function copies(copy: Message | undefined, original: Message | undefined): boolean {
  return wordsOf(original).length >= quoteLengthMin && hasSameWords(copy, original);
}

export function isQuestionText(message: Message): boolean {
  return /[?？؟]/.test(wordsOf(message).slice(-1));
}

export function endsSentence(message: Message | undefined): boolean {
  return /[.!?。！？؟।]/.test(wordsOf(message).slice(-1));
}

/** Tells speech from an id, a code or a name. */
export function isSentence(message: Message): boolean {
  return endsSentence(message) || speech.test(textOf(message).slice(0, speechLength).trim());
}

export function hasPart(message: Message | undefined, kind: Part["kind"]): boolean {
  return message?.parts.some((part) => part.kind === kind) === true;
}

/** Providers also take the results of tools in the user's role. A message whose contents were not recorded has no parts. */
export function isRequest({ role, parts }: Message): boolean {
  return role === "user" && (parts.length === 0 || parts.some(({ kind }) => kind !== "result"));
}

/** Returns the last request of a history, unless the model has responded to it. */
export function openRequestOf(history: readonly Message[]): Message | undefined {
  const last = history.findLast(({ role }) => !asideRoles.has(role));
  return last !== undefined && isRequest(last) ? last : undefined;
}

/** Returns all requests since the model's last response. */
export function openRequestsOf(history: readonly Message[]): Message[] {
  const responseAt = history.findLastIndex((message) => !asideRoles.has(message.role) && !isRequest(message));
  return history.slice(responseAt + 1).filter(isRequest);
}

/** Two messages are the same if they share a key. A history may split an answer, and drop its reasoning or the ids of its calls. */
export function keysOf(message: Message): readonly string[] {
  const { role, parts } = message;
  const known = keptKeys.get(parts);
  if (known?.role === role) return known.keys;
  const keys = newKeysOf(message);
  keptKeys.set(parts, { role, keys });
  return keys;
}

function newKeysOf(message: Message): string[] {
  const { role, parts } = message;
  const calls = parts.filter((part) => part.kind === "call");
  const keys = [
    ...calls.flatMap(({ id }) => (id === "" ? [] : callKeyOf(id))),
    ...calls.map((call) => newContentKey({ role: "", parts: [{ ...call, id: "" }] })),
    ...(wordsOf(message) === "" ? [] : [`${role === "summary" ? "user" : role} ${wordsOf(message)}`]),
  ];
  return keys.length > 0 || parts.length === 0 ? keys : [newContentKey(message)];
}

/** Is among the keys of the message that has the tool call. */
export function callKeyOf(id: string): string {
  return `call ${id}`;
}
