/**
 * Reads the request of a traced call. The reading of the conversation has its messages, and its entries are read again for the rest.
 *
 * @module
 */

import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../core/json-values.ts";
import { asWritten } from "../../core/written-numbers.ts";
import type { ConversationPort } from "../../readers/conversation.ts";
import {
  decoded,
  decodedAttribute,
  factList,
  factText,
  factValue,
  spreadListOf,
} from "../../readers/formats/otel/attributes.ts";
import type { Call } from "../../readers/formats/otel/calls.ts";
import { namesOf } from "../../readers/formats/otel/dialects.ts";
import { parsedRepr, printedValueOf } from "../../readers/formats/otel/python-repr.ts";
import { listedMessagesOf } from "../../readers/formats/otel/recorded-messages.ts";
import { argumentsIn } from "../../readers/formats/otel/run-contents.ts";
import type { Side } from "../../readers/formats/otel/span-contents.ts";
import { eventsOf, messageEventsOf } from "../../readers/formats/otel/span-events.ts";
import { blocksIn } from "../../readers/formats/otel/span-messages.ts";
import { recordIn, type TelemetryRecord } from "../../readers/formats/otel/telemetry-record.ts";
import type { PlacedRecord, Span } from "../../readers/formats/otel/trace.ts";
import { parseJson } from "../../readers/formats/values.ts";
import type { Message } from "../../readers/message.ts";
import { continuesAtProvider, parametersIn } from "./parameters.ts";
import { isWholeBody, messagesIn, toolListsIn, toolsAmongMessages } from "./request-body.ts";
import { heldByProvider, type Missing, type Request, splitInstructions } from "./request.ts";
import { valuesBetween } from "./stored-values.ts";
import { fullestTools, type Tool, toolsIn } from "./tools.ts";

/** The entries that are read again for one call. */
const recordsMax = 16;
/** Such a log record has one message, and nothing else of the request. */
const messageEvent = /^gen_ai\.(?:\w+\.message|choice)$/;

const mayBeHeld = "the provider may hold the earlier messages: the record does not tell";
const incomplete = "the record is incomplete, so it does not tell whether earlier messages were sent";

const parameterObjects = [
  ...namesOf("parameters"),
  "invocation_params",
  "langsmith.metadata.ls_invocation_params",
  "langsmith.metadata.invocation_params",
  "model_settings",
];
/** Each of these attributes has one parameter, which the rest of its name names. */
const parameterPrefix =
  /^(?:gen_ai\.(?:openai\.)?request\.|openai\.request\.|llm\.request\.|llm\.(?=top_k|\w+_penalty)|ai\.settings\.|ai\.prompt\.(?=toolChoice)|(?:langsmith\.metadata|traceloop\.association\.properties|langfuse\.observation\.metadata)\.ls_)/;
const toolAttributes = [
  "gen_ai.tool.definitions",
  "ai.prompt.tools",
  "mlflow.chat.tools",
  "tools",
  "llm.tools",
];
const spreadToolLists = ["llm.tools", "llm.request.functions"];

