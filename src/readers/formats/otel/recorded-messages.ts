/**
 * Finds the messages of a span among its attributes and events, and takes the fullest form if the sender has cut one.
 *
 * @module
 */

import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { unquoted } from "../../../core/payload.ts";
import { dataPart, type Message, type Part } from "../../message.ts";
import { prose } from "../parts.ts";
import { finishIn } from "../response/finish.ts";
import {
  decoded,
  decodedAttribute,
  factList,
  factName,
  factValue,
  hasSpreadList,
  spreadListOf,
} from "./attributes.ts";
import { bareTextsIn } from "./bare-texts.ts";
import {
  asChoices,
  bareListOf,
  blankAnswer,
  choicesIn,
  listOf,
  type MessageList,
  noMessages,
  requestOf,
  responseOf,
} from "./message-lists.ts";
import { argumentsIn, resultIn } from "./run-contents.ts";
import { droppedAttributes, unknownDialect } from "./span-caveats.ts";
import { type Direction, messageEventsOf, type SpanEvent } from "./span-events.ts";
import { callOf, isMessage, partsOf } from "./span-messages.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";
import { guessOf, isPlainSide } from "./unknown-dialect.ts";

/** Returns what the instrumentation has recorded as messages. */
export function listedMessagesOf(
  attributes: JsonObject,
  events: readonly SpanEvent[],
  direction: Direction,
): MessageList {
  const own = listIn(attributes, direction);
  if (own.messages.length > 0 || events.length === 0) return own;
  const inDetails = joined(events.map((event) => detailsOf(event, direction)));
  return inDetails.messages.length > 0 ? inDetails : eventMessagesOf(events, direction);
}

/** Falls back on the provider's request or response, and then on attributes of unknown names. */
export function modelMessagesOf(
  span: TelemetryRecord,
  events: readonly SpanEvent[],
  direction: Direction,
): MessageList {
  const { record, attributes } = span;
  const listed = listedMessagesOf(attributes, events, direction);
  const hasDropped = Number(record["droppedAttributesCount"]) > 0;
  const isListed = listed.messages.length > 0 && !(hasDropped && hasSpreadList(attributes));
  const isBlank = direction === "output" && listed.messages.every(({ parts }) => parts.length === 0);
  if (isListed && !isBlank && !endsWithEmptyResult(listed)) return listed;
  const name = factName(attributes, direction);
  const body = bodyAt(attributes, name, direction);
  if (isBlank && isBeforeFirstToken(attributes, name)) return noMessages;
  // A list may lack the text of a refusal.
  if (isListed && isBlank) return body.isResponse === true ? body : listed;
  if (isListed) return body.caveat === undefined && body.messages.at(-1)?.role === "tool" ? body : listed;
  if (hasDropped) {
    const isWhole = body.caveat === undefined && body.messages.length > 0;
    if (isWhole && (direction === "input" || typeof decodedAttribute(attributes, name) === "object"))
      return body;
    return {
      messages: remainingMessagesOf(attributes, direction) ?? body.messages,
      caveat: droppedAttributes,
    };
  }
  if (name !== undefined) return body;
  if (isBlank && Array.isArray(factValue(attributes, "outputMessages"))) return blankAnswer;
  const guessedName = guessOf(attributes)[direction];
  const guessed = bodyAt(attributes, guessedName, direction);
  if (guessed.messages.length === 0) return noMessages;
  return isPlainSide(span, guessedName) ? guessed : { ...guessed, caveat: unknownDialect };
}

/** An instrumentation may list only the texts of a request, and of a tool's result only the role. */
function endsWithEmptyResult({ messages }: MessageList): boolean {
  const last = messages.at(-1);
  return last?.role === "tool" && last.parts.length === 0;
}

/** At the edge of the dropped attributes, a message may have lost its role or its contents, and a call its name. */
function remainingMessagesOf(attributes: JsonObject, direction: Direction): Message[] | undefined {
  const items = asList(listedItemsOf(attributes, direction)).filter(isMessage);
  const messages = listOf(items, "user").messages.map(({ role, parts }) => ({
    role,
    parts: parts.filter((part) => part.kind !== "call" || part.name !== ""),
  }));
  return messages.length > 0 ? messages : undefined;
}

function listedItemsOf(attributes: JsonObject, direction: Direction): unknown {
  return factList(attributes, direction === "input" ? "inputMessages" : "outputMessages", direction);
}

