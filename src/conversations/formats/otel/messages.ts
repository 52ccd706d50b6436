/**
 * Turns the spans of a conversation into its messages.
 *
 * @module
 */

import type { PlacedMessage } from "../../conversation.ts";
import { jsonOf, type Message, noticeOf, type Part } from "../../message.ts";
import { firstText } from "../../../core/json-values.ts";
import { type Call, callKinds, callsOf, idOf } from "./calls.ts";
import { conversationSegmentOf } from "./pointers.ts";
import type { Side, SpanContents } from "./span-contents.ts";
import type { Span, Trace } from "./trace.ts";
import { type Place, Transcript } from "./transcript.ts";

type Action = readonly [timeNs: bigint, act: () => void];

export const notRecorded = "(not recorded)";

/** `id` is the conversation's context, or that of a trace which names no conversation. Parents come first. */
export function spansOfConversation(id: string, traces: readonly Trace[]): Span[] {
  const own = conversationSegmentOf(id);
  return traces.flatMap(({ contextId, spans }) =>
    spans.filter(({ conversation }) => contextId === id || conversation === own),
  );
}

/** Adds each message once, in order, and yields after each call. Takes the result of {@link spansOfConversation}. */
export function* collectMessages(spans: readonly Span[], messages: PlacedMessage[]): Generator<void> {
  const main = new Transcript(messages);
  // A model that a tool calls has a history of its own.
  const transcripts = new Map<string | undefined, Transcript>([[undefined, main]]);
  const agents = new Map<Span | undefined, string | undefined>();
  for (const span of spans) agents.set(span, span.tool ?? agents.get(span.parent));
  const calls = callsOf(spans);
  const actions = calls.map((call): Action => {
    const [span] = call;
    const agent = call.map(({ parent }) => agents.get(parent)).find((name) => name !== span.tool);
    const transcript = transcripts.get(agent) ?? new Transcript(messages);
    transcripts.set(agent, transcript);
    const add = span.kind === "tool" ? addToolCall : addModelCall;
    return [span.startNs, () => add(transcript, call, placeOf(call, agent))];
  });
  for (const [, act] of [...runActions(main, spans), ...actions].toSorted(([one], [other]) =>
    Number(one - other),
  ))
    yield act();
}

/** The outermost span of an agent or chain tells what was said if no model is traced, and a failure that no call explains. */
function* runActions(transcript: Transcript, spans: readonly Span[]): Generator<Action> {
  const hasModel = spans.some(({ kind }) => kind === "llm");
  const explained = new Set(
    spans.filter(({ isError, kind }) => isError && callKinds.has(kind)).map(({ traceId }) => traceId),
  );
  const inRun = new Set<Span | undefined>();
  for (const span of spans) {
    const isRun = span.kind === "agent" || span.kind === "chain";
    if (isRun || inRun.has(span.parent)) inRun.add(span);
    if (!isRun || inRun.has(span.parent) || (hasModel && !span.isError)) continue;
    const place = placeOf([span], undefined);
    const { contents } = span;
    const said = ({ messages }: Side): readonly Message[] => (hasModel ? [] : messages);
    const ending = [...said(contents.output)];
    if (span.isError && !explained.has(span.traceId)) ending.push(noticeOf(errorOf(span, [contents]), true));
    yield [span.startNs, () => transcript.addInput(said(contents.input), place)];
    for (const message of ending)
      yield [span.endNs, () => transcript.addAnswer(message, { ...place, timeNs: span.endNs })];
  }
}

function placeOf(call: Call<Span>, agent: string | undefined): Place {
  const [{ contextId, sequence, startNs }] = call;
  const records = call
    .flatMap((span) => [span, ...span.logs])
    .filter((record) => record.contextId === contextId);
  const alsoIn = records.flatMap((record) => [record.sequence, ...(record.alsoIn ?? [])]).slice(1);
  return { contextId, sequence, alsoIn: alsoIn.length > 0 ? alsoIn : undefined, timeNs: startNs, agent };
}

function addModelCall(transcript: Transcript, call: Call<Span>, place: Place): void {
  const [span] = call;
  const fact = <Name extends keyof Span>(name: Name): Span[Name] | undefined =>
    call.find((layer) => layer[name] !== undefined)?.[name];
  const cached = call.find(({ tokens }) => tokens?.cached)?.tokens?.cached ?? span.tokens?.cached;
  const tokens = span.tokens && { ...span.tokens, cached };
  const facts = {
    ...place,
    timeNs: span.endNs,
    tokens,
    cost: fact("cost"),
    model: fact("model"),
    responseId: fact("callId"),
  };
  const layers = call.map((layer) => layer.contents);
  const failure = call.some(({ isError }) => isError) ? noticeOf(errorOf(span, layers), true).parts : [];
  if (span.kind === "embedding")
    return transcript.add(
      { role: "system", parts: failure.length > 0 ? failure : noticeOf("Embedding").parts },
      facts,
    );
  const fullest = (side: "input" | "output"): readonly Message[] =>
    layers
      .map((layer) => layer[side].messages)
      .toSorted((one, other) => weightOf(other) - weightOf(one))[0] ?? [];
  const shown = (message: Message): Message =>
    message.role === "user" && message.parts.length === 0
      ? { role: "user", parts: [{ kind: "text", text: notRecorded }] }
      : message;
  // Pydantic AI records no input of a failed call, but the run that it ends has the history.
  const run = span.isError && span.parent?.isError ? span.parent.contents.history : [];
  const input = fullest("input").map(shown);
  transcript.addInput(input.length > 0 ? input : run, place);
  const parts: Part[] = [...fullest("output").flatMap((message) => message.parts), ...failure];
  transcript.addAnswer(
    { role: "assistant", parts: parts.length > 0 ? parts : noticeOf(notRecorded).parts },
    facts,
  );
}

/** A layer that records no contents may still have the roles and the names of tools. */
function weightOf(messages: readonly Message[]): number {
  return messages.reduce((sum, { parts }) => sum + 1 + parts.length, 0);
}

function addToolCall(transcript: Transcript, call: Call<Span>, place: Place): void {
  const [span] = call;
  const { tool: name = "", isError } = span;
  const id = idOf(call) ?? "";
  const layers = call.map((layer) => layer.contents);
  const valueOf = (side: "input" | "output"): unknown =>
    layers.find((layer) => layer[side].value !== undefined)?.[side].value;
  const output = valueOf("output");
  const error = isError ? errorOf(span, layers) : undefined;
  // ADK gives only a code, and has the error in the result.
  const value = error === undefined || error === span.contents.errorType ? output : error;
  transcript.addToolRun(
    { kind: "call", id, name, arguments: jsonOf(valueOf("input") ?? notRecorded) },
    { kind: "result", callId: id, name, value: jsonOf(value ?? error ?? notRecorded), isError },
    value !== undefined,
    { ...place, timeNs: span.endNs },
  );
}

function errorOf({ contents }: Span, layers: readonly SpanContents[]): string {
  const told = layers
    .flatMap(({ failures }) => failures)
    .map(({ message }) => message.split("Traceback (most recent call last)", 1)[0]);
  return firstText(told.find(Boolean), contents.errorType) ?? "The call failed.";
}
