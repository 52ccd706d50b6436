/**
 * The input, the output and the errors of a span, whichever instrumentation wrote it.
 *
 * @module
 */

import {
  asList,
  asObject,
  firstText,
  isJsonObject,
  type JsonObject,
  scalarText,
} from "../../../core/json-values.ts";
import { textOf } from "../../../core/json-view.ts";
import { type Caveat, distinctCaveats } from "../../caveat.ts";
import type { Finish, Message, Part } from "../../message.ts";
import { type AbsentUsage, absentUsageOf } from "./absent-usage.ts";
import { decoded, factList, factName, factValue, unwrapped } from "./attributes.ts";
import { agentContentsOf } from "./coding-agents/records.ts";
import { isCutJson } from "./cut-json.ts";
import { type MemberText, memberTextsIn } from "./member-texts.ts";
import { answerIdOf, withLastId } from "./message-ids.ts";
import { listOf, type MessageList, noMessages, withInstructions } from "./message-lists.ts";
import { listedMessagesOf, modelMessagesOf } from "./recorded-messages.ts";
import { argumentsIn, resultIn, spokenIn, toolResultIn, withoutToolMessage } from "./run-contents.ts";
import {
  cutValue,
  droppedAttributes,
  droppedEvents,
  redactedFile,
  redactedValue,
  referencedFile,
  spansOfPhases,
  unknownDialect,
} from "./span-caveats.ts";
import {
  type Direction,
  eventOf,
  eventsOf,
  finishOfEvents,
  messageEventsOf,
  type SpanEvent,
} from "./span-events.ts";
import { spanKindOf } from "./span-kind.ts";
import { type Failure, failuresOf, hasFailed, isException, isWaiting } from "./span-status.ts";
import { usageOf } from "./span-usage.ts";
import { asksForApproval, isMediaReference, isRedaction, isRefusal } from "./stock-texts.ts";
import { isDemandedOutput, resultDigestsOf } from "./structured-output.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";
import type { Leaf } from "./tool-likeness.ts";
import { isUnknownModelCall } from "./unknown-dialect.ts";

/** Messages if the span has any; otherwise a plain value, or neither. */
export interface Side {
  readonly messages: readonly Message[];
  readonly value: unknown;
  /** The sender has cut the list, so its last message may not be the newest. */
  readonly isCut?: boolean;
  /** As in `MessageList`. */
  readonly isResponse?: boolean;
  readonly lacksRoles?: boolean;
  /** True if the request has demanded the answer as the call of a tool. */
  readonly isDemanded?: boolean;
  /** Of the objects that a run returns, as `Values` gives them. */
  readonly digests?: readonly number[];
  /** Of a tool's result that has been abridged, as `Values` gives it. */
  readonly sketch?: readonly Leaf[];
  /** The texts within the arguments or the result of a run, unless that is one text or a whole history, or within a model's unknown output. */
  readonly texts?: readonly MemberText[] | undefined;
}

export interface SpanContents {
  readonly input: Side;
  readonly output: Side;
  /** The answers after the first, if the model was asked for several. */
  readonly otherChoices: readonly Message[];
  /** The results of a retriever or reranker. The query is the value of `input`. */
  readonly documents: readonly unknown[];
  /** Set if a tool did not run: it was refused, or waits for a person. */
  readonly toolState: "rejected" | "waiting" | undefined;
  readonly failures: readonly Failure[];
  readonly errorType: string | undefined;
  /** The reason that its events or log records give. */
  readonly finish?: Finish | undefined;
  /** All messages at the end of a run, as Pydantic AI records them. */
  readonly history: readonly Message[];
  readonly caveats: readonly Caveat[];
  readonly absentUsage?: AbsentUsage;
}

interface ReadSide extends MessageList {
  readonly value?: unknown;
  readonly texts?: Side["texts"];
  readonly isDemanded?: boolean;
  readonly digests?: readonly number[];
}

type SideReader = (span: TelemetryRecord, events: readonly SpanEvent[], direction: Direction) => ReadSide;

/** As an early instrumentation of BeeAI names its spans. */
const phaseName = /\.(?:start|success|finish)-\d+$/;

/** By kind. All other spans are read as runs. */
const sideReaders: Readonly<Record<string, SideReader>> = {
  llm: modelMessagesOf,
  tool: toolSideOf,
  embedding: plainSideOf,
  retriever: searchSideOf,
  reranker: searchSideOf,
};

