/**
 * Finds the requests to a person that a conversation still waits on.
 *
 * @module
 */

import type { Conversation, ConversationSource } from "./conversation.ts";
import { frameworkFormatOf } from "./formats/formats.ts";
import { conversationSegmentOf } from "./formats/otel/pointers.ts";
import type { Span } from "./formats/otel/trace.ts";
import type { Message, Notice } from "./message.ts";
import type { Step } from "./steps.ts";

/** Returns texts such as `approval of refund` or `input: Which size?`, the oldest first. */
export function openRequestsOf(conversation: Conversation, steps: readonly Step[]): string[] {
  const { source, messages } = conversation;
  const current = messages.filter(({ dropped, isPassed }) => dropped === undefined && isPassed !== true);
  // A new question abandons the requests before it.
  const turn = current.slice(current.findLastIndex(({ role }) => role === "user") + 1);
  const requests =
    source === "otel"
      ? requestsOfSpans(conversation)
      : [...requestsOfNotices(source, turn), ...requestsOfCalls(source, turn, steps)];
  return [...new Set(requests)];
}

function requestsOfNotices(source: ConversationSource, turn: readonly Message[]): string[] {
  const open = new Map<string, Notice>();
  /** The calls without a result, each with whether a request came after it. */
  const calls = new Map<string, boolean>();
  for (const message of turn) {
    if (isAnswer(message) && frameworkFormatOf(source)?.hasParallelBranches !== true) open.clear();
    for (const part of message.parts) {
      if (part.kind === "call") calls.set(part.id, false);
      else if (part.kind === "result") {
        const wasHeld = calls.get(part.callId) === true;
        calls.delete(part.callId);
        // A run can go on without a stored answer, as when the application gives the result itself.
        if (wasHeld && calls.size === 0) open.clear();
      } else if (part.kind === "notice" && part.pause?.isAnswer === true) open.delete(part.pause.question);
      else if (part.kind === "notice" && part.pause !== undefined) {
        open.set(part.pause.question, part);
        for (const id of calls.keys()) calls.set(id, true);
      }
    }
  }
  return [...open.values()].flatMap(requestsIn);
}

/** LangChain's middleware asks for approvals with an interrupt that lists the calls. The text may be cut, so it is not parsed. */
function requestsIn({ text }: Notice): string[] {
  const request = text.replace(/^The run waits for |\.$/g, "");
  const calls = /^input: \{"action_?requests"/i.test(request)
    ? [...request.matchAll(/\{"name":"([^"]+)","args"/g)]
    : [];
  return calls.length === 0 ? [request] : calls.map(([, tool]) => `approval of ${tool}`);
}

function requestsOfCalls(
  source: ConversationSource,
  turn: readonly Message[],
  steps: readonly Step[],
): string[] {
  const sinceLastAnswer = new Set(turn.slice(Math.max(0, turn.findLastIndex(isAnswer))));
  return steps.flatMap(({ status, message, tool = "a tool" }) => {
    if (status !== "pending" || !sinceLastAnswer.has(message)) return [];
    // This SDK stores a call together with its result, unless the run has stopped for an approval.
    if (source === "openai-agents") return `approval of ${tool}`;
    return frameworkFormatOf(source)?.askingTools?.includes(tool) === true ? `an answer to ${tool}` : [];
  });
}

function isAnswer({ role, parts, isSideCall }: Message): boolean {
  return role === "assistant" && isSideCall !== true && parts.some(({ kind }) => kind === "text");
}

/** A resumed run has a new trace, or calls the model or the interrupted tool or node again. */
function requestsOfSpans({ id, spans = [] }: Conversation): string[] {
  const name = conversationSegmentOf(id);
  const newestFirst = spans
    .filter(({ contextId, conversation }) => contextId === id || conversation === name)
    .sort((a, b) => Number(b.startNs - a.startNs));
  const lastTrace = newestFirst.find(({ kind }) => kind !== "other")?.traceId;
  const lastCallNs = newestFirst.find(({ kind }) => kind === "llm")?.startNs ?? 0n;
  const lastStarts = new Map(newestFirst.toReversed().map((span) => [taskOf(span), span.startNs]));
  const waiting = newestFirst.filter(
    (span) =>
      span.traceId === lastTrace &&
      span.endNs >= lastCallNs &&
      span.endNs >= (lastStarts.get(taskOf(span)) ?? 0n) &&
      (span.kind === "tool" ? span.contents.toolState === "waiting" : span.isInterrupted),
  );
  const tools = waiting.filter(({ kind }) => kind === "tool").reverse();
  if (tools.length > 0) return tools.map(({ tool = "a tool" }) => `approval of ${tool}`);
  return waiting.length > 0 ? ["input"] : [];
}

function taskOf({ tool, name }: Span): string {
  return tool ?? name;
}
