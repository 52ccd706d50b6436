/**
 * Writes the messages of a coding agent's session. Its events say what they are, so nothing is inferred from their texts.
 *
 * @module
 */

import { distinctCaveats, type Caveat } from "../../../caveat.ts";
import type { PlacedMessage } from "../../../conversation.ts";
import { LabelPool } from "../../../labels/label-pool.ts";
import { isFlagged } from "../../../endings.ts";
import { jsonOf, noticeOf, type Part, type ToolCall, type ToolResult } from "../../../message.ts";
import { compaction, isRoutineError, threadOriginOf } from "../../coding-agents.ts";
import { providerOf } from "../../providers.ts";
import { type Call, idOf } from "../calls.ts";
import type { ToldSpans } from "../messages.ts";
import type { Span } from "../trace.ts";
import { endOf, errorOf, firstOf, type Place, placeOf } from "../turns/operations.ts";
import { modelFactsOf } from "../turns/outcomes.ts";
import type { Speaker } from "../turns/transcript.ts";
import { labelsOfSpans } from "../turns/turn-labels.ts";
import { notRecorded } from "../turns/wording.ts";
import { type LackingText, lackOf, separateSubagents, unloggedCalls } from "./caveats.ts";
import { type AgentSpan, type SessionEvent, sessionEventsOf } from "./session.ts";

const silentCall = noticeOf("No text of this call is logged.");

/** Returns undefined unless a coding agent has written all spans that tell of calls. */
export function agentSpansAmong(spans: readonly Span[]): AgentSpan[] | undefined {
  const isOfOthers = spans.some(({ agentEvent, kind }) => agentEvent === undefined && kind !== "other");
  const own = spans.filter((span): span is AgentSpan => span.agentEvent !== undefined);
  return isOfOthers || own.length === 0 ? undefined : own;
}

/** With `userOf`, each message has a `user`. Yields after each event, so that the caller can pause. */
export function* tellSession(
  spans: readonly AgentSpan[],
  userOf?: (span: Span) => string,
): Generator<void, ToldSpans> {
  const events = sessionEventsOf(spans);
  const writer = new SessionWriter(events);
  const messages: PlacedMessage[] = [];
  const pool = new LabelPool();
  for (const turn of turnsOf(events)) {
    const labels = pool.shared(labelsOfSpans(turn.flatMap(({ layers }) => layers)));
    for (const event of turn) {
      const facts = { ...(labels && { labels }), ...(userOf && { user: userOf(event.layers[0]) }) };
      for (const message of writer.messagesOf(event)) messages.push({ ...message, ...facts });
      yield;
    }
  }
  messages.sort((one, other) => Number((one.timeNs ?? 0n) - (other.timeNs ?? 0n)));
  return { messages, caveats: distinctCaveats(writer.caveats) };
}

function turnsOf(events: readonly SessionEvent[]): Iterable<SessionEvent[]> {
  let prompts = 0;
  return Map.groupBy(events, ({ kind }) => (prompts += Number(kind === "prompt"))).values();
}

class SessionWriter {
  readonly caveats: Caveat[] = [];
  readonly #hasAnswers: boolean;
  /** Claude Code sends the results of only some tools. */
  readonly #hasResults: boolean;
  /** The prompts after which the model was asked for an answer. */
  readonly #asking = new Set<SessionEvent | undefined>();

  constructor(events: readonly SessionEvent[]) {
    this.#hasAnswers = events.some(({ kind }) => kind === "answer");
    this.#hasResults = events.some((event) => event.kind === "tool" && partOf(event, "output") !== undefined);
    let prompt: SessionEvent | undefined;
    for (const event of events)
      if (event.kind === "prompt") prompt = event;
      else if (event.kind === "call" && speakerOf(event).isSideCall !== true) this.#asking.add(prompt);
  }