/** `logs` are the log records of the span, in which some instrumentations put its messages. */
export function contentsOf(span: TelemetryRecord, logs: readonly TelemetryRecord[]): SpanContents {
  const ofAgent = agentContentsOf(span);
  if (ofAgent !== undefined) return ofAgent;
  const { attributes } = span;
  const events = [...eventsOf(span), ...logs.map(({ record }) => eventOf(record))];
  const isUnknown = isUnknownModelCall(span);
  const kind = isUnknown ? "llm" : spanKindOf(span);
  const read = sideReaders[kind] ?? runSideOf;
  const input: ReadSide = withInstructions(read(span, events, "input"), instructionsOf([span, ...events]));
  const output = read(span, events, "output");
  const caveats = [
    input.caveat,
    output.caveat,
    isUnknown ? unknownDialect : undefined,
    phaseName.test(firstText(span.record["name"]) ?? "") ? spansOfPhases : undefined,
    kind === "llm" ? limitCaveatOf(span) : undefined,
    [input, output].some(lacksContents) && [span, ...events].some(hasRedaction) ? redactedValue : undefined,
    [input, output].some((side) => hasFile(side, ({ url }) => isRedaction(url))) ? redactedFile : undefined,
    [input, output].some((side) => hasFile(side, ({ url, base64 }) => isMediaReference(url ?? base64)))
      ? referencedFile
      : undefined,
  ];
  const finish = finishOfEvents(events);
  const absentUsage = kind === "llm" ? absentUsageOf(span) : undefined;
  return {
    input: sideOf(input),
    output: sideOf(kind === "llm" ? answerSideOf(output, span) : output),
    otherChoices: output.otherChoices ?? [],
    documents: read === searchSideOf ? documentsOf(attributes, output.value) : [],
    toolState: kind === "tool" ? toolStateOf(span, decoded(output.value)) : undefined,
    failures: failuresOf(span, events),
    errorType: scalarText(attributes["error.type"]),
    history: listOf(factValue(attributes, "history"), "user").messages,
    caveats: distinctCaveats(caveats.filter((caveat) => caveat !== undefined)),
    ...(absentUsage && { absentUsage }),
    ...(finish && { finish }),
  };
}

function answerSideOf(output: ReadSide, span: TelemetryRecord): ReadSide {
  const { attributes } = span;
  const texts = output.isUnknownObject ? memberTextsIn(factValue(attributes, "output"), "output") : undefined;
  if (texts?.length === 0 && hasFailed(span)) return noMessages;
  const messages = withLastId(output.messages, answerIdOf(attributes));
  return { ...output, messages, texts, isDemanded: isDemandedOutput(attributes, messages) };
}

function sideOf(side: ReadSide): Side {
  const { messages, value, caveat, isResponse, lacksRoles, isDemanded, digests = [], texts = [] } = side;
  return {
    messages,
    value,
    isCut: caveat?.kind === "cut",
    ...(isResponse && { isResponse }),
    ...(lacksRoles && { lacksRoles }),
    ...(isDemanded && { isDemanded }),
    ...(digests.length > 0 && { digests }),
    ...(texts.length > 0 && { texts }),
  };
}

function plainSideOf(
  { attributes }: TelemetryRecord,
  events: readonly SpanEvent[],
  direction: Direction,
): ReadSide {
  const value = factValue(attributes, direction);
  // LangSmith gives an empty output to a run that an exception has ended.
  const isUnfinished =
    direction === "output" && attributes["gen_ai.completion"] === "{}" && events.some(isException);
  if (isUnfinished || isRedaction(value)) return noMessages;
  return { messages: [], value: direction === "input" ? argumentsIn(value) : resultIn(value, attributes) };
}

function runSideOf(span: TelemetryRecord, events: readonly SpanEvent[], direction: Direction): ReadSide {
  // OpenInference lists only the first message of a graph's state, so the value comes first.
  const { value } = plainSideOf(span, events, direction);
  const messages = spokenIn(value, direction);
  const isHistory = messages.length > 1 && (direction === "output" || messages.at(-1)?.role !== "assistant");
  const texts = isHistory ? [] : memberTextsIn(value, direction).filter(({ path }) => path !== "");
  const digests = direction === "output" ? resultDigestsOf(value) : [];
  if (messages.length > 0) return { messages, texts, digests };
  if (direction === "input" && isCutJson(value)) return { messages: [], value, caveat: cutValue };
  return { ...listedMessagesOf(span.attributes, events, direction), value, texts, digests };
}

