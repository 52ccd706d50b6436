/**
 * Finds the input, output and errors of a span in the attributes of each instrumentation.
 *
 * @module
 */

import { asObject, isJsonObject, type JsonObject, objectAt, scalarText } from "../../../core/json-values.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";
import type { Caveat } from "../../caveat.ts";
import { jsonOf, type Message, type Part } from "../../message.ts";
import { runMessages, runValue } from "./run-contents.ts";
import { callOf, decoded, messageOf, messagesOf, partsOf } from "./span-messages.ts";

/** Messages if the span has any; otherwise a plain value, or neither. */
export interface Side {
  readonly messages: readonly Message[];
  readonly value: unknown;
}

export interface Failure {
  readonly message: string;
  readonly stack: string;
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
  /** All messages at the end of a run, as Pydantic AI records them. */
  readonly history: readonly Message[];
  readonly caveats: readonly Caveat[];
}

/** An event of a span, or a log record. */
interface SpanEvent {
  readonly name: string;
  readonly attributes: JsonObject;
  readonly body: unknown;
}

const inputNames = [
  "gen_ai.tool.call.arguments",
  "ai.toolCall.args",
  "ai.toolCall.input",
  "tool_arguments",
  "input.value",
  "traceloop.entity.input",
  "gcp.vertex.agent.tool_call_args",
  "ai.values",
  "ai.value",
];
const outputNames = [
  "gen_ai.tool.call.result",
  "ai.toolCall.result",
  "ai.toolCall.output",
  "tool_response",
  "output.value",
  "traceloop.entity.output",
  "gcp.vertex.agent.tool_response",
  "final_result",
];
const flattenedDepthMax = 12;

/** `logs` are the log records of the span, in which some instrumentations put its messages. */
export function contentsOf(span: TelemetryRecord, logs: readonly TelemetryRecord[]): SpanContents {
  const { record, attributes } = span;
  const events = [...[record["events"]].flat().filter(isJsonObject), ...logs.map((log) => log.record)].map(
    eventOf,
  );
  const sources = [attributes, ...events.map((event) => event.attributes)];
  const side = (
    read: (from: JsonObject) => Message[],
    eventName: RegExp,
    names: readonly string[],
  ): Side => ({
    messages: sources.map(read).find(({ length }) => length > 0) ?? eventMessages(events, eventName),
    value: decoded(names.map((name) => attributes[name]).find((value) => value !== undefined)),
  });
  const ofRun = (name: "input" | "output"): Side | undefined => {
    // LangSmith gives an empty output to a run that an exception has ended.
    const isEmpty = name === "output" && attributes["gen_ai.completion"] === "{}";
    if (isEmpty && events.some((one) => one.name === "exception")) return { messages: [], value: undefined };
    const value = runValue(attributes, name);
    return value === undefined ? undefined : { messages: runMessages(attributes, name), value };
  };
  return {
    input: ofRun("input") ?? side(inputMessages, /^gen_ai\.(\w+)\.message$/, inputNames),
    output: ofRun("output") ?? side(outputMessages, /^gen_ai\.choice$/, outputNames),
    otherChoices: [],
    documents: unflattened(attributes, "retrieval.documents") ?? [],
    toolState: undefined,
    caveats: [],
    failures: failuresOf(span, events),
    errorType: scalarText(attributes["error.type"]),
    history: messagesOf(attributes["pydantic_ai.all_messages"], "user"),
  };
}

export function eventOf(event: JsonObject): SpanEvent {
  const attributes = objectAt(event, "attributes");
  const name = scalarText(event["name"] ?? event["eventName"] ?? attributes["event.name"]) ?? "";
  return { name, attributes, body: event["body"] };
}