export async function tracedRequestOf(port: ConversationPort, call: Call<Span>): Promise<Request> {
  const source = fullestLayer(call);
  const layers = [source, ...call.filter((layer) => layer !== source)];
  const records = await recordsOf(port, layers);
  const holders = records.flatMap((record) => [record.attributes, ...eventAttributesOf(record)]);
  const bodies = holders.map(bodyIn);
  const settings = [...bodies, ...holders.flatMap(parameterHoldersIn)];
  const echoes = holders.map((holder) => asObject(factValue(holder, "output"))).filter(isEcho);
  const { caveats } = source.contents;
  const input = source.agentEvent === undefined ? source.contents.input : codingAgentInputIn(holders);
  const { instructions, messages } = splitInstructions(input.messages);
  const hasDropped = Number(records[0]?.record["droppedAttributesCount"]) > 0;
  const isCut = input.isCut === true || Number(records[0]?.record["droppedEventsCount"]) > 0;
  const isHeld = continuesAtProvider([...settings, ...echoes]);
  const isPart = !isHeld && beginsWithResults(messages);
  const parameters = parametersIn(settings);
  const request = {
    record: { contextId: source.contextId, sequence: source.sequence },
    model: firstText(
      ...holders.map((holder) => factText(holder, "requestedModel")),
      ...settings.map(({ model }) => model),
    ),
    parameters,
    // Some instrumentations take them from the response.
    lacksParameters: hasDropped || (source.isError && parameters.size === 0),
    instructions,
    isCut: isCut || isPart,
    ...toolsOf(
      holders,
      [...settings, ...echoes.filter(({ tools }) => asList(tools).length > 0)],
      bodies,
      hasDropped,
    ),
  };
  if (!messages.some(hasContent)) return { ...request, messages: [], caveats: [], missing: lackOf(source) };
  const texts = caveats.map(({ text }) => text);
  if (messages.some(({ parts }) => parts.length === 0))
    texts.push("the record has some messages without their contents");
  if (isPart) texts.push("the record has only the messages that were added since the call before");
  const doubts: [boolean, string][] = [
    [isHeld, heldByProvider],
    [mayContinueUnseen(call, messages, [...bodies.filter(isWholeBody), ...echoes]), mayBeHeld],
    [request.isCut || caveats.some(({ kind }) => kind !== "missing"), incomplete],
    [
      isLoneText(input.messages, source, holders),
      "the record has one text, which may not be the whole request",
    ],
  ];
  const unknownHistory = doubts.find(([holds]) => holds)?.[1];
  const lists = [
    ...bodies.map(messagesIn),
    ...holders.flatMap(messageListsIn),
    ...records.map(eventMessagesIn),
  ];
  // Another layer's body may be that of a gateway, which has changed the request.
  const [own = {}] = bodies;
  const body = isWholeBody(own) ? own : (holders.map(invocationIn).find(isJsonObject) ?? {});
  const recorded = { messages: input.messages, lists, body };
  return { ...request, messages, unknownHistory, caveats: texts, recorded };
}

/** In a spread list, the blocks of a message are a string of JSON. */
function messageListsIn(attributes: JsonObject): unknown[] {
  const spread = namesOf("inputMessages").map((name) =>
    asList(spreadListOf(attributes, name))
      .map(asObject)
      .map((item) => ("content" in item ? { ...item, content: blocksIn(item["content"]) } : item)),
  );
  return [...spread, factList(attributes, "inputMessages"), factValue(attributes, "input")];
}

function eventMessagesIn(record: TelemetryRecord): unknown[] {
  return messageEventsOf(eventsOf(record), "input").map(({ role, body }) => ({ role, ...asObject(body) }));
}

function invocationIn(attributes: JsonObject): unknown {
  return factValue(attributes, "parameters");
}

/** Claude Code's spans have no instructions, and marks such as `[prompt text not recorded]` in place of some texts. */
function codingAgentInputIn(holders: readonly JsonObject[]): Pick<Side, "messages" | "isCut"> {
  const lists = holders.map((holder) => listedMessagesOf(holder, [], "input").messages);
  const messages = lists.find(({ length }) => length > 0) ?? [];
  return { messages, isCut: messages.length > 0 };
}

/** Two instrumentations may record one call, and one of them only in part. */
function fullestLayer(call: Call<Span>): Span {
  const weightOf = ({ contents: { input } }: Span): number => {
    const parts = input.messages.reduce((sum, message) => sum + message.parts.length, 0);
    return input.isCut === true ? parts / (parts + 1) : parts;
  };
  return call
    .map((layer) => ({ layer, weight: weightOf(layer) }))
    .reduce((best, next) => (next.weight > best.weight ? next : best)).layer;
}

async function recordsOf(port: ConversationPort, layers: readonly Span[]): Promise<TelemetryRecord[]> {
  const logs = layers.flatMap((layer) => layer.logs).filter(({ name }) => !messageEvent.test(name));
  const places: PlacedRecord[] = [...layers, ...logs].slice(0, recordsMax);
  const records: TelemetryRecord[] = [];
  for (const { contextId, sequence, alsoIn = [] } of places) {
    const value = (await valuesBetween(port, contextId, { first: alsoIn[0] ?? sequence, last: sequence })).at(
      -1,
    );
    const record = value?.sequence === sequence ? recordIn(parseJson(value.payload)) : undefined;
    if (record !== undefined) records.push(record);
  }
  return records;
}

function eventAttributesOf(stored: TelemetryRecord): JsonObject[] {
  const events = eventsOf(stored).filter(({ name }) => !messageEvent.test(name));
  return [stored.record["body"], ...events.map(({ attributes }) => attributes)].filter(isJsonObject);
}

