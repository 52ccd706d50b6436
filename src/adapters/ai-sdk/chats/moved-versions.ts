/**
 * The messages of a chat with the facts that its erasure would take: their times, and the figures of its traces.
 *
 * @module
 */

import type { Transcript, TranscriptMessage, TranscriptPart } from "../../../client/index.ts";
import { defined } from "../../../core/defined.ts";
import type { TracedMessage, TracedTool } from "../../../core/ui-message/moved.ts";
import type { ChatLog } from "./chat-log.ts";
import type { Version } from "./history.ts";
import { keys } from "./layout.ts";

/** Counts have no more of an error. */
const errorLengthMax = 1000;
/** A task is no step, but tells a subagent from an agent that answers the user. */
const countedRoles = new Set(["user", "task", "retrieval"]);

export async function movedVersions(log: ChatLog, transcript: Transcript): Promise<Version[]> {
  const { versions } = log.history;
  const startsMs = new Map<string | undefined, number>();
  for await (const { sequence, time } of log.ledger.get(log.contextId, { key: keys.start }))
    startsMs.set(String(sequence), time.getTime());
  const traced = transcript.twins.length > 0 ? tracedByVersion(log, transcript) : undefined;
  return versions.map((version) => {
    const { sequence, timeMs, metadata, value } = version;
    // A chat may move a second time.
    const earlier = value.moved ?? { timeMs, startMs: startsMs.get(metadata["start"]) };
    return {
      ...version,
      value: { ...value, moved: { ...earlier, ...(traced && { traced: traced.get(sequence) }) } },
    };
  });
}

/** A message that only the traces have goes with the stored one before it. */
function tracedByVersion(
  { contextId, history }: ChatLog,
  { messages }: Transcript,
): Map<bigint, TracedMessage[]> {
  const lists = new Map(history.versions.map(({ sequence }): [bigint, TracedMessage[]] => [sequence, []]));
  // The figures that an earlier move has brought have no id.
  const listOf = ({ context, sequence, messageId }: TranscriptMessage): TracedMessage[] | undefined =>
    context === contextId && messageId !== undefined ? lists.get(sequence) : undefined;
  let list = messages.map(listOf).find((found) => found !== undefined);
  for (const message of messages) {
    const own = listOf(message);
    list = own ?? list;
    const figures = figuresOf(message, own !== undefined);
    if (own !== undefined || isCounted(message, figures)) list?.push(figures);
  }
  return lists;
}

function isCounted(
  { role, fromHistory }: TranscriptMessage,
  { isCall, error, tools }: TracedMessage,
): boolean {
  if (fromHistory !== "") return false;
  return countedRoles.has(role) || (isCall ?? error ?? tools) !== undefined;
}

function figuresOf(message: TranscriptMessage, isStored: boolean): TracedMessage {
  const { role, labels, spend, durationMs, parts } = message;
  const tools = parts.filter(({ kind }) => kind === "call").map((part) => toolOf(part, isStored));
  const error = parts.find(({ kind, failed }) => kind === "notice" && failed)?.text;
  return defined({
    role,
    ...(!isStored && {
      id: crypto.randomUUID(),
      timeMs: message.time?.getTime(),
      agent: message.agent || undefined,
      isSideCall: message.sideCall || undefined,
    }),
    labels: labels.length > 0 ? labels : undefined,
    isCall: spend !== undefined || message.inputTokens + message.outputTokens > 0 || undefined,
    model: message.model || undefined,
    usage: usageOf(message),
    tier: message.tier || undefined,
    billing: message.billing,
    cost: spend?.estimatedCalls === 0 ? spend.total : undefined,
    durationMs,
    finish: message.finish || undefined,
    error: isStored && error !== undefined ? "" : error?.slice(0, errorLengthMax),
    tools: tools.length > 0 ? tools : undefined,
  });
}

function usageOf(message: TranscriptMessage): TracedMessage["usage"] {
  const counts = Object.entries({
    input_tokens: message.inputTokens,
    output_tokens: message.outputTokens,
    cache_read_tokens: message.cachedTokens,
    cache_write_tokens: message.cacheWriteTokens,
    reasoning_tokens: message.reasoningTokens,
  }).filter(([, count]) => count > 0);
  return counts.length > 0 ? Object.fromEntries(counts) : undefined;
}

function toolOf({ name, result, failed, rejected }: TranscriptPart, isStored: boolean): TracedTool {
  const status = result === undefined ? "pending" : failed ? "error" : rejected ? "rejected" : "ok";
  const error = failed && !isStored ? result?.text.slice(0, errorLengthMax) : undefined;
  return { name, status, durationMs: result?.durationMs, error };
}