function listIn(attributes: JsonObject, direction: Direction): MessageList {
  const items = listedItemsOf(attributes, direction);
  if (direction === "input") return items === undefined ? noMessages : listOf(items, "user");
  if (items === undefined) return aiSdkAnswerOf(attributes);
  const list = listOf(items, "assistant");
  return areChoices(asList(items), list, attributes)
    ? asChoices(list, asList(items))
    : withSpreadCalls(list, attributes);
}

/** LiteLLM lists only the text of an answer, and has its tool calls in the attributes of the earlier conventions. */
function withSpreadCalls(list: MessageList, attributes: JsonObject): MessageList {
  const [answer, ...others] = list.messages;
  if (answer === undefined || others.length > 0 || answer.parts.some(({ kind }) => kind === "call"))
    return list;
  const calls = asList(spreadListOf(attributes, "gen_ai.completion"))
    .map((item) => asObject(item)["function_call"])
    .filter(isJsonObject)
    .map(callOf);
  return calls.length === 0
    ? list
    : { ...list, messages: [{ ...answer, parts: [...answer.parts, ...calls] }] };
}

/** Several messages may also be the pieces of one answer: its reasoning, its text and its calls. */
function areChoices(items: readonly unknown[], { messages }: MessageList, attributes: JsonObject): boolean {
  if (items.length < 2 || messages.some(({ role }) => role !== "assistant")) return false;
  if (Number(attributes["gen_ai.request.choice.count"]) > 1) return true;
  if (choicesIn(factValue(attributes, "output")).length > 1) return true;
  return (
    items.every((item) => Boolean(asObject(item)["finish_reason"])) &&
    messages.every(({ parts }) => parts.length === 0 || parts.some(({ kind }) => kind === "text"))
  );
}

function bodyAt(attributes: JsonObject, name: string | undefined, direction: Direction): MessageList {
  if (name === undefined) return noMessages;
  const value = decodedAttribute(attributes, name);
  const texts = bareTextsIn(value);
  if (direction === "input")
    return texts ? { ...bareListOf(texts, "user"), lacksRoles: true } : requestOf(argumentsIn(value));
  // A model may also answer with a list in JSON.
  if (texts && (Array.isArray(attributes[name]) || bareTextsIn(factValue(attributes, "input"))))
    return asChoices(bareListOf(texts, "assistant"));
  return responseOf(resultIn(value, attributes), attributes[name]);
}

/** An event may have the attributes of a span, also as its body. */
function detailsOf({ name, attributes, body }: SpanEvent, direction: Direction): MessageList {
  if (name.startsWith("gen_ai.content."))
    return bodyAt(attributes, factName(attributes, direction), direction);
  return listIn(isJsonObject(body) ? { ...body, ...attributes } : attributes, direction);
}

function eventMessagesOf(events: readonly SpanEvent[], direction: Direction): MessageList {
  const lists = messageEventsOf(events, direction).map(({ role, body }): MessageList => {
    const { content, index } = asObject(body);
    if (content === "<elided>") return noMessages;
    const list = listOf(body, role);
    if (direction === "input" || !(Number(index) > 0)) return list;
    const finish = finishIn([asObject(body)]);
    return { messages: [], otherChoices: list.messages.map((message) => ({ ...message, finish })) };
  });
  return joined(lists);
}

function aiSdkAnswerOf(attributes: JsonObject): MessageList {
  const object = attributes["ai.response.object"];
  // The SDK joins thoughts that have only a signature with line breaks.
  const reasoning = firstText(attributes["ai.response.reasoning"]) ?? "";
  const parts: Part[] = [
    ...(reasoning.trim() === "" ? [] : prose("reasoning", reasoning)),
    ...partsOf(attributes["ai.response.text"]),
    ...asList(decoded(attributes["ai.response.toolCalls"])).filter(isJsonObject).map(callOf),
    ...(object === undefined ? [] : [dataPart("object", unquoted(object))]),
  ];
  return parts.length === 0 && attributes["ai.response.text"] !== ""
    ? noMessages
    : { messages: [{ role: "assistant", parts }] };
}

/** A stream of Anthropic that is left so early has a usage already. */
function isBeforeFirstToken(attributes: JsonObject, name: string | undefined): boolean {
  const { stop_reason, content } = asObject(decodedAttribute(attributes, name));
  return stop_reason === null && partsOf(content).length === 0;
}

function joined(lists: readonly MessageList[]): MessageList {
  return {
    messages: lists.flatMap(({ messages }) => messages),
    otherChoices: lists.flatMap(({ otherChoices = [] }) => otherChoices),
    lacksRoles: lists.some(({ lacksRoles }) => lacksRoles),
    caveat: lists.find(({ caveat }) => caveat !== undefined)?.caveat,
  };
}