  messagesOf(event: SessionEvent): PlacedMessage[] {
    const { kind, layers, startNs: timeNs, call } = event;
    const place = { ...placeOf(layers), timeNs };
    if (kind === "call") return [this.#callMessage(event)];
    if (kind === "tool") return this.#toolMessages(event);
    if (kind === "compaction") return [{ ...compaction, ...place }];
    if (kind === "prompt") {
      const isLocal = layers[0].agentEvent.isCommand === true && !this.#asking.has(event);
      return [{ ...place, role: isLocal ? "notice" : "user", parts: this.#textOf(event, "prompts") }];
    }
    if (call !== undefined) return [];
    this.caveats.push(unloggedCalls);
    return [{ ...place, ...speakerOf(event), role: "assistant", parts: this.#textOf(event, "answers") }];
  }

  #callMessage(call: SessionEvent): PlacedMessage {
    const { layers, outputs, startNs, provider } = call;
    const [span] = layers;
    const answers = outputs.filter(({ kind }) => kind === "answer");
    const tools = outputs.filter((event) => event.kind === "tool" && isWithinCall(event));
    const parts = [
      ...answers.flatMap((answer) => this.#textOf(answer, "answers")),
      ...tools.map((tool) => this.#requestOf(tool)),
      ...(span.isError ? noticeOf(errorOf(layers), true).parts : []),
    ];
    const isSilent = outputs.length === 0 && !span.isError;
    if (isSilent && !this.#hasAnswers) this.#note(call, "answers");
    const facts = modelFactsOf({ span, layers, startNs, error: undefined });
    const { timeNs = startNs, durationMs } = endOf({ ...span, startNs });
    // A tool may begin, and even end, while the rest of the answer is streamed.
    const firstNs = outputs.reduce((least, each) => (each.startNs < least ? each.startNs : least), timeNs);
    const sources = [...answers, call, ...tools].flatMap((event) => event.layers) as Call<Span>;
    const model = facts.model ?? modelAround(span);
    const biller = providerOf({ name: provider, model });
    return {
      ...facts,
      ...placeOf(sources),
      ...speakerOf(call),
      originId: facts.tokens && originOf(span),
      timeNs: firstNs,
      durationMs,
      model,
      tokens: facts.tokens && { ...facts.tokens, ...(biller && { provider: biller }) },
      role: "assistant",
      parts: parts.length > 0 ? parts : isSilent ? this.#silenceOf(facts) : silentCall.parts,
    };
  }

  /** The record of an answer may come after that of its call, so a normal end proves nothing. */
  #silenceOf({ finish, tokens }: Place): readonly Part[] {
    if (isFlagged(finish) && (this.#hasAnswers || tokens?.output === 0)) return [];
    return this.#hasAnswers ? silentCall.parts : noticeOf(notRecorded).parts;
  }

  #toolMessages(event: SessionEvent): PlacedMessage[] {
    const { layers, startNs, call } = event;
    const [span] = layers;
    const place: Place = { ...placeOf(layers), ...speakerOf(call ?? event), originId: originOf(span) };
    const isRejected = layers.some(({ contents }) => contents.toolState === "rejected");
    const isError = !isRejected && layers.some((layer) => layer.isError);
    const failure = isError ? firstOf(layers, ({ contents }) => contents.failures[0]?.message) : undefined;
    const output = partOf(event, "output");
    const value = output?.kind === "result" ? output.value : failure && jsonOf(failure);
    if (value === undefined && !isRejected && !this.#hasResults) this.#note(event, "results");
    if (span.agentEvent.program === "codex" && span.tool === "spawn_agent")
      this.caveats.push(separateSubagents);
    const told: ToolResult = {
      kind: "result",
      callId: callIdOf(event),
      name: span.tool,
      value: value || jsonOf(notRecorded),
      isError,
      ...(isRejected ? { isRejected } : { isRoutine: isError }),
    };
    const isRoutine = isRoutineError(span.agentEvent.program, told, span.tool) || undefined;
    const end = isRejected ? { timeNs: span.endNs } : endOf(span);
    const result = { ...place, ...end, role: "tool", parts: [{ ...told, isRoutine }] };
    if (isWithinCall(event)) return [result];
    return [{ ...place, timeNs: startNs, role: "tool", parts: [this.#requestOf(event)] }, result];
  }

  #requestOf(tool: SessionEvent): ToolCall {
    const { layers } = tool;
    const input = partOf(tool, "input");
    // The record of a refusal has no arguments, whatever the settings.
    if (input === undefined && layers[0].contents.toolState === undefined) this.#note(tool, "arguments");
    const given = input?.kind === "call" ? input.arguments : jsonOf(notRecorded);
    return { kind: "call", id: callIdOf(tool), name: layers[0].tool ?? "", arguments: given };
  }

  #textOf(event: SessionEvent, lacking: LackingText): readonly Part[] {
    const part = partOf(event, event.kind === "prompt" ? "input" : "output");
    if (part === undefined) this.#note(event, lacking);
    return [part ?? { kind: "text", text: notRecorded }];
  }

  #note({ layers: [{ agentEvent }] }: SessionEvent, lacking: LackingText): void {
    this.caveats.push(lackOf(agentEvent.program, lacking));
  }
}

/** All entries of a message must be in one context. */
function isWithinCall({ layers, call }: SessionEvent): boolean {
  const first = call?.outputs.find(({ kind }) => kind === "answer") ?? call;
  return first?.layers[0].contextId === layers[0].contextId;
}

function speakerOf({ layers: [{ agentEvent }] }: SessionEvent): Speaker {
  return { agent: agentEvent.agent, isSideCall: agentEvent.isSideCall };
}

function originOf({ agentEvent, conversation }: AgentSpan): string | undefined {
  return agentEvent.program === "codex" ? threadOriginOf(conversation) : undefined;
}

/** Older versions of Claude Code give no id. */
function callIdOf({ layers }: SessionEvent): string {
  return idOf(layers) ?? `call-${layers[0].sequence}`;
}

function partOf({ layers }: SessionEvent, side: "input" | "output"): Part | undefined {
  return firstOf(layers, ({ contents }) => contents[side].messages[0]?.parts[0]);
}

/** Codex names the model only on the spans around that with the usage. */
function modelAround({ parent }: Span): string | undefined {
  for (let span = parent; span !== undefined; span = span.parent)
    if (span.model !== undefined) return span.model;
  return undefined;
}