function inputMessages(attributes: JsonObject): Message[] {
  const prompt = decoded(attributes["ai.prompt"]);
  const call = isJsonObject(prompt) ? prompt : {};
  const request = asObject(decoded(attributes["gcp.vertex.agent.llm_request"]));
  const instructions = partsOf(
    decoded(attributes["gen_ai.system_instructions"]) ??
      call["system"] ??
      objectAt(request, "config")["system_instruction"],
  );
  const messages = messagesOf(
    attributes["gen_ai.input.messages"] ??
      attributes["ai.prompt.messages"] ??
      call["messages"] ??
      call["prompt"] ??
      unflattened(attributes, "llm.input_messages") ??
      unflattened(attributes, "gen_ai.prompt") ??
      attributes["gen_ai.prompt"] ??
      request["contents"] ??
      (isJsonObject(prompt) ? undefined : prompt),
    "user",
  );
  const isRepeated = messages[0]?.role === "system";
  return instructions.length === 0 || isRepeated
    ? messages
    : [{ role: "system", parts: instructions }, ...messages];
}

function outputMessages(attributes: JsonObject): Message[] {
  const listed =
    attributes["gen_ai.output.messages"] ??
    unflattened(attributes, "llm.output_messages") ??
    unflattened(attributes, "gen_ai.completion") ??
    attributes["gen_ai.completion"] ??
    asObject(decoded(attributes["gcp.vertex.agent.llm_response"]))["content"];
  if (listed !== undefined) return messagesOf(listed, "assistant");
  const reasoning = scalarText(attributes["ai.response.reasoning"]);
  const object = attributes["ai.response.object"];
  const parts: Part[] = [
    ...(reasoning ? [{ kind: "reasoning", text: reasoning } as const] : []),
    ...[decoded(attributes["ai.response.toolCalls"])].flat().filter(isJsonObject).map(callOf),
    ...partsOf(attributes["ai.response.text"]),
    ...(object === undefined
      ? []
      : [{ kind: "data", label: "object", value: jsonOf(decoded(object)) } as const]),
  ];
  return parts.length === 0 ? [] : [{ role: "assistant", parts }];
}

/** Earlier GenAI conventions have one event for each message. The first group of `name` is the role. */
function eventMessages(events: readonly SpanEvent[], name: RegExp): Message[] {
  return events.flatMap((event) => {
    const found = name.exec(event.name);
    const role = found?.[1] ?? "assistant";
    // Without a body, the attributes are the message, or nothing was recorded.
    const body = decoded(event.body ?? event.attributes["gen_ai.event.content"]) ?? {
      role,
      ...event.attributes,
    };
    return found && asObject(body)["content"] !== "<elided>" ? messageOf(body, role) : [];
  });
}

/** Returns the list that is spread over attributes such as `PREFIX.0.message.role`; undefined if there is none. */
function unflattened(attributes: JsonObject, prefix: string): unknown[] | undefined {
  const leaves = Object.entries(attributes)
    .filter(([name]) => name.startsWith(`${prefix}.`) && /^\d/.test(name.slice(prefix.length + 1)))
    .map(([name, value]): Leaf => [name.slice(prefix.length + 1).split(".", flattenedDepthMax), value]);
  return leaves.length === 0 ? undefined : [nested(leaves)].flat();
}

type Leaf = readonly [path: readonly string[], value: unknown];

function nested(leaves: readonly Leaf[]): unknown {
  const whole = leaves.find(([path]) => path.length === 0);
  if (whole !== undefined) return whole[1];
  const members = Array.from(
    Map.groupBy(leaves, ([path]) => path[0] ?? ""),
    ([name, inner]) => [name, nested(inner.map(([path, value]) => [path.slice(1), value]))] as const,
  );
  if (!members.every(([name]) => /^\d+$/.test(name))) return Object.fromEntries(members);
  return members.toSorted(([one], [other]) => Number(one) - Number(other)).map(([, value]) => value);
}

function failuresOf({ record, attributes: own }: TelemetryRecord, events: readonly SpanEvent[]): Failure[] {
  const thrown = events
    .filter(({ name }) => name === "exception")
    .map(({ attributes }) => {
      const text = (name: string): string => scalarText(attributes[`exception.${name}`]) ?? "";
      return {
        message: [text("type"), text("message")].filter(Boolean).join(": "),
        stack: text("stacktrace"),
      };
    });
  const told =
    own["langfuse.observation.level"] === "ERROR" ? own["langfuse.observation.status_message"] : undefined;
  const message = scalarText(objectAt(record, "status")["message"] ?? told) ?? "";
  const isTold = message === "" || thrown.some((failure) => failure.message.includes(message));
  return isTold ? thrown : [{ message, stack: "" }, ...thrown];
}
