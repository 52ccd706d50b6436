/**
 * Turns the spans of a conversation into its messages.
 *
 * @module
 */

import type { PlacedMessage } from "../../conversation.ts";
import { jsonOf, type Message, type Part } from "../../message.ts";
import { noticeOf } from "../format-reader.ts";
import { byTime, type Call, callsOf } from "./calls.ts";
import { conversationSegmentOf } from "./pointers.ts";
import { contentsOf, type SpanContents } from "./span-contents.ts";
import type { Span, Trace } from "./trace.ts";
import { type Place, Transcript } from "./transcript.ts";

const notRecorded = "(not recorded)";

/** `id` is the conversation's context, or that of a trace which names no conversation. Parents come first. */
export function spansOfConversation(id: string, traces: readonly Trace[]): Span[] {
  const own = conversationSegmentOf(id);
  return traces.flatMap(({ contextId, spans }) =>
    spans.filter(({ conversation }) => contextId === id || conversation === own),
  );
}

/** Returns each message once, in order. Takes the result of {@link spansOfConversation}. */
export function messagesOfSpans(spans: readonly Span[]): PlacedMessage[] {
  const messages: PlacedMessage[] = [];
  const transcripts = new Map<string | undefined, Transcript>();
  // A model that a tool calls has a history of its own.
  const agents = new Map<Span | undefined, string | undefined>();
  for (const span of spans) agents.set(span, span.tool ?? agents.get(span.parent));
  for (const call of callsOf(spans).toSorted(([one], [other]) => byTime(one, other))) {
    const [span] = call;
    const agent = span.kind === "tool" ? agentOf(call, agents) : agents.get(span);
    const transcript = transcripts.get(agent) ?? new Transcript(messages);
    transcripts.set(agent, transcript);
    const place = placeOf(call, agent);
    if (span.kind === "tool") addToolCall(transcript, call, place);
    else addModelCall(transcript, call, place);
  }
  return messages;
}

function agentOf(
  call: Call<Span>,
  agents: ReadonlyMap<Span | undefined, string | undefined>,
): string | undefined {
  const names = call.map(({ parent }) => agents.get(parent));
  return names.find((name) => name !== call[0].tool);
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
  const layers = call.map((layer) => contentsOf(layer, layer.logs));
  const failure = span.isError ? noticeOf(errorOf(call, layers), true).parts : [];
  if (span.kind === "embedding")
    return transcript.add(
      { role: "system", parts: span.isError ? failure : noticeOf("Embedding").parts },
      facts,
    );
  const fullest = (side: "input" | "output"): readonly Message[] =>
    layers.map((layer) => layer[side].messages).find((list) => list.some(({ parts }) => parts.length > 0)) ??
    [];
  transcript.addInput(fullest("input"), place);
  const parts: Part[] = [...fullest("output").flatMap((message) => message.parts), ...failure];
  transcript.add(
    { role: "assistant", parts: parts.length > 0 ? parts : noticeOf("The answer was not recorded.").parts },
    facts,
  );
}

function addToolCall(transcript: Transcript, call: Call<Span>, place: Place): void {
  const [{ tool: name = "", isError, endNs }] = call;
  const id = call.find(({ callId }) => callId !== undefined)?.callId ?? "";
  const layers = call.map((layer) => contentsOf(layer, layer.logs));
  const [given, output] = (["input", "output"] as const).map(
    (side) => layers.find((layer) => layer[side].value !== undefined)?.[side].value,
  );
  const value = isError ? errorOf(call, layers) : output;
  transcript.addToolRun(
    { kind: "call", id, name, arguments: jsonOf(given ?? notRecorded) },
    { kind: "result", callId: id, name, value: jsonOf(value ?? notRecorded), isError },
    value !== undefined,
    { ...place, timeNs: endNs },
  );
}

function errorOf(call: Call<Span>, layers: readonly SpanContents[]): string {
  const told = layers.flatMap(({ failures }) => failures).find(({ message }) => message !== "")?.message;
  return told ?? String(call[0].attributes["error.type"] ?? "The call failed.");
}