function searchSideOf(span: TelemetryRecord, events: readonly SpanEvent[], direction: Direction): ReadSide {
  const { value } = plainSideOf(span, events, direction);
  const query = direction === "input" ? spokenIn(value, direction)[0]?.parts[0] : undefined;
  return { messages: [], value: query?.kind === "text" ? query.text : value };
}

function toolSideOf(span: TelemetryRecord, events: readonly SpanEvent[], direction: Direction): ReadSide {
  const { attributes } = span;
  const { value: plain } = plainSideOf(span, events, direction);
  const isWhole = typeof plain === "object" && plain === factValue(attributes, direction);
  const text = isWhole ? attributes[factName(attributes, direction) ?? ""] : undefined;
  const recorded = text ?? (plain === undefined ? toolValueInMessages(span, events, direction) : plain);
  const value = unwrapped(recorded, withoutToolMessage);
  if (isCutJson(value)) return { messages: [], value, caveat: cutValue };
  const unwrap = (whole: unknown): unknown => {
    if (direction === "output") return toolResultIn(whole).value;
    const { input, ...rest } = asObject(whole);
    return "langsmith.span.kind" in attributes && isJsonObject(input) && Object.keys(rest).length === 0
      ? input
      : whole;
  };
  return { messages: [], value: unwrapped(value, unwrap) };
}

/** Strands records a tool's arguments and its result as messages. */
function toolValueInMessages(
  { attributes }: TelemetryRecord,
  events: readonly SpanEvent[],
  direction: Direction,
): unknown {
  const { content, message } = asObject(messageEventsOf(events, direction)[0]?.body);
  if ((content ?? message) !== undefined) return content ?? message;
  const part = listedMessagesOf(attributes, events, direction).messages[0]?.parts[0];
  if (part?.kind === "call") return textOf(part.arguments);
  if (part?.kind === "result") return textOf(part.value);
  return part?.kind === "text" ? part.text : undefined;
}

function toolStateOf(span: TelemetryRecord, result: unknown): SpanContents["toolState"] {
  if (isWaiting(span) || asksForApproval(result)) return "waiting";
  return isRefusal(result) ? "rejected" : undefined;
}

function documentsOf(attributes: JsonObject, output: unknown): unknown[] {
  const listed = factList(attributes, "documents") ?? asObject(output)["documents"] ?? output ?? [];
  return [listed].flat().map((item) => {
    const { document, kwargs } = asObject(item);
    return [document, kwargs].find(isJsonObject) ?? item;
  });
}

function instructionsOf(holders: readonly { readonly attributes: JsonObject }[]): unknown {
  return holders.map(({ attributes }) => factValue(attributes, "instructions")).find(Boolean);
}

/** Returns the limit of the SDK that a model's span has met, where its messages do not show it. */
function limitCaveatOf(span: TelemetryRecord): Caveat | undefined {
  const { record, attributes } = span;
  if (Number(record["droppedAttributesCount"]) > 0 && lacksCount(span)) return droppedAttributes;
  if (Number(record["droppedEventsCount"]) > 0) return droppedEvents;
  // A body that was cut tells the limit, and a message of the same length has met it too.
  const limit = [attributes["input.value"], attributes["output.value"]]
    .map((body) => firstText(body) ?? "")
    .find((body) => !/[\]}]/.test(body.slice(-1)) && isCutJson(body))?.length;
  if (limit === undefined) return undefined;
  const isCut = ([name, value]: [string, unknown]): boolean =>
    name.includes("_messages.") && firstText(value)?.length === limit;
  return Object.entries(attributes).some(isCut) ? cutValue : undefined;
}

function lacksCount(span: TelemetryRecord): boolean {
  const { input, output } = usageOf(span);
  return input === undefined || output === undefined;
}

function lacksContents({ messages, value }: ReadSide): boolean {
  return value === undefined && asList(messages.at(-1)?.parts).length === 0;
}

function hasFile({ messages }: ReadSide, test: (file: Extract<Part, { kind: "file" }>) => boolean): boolean {
  return messages.some(({ parts }) => parts.some((part) => part.kind === "file" && test(part)));
}

/** The address of a file is redacted by another setting. */
function hasRedaction({ attributes }: { readonly attributes: JsonObject }): boolean {
  return Object.entries(attributes).some(([name, value]) => isRedaction(value) && !name.endsWith(".url"));
}