/** DSPy records a request as Python prints it. */
function bodyIn(attributes: JsonObject): JsonObject {
  const body = asObject(argumentsIn(factValue(attributes, "input")));
  const printed = parsedRepr(body["prompt"]);
  return isJsonObject(printed) ? printed : body;
}

function parameterHoldersIn(attributes: JsonObject): JsonObject[] {
  const single = Object.entries(asWritten(attributes))
    .filter(([name]) => parameterPrefix.test(name))
    .map(([name, value]) => [name.replace(parameterPrefix, ""), value] as const);
  const objects = parameterObjects.map((name) => decodedAttribute(attributes, name));
  return [...objects.filter(isJsonObject), Object.fromEntries(single)];
}

/** A response of OpenAI's Responses API repeats the tools and the links of its request. */
function isEcho(response: JsonObject): boolean {
  return response["object"] === "response" && "previous_response_id" in response;
}

function toolsOf(
  holders: readonly JsonObject[],
  settings: readonly JsonObject[],
  bodies: readonly JsonObject[],
  hasDropped: boolean,
): Pick<Request, "tools" | "areToolsKnown"> {
  const recorded = [
    ...holders.flatMap((holder) =>
      toolAttributes.flatMap((name) => (holder[name] === undefined ? [] : [holder[name]])),
    ),
    ...holders.flatMap(pydanticToolsIn),
    ...settings.flatMap(toolListsIn),
  ];
  const whole = [
    ...recorded.map((list) => toolsIn(list) ?? toolsIn(printedValueOf(list))),
    ...holders.map((holder) => toolsAmongMessages(factValue(holder, "input"))),
  ];
  const spread = holders.flatMap((holder) =>
    spreadToolLists.map((name) => toolsIn(spreadListOf(holder, name))),
  );
  const tools: readonly Tool[] | undefined = fullestTools([...whole, ...spread]);
  if (tools === undefined)
    return { tools: [], areToolsKnown: recorded.length === 0 && bodies.some(isWholeBody) };
  return { tools, areToolsKnown: !hasDropped || whole.some((list) => list?.length === tools.length) };
}

function pydanticToolsIn(attributes: JsonObject): unknown[] {
  const { function_tools, output_tools } = asObject(decoded(attributes["model_request_parameters"]));
  return Array.isArray(function_tools) ? [[...asList(function_tools), ...asList(output_tools)]] : [];
}

/** A record without contents may still have the roles, and the names of tools. */
function hasContent({ parts }: Message): boolean {
  return parts.some(({ kind }) => kind !== "call" && kind !== "notice");
}

function lackOf({ agentEvent, contents, isError }: Span): Missing {
  const kind = "no-content";
  if (agentEvent !== undefined)
    return {
      kind,
      cause: "a coding agent's telemetry has the prompts and answers, but not the requests to the model",
      remedy: "",
    };
  const [caveat] = contents.caveats;
  if (caveat !== undefined) {
    const [cause = "", ...remedy] = caveat.text.split(": ");
    return { kind, cause, remedy: remedy.join(": ") };
  }
  return {
    kind,
    cause: `the span of this ${isError ? "failed " : ""}call has no messages of its request`,
    remedy: 'switch on the recording of contents in the tracing: "converge-ledger senders" names the setting',
  };
}

/** No provider takes a result without its call. Anthropic's tool runner records only the new messages of each step. */
function beginsWithResults(messages: readonly Message[]): boolean {
  return messages[0]?.parts[0]?.kind === "result" && !messages.some(({ role }) => role === "assistant");
}

/** An application that writes its own spans may record only the question. */
function isLoneText(messages: readonly Message[], { logs }: Span, holders: readonly JsonObject[]): boolean {
  const hasList = (holder: JsonObject): boolean =>
    factList(holder, "inputMessages", "input") !== undefined ||
    typeof factValue(holder, "input") === "object";
  return messages.length === 1 && logs.length === 0 && !holders.some(hasList);
}

/** Some instrumentations leave out `previous_response_id`. Such a request has nothing that the model has said. */
function mayContinueUnseen(
  call: Call<Span>,
  messages: readonly Message[],
  wholeForms: readonly JsonObject[],
): boolean {
  if (wholeForms.length > 0 || messages.some(({ role }) => role === "assistant")) return false;
  return call.some(
    ({ callId, name }) => callId?.startsWith("resp_") === true || /\bresponses?\b/i.test(name),
  );
}
