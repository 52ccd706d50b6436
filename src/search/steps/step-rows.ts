/**
 * The steps of a conversation without their contents, as searches and counts keep them.
 *
 * @module
 */

import type { Conversation } from "../../conversations/conversation.ts";
import { conversationSegmentOf } from "../../conversations/formats/otel/pointers.ts";
import type { KeptConversations } from "../../conversations/kept-conversations.ts";
import { type Step, stepsOf } from "../../conversations/steps.ts";
import { marksOf, type StepMarks } from "../../conversations/twins/step-marks.ts";
import { timeText } from "../../json-lines/readable-line.ts";
import type { StepFields, stepFieldNames } from "../documents/step-fields.ts";

export interface StepRow {
  readonly contextId: string;
  readonly sequence: number;
  readonly timeNs: bigint;
  readonly fields: StepFields;
  readonly marks: StepMarks;
  /** A hash that is equal for the copies of the step in forked conversations. */
  readonly origin: bigint | undefined;
}

export interface ConversationSteps extends Pick<Conversation, "id" | "source"> {
  readonly rows: readonly StepRow[];
  /** The fields that all its steps share. */
  readonly fields: StepFields;
  /** Why steps or their tokens may be lacking. */
  readonly notices: readonly string[];
  /** By `CONTEXT@SEQUENCE`. A tool call is also at the entry of its request. */
  readonly byPlace: ReadonlyMap<string, readonly StepRow[]>;
  /** Set once a stored thread has been compared with its traces. */
  overlap?: {
    /** The stored steps whose traced copy stands in their place. */
    readonly copied: ReadonlySet<StepRow>;
    /** The kinds of the selected traced steps that have no stored copy. */
    readonly tracedKinds: ReadonlySet<string | undefined>;
  };
}

const valueLengthMax = 1000;
const timeNsMax = BigInt(Date.UTC(9999, 0)) * 1_000_000n;

export async function conversationSteps(
  conversation: Conversation,
  owners: Pick<KeptConversations<unknown>, "ownerOf">,
  pause: () => Promise<void> | undefined,
): Promise<ConversationSteps> {
  const { id, source, user, members } = conversation;
  const hasServices = members.some(({ role }) => role === "service");
  const rows: StepRow[] = [];
  const byPlace = new Map<string, StepRow[]>();
  const occurrences = new Map<string, number>();
  for (const step of stepsOf(conversation)) {
    await pause();
    const { contextId, sequence, timeNs = 0n } = step.message;
    // Each service of a trace has a context for the conversation. The trace counts for one of them.
    const owner = (hasServices ? await owners.ownerOf(contextId) : undefined) ?? id;
    if (owner !== id && conversationSegmentOf(owner) === conversationSegmentOf(id)) continue;
    const marks = marksOf(step);
    const row = {
      contextId,
      sequence: Number(sequence),
      timeNs,
      fields: fieldsOf(conversation, step),
      marks,
      origin: originOf(step, marks, occurrences),
    };
    rows.push(row);
    const requested = step.request?.contextId === contextId ? step.request.sequence : sequence;
    for (const place of new Set([sequence, requested].map((each) => `${contextId}@${each}`)))
      byPlace.getOrInsert(place, []).push(row);
  }
  const fields = {
    "step.conversation": id,
    "step.source": source,
    "step.user": user ?? "",
  };
  return { id, source, rows, byPlace, fields, notices: noticesOf(conversation) };
}

/** Steps of one conversation never have the same origin, even if they look alike. */
function originOf(
  { kind, tool, tokens, message: { originId } }: Step,
  marks: StepRow["marks"],
  occurrences: Map<string, number>,
): bigint | undefined {
  if (originId === undefined) return undefined;
  const key = [originId, kind, tool, tokens?.input, tokens?.output, ...marks].join();
  const nth = (occurrences.get(key) ?? 0) + 1;
  occurrences.set(key, nth);
  return Bun.hash.wyhash(`${nth} ${key}`);
}

function noticesOf({ caveats, members }: Conversation): string[] {
  const causes = caveats.filter(({ affectsSums }) => affectsSums).map(({ text }) => text);
  if (causes.length === 0 && members.some(({ unreadable }) => unreadable.length > 0))
    causes.push("entries cannot be decoded: the list of conversations names their number");
  return causes.map((cause) => `steps or tokens of some conversations may be lacking; ${cause}`);
}

function fieldsOf({ id, user, source }: Conversation, step: Step): StepFields {
  const { tokens, message } = step;
  const { timeNs = 0n } = message;
  const values: Record<(typeof stepFieldNames)[number], string | number | undefined> = {
    "step.conversation": id,
    "step.user": user?.slice(0, valueLengthMax),
    "step.source": source,
    "step.kind": step.kind,
    "step.status": step.status,
    "step.tool": step.tool?.slice(0, valueLengthMax),
    "step.model": step.model?.slice(0, valueLengthMax),
    "step.agent": (step.request ?? message).agent?.slice(0, valueLengthMax),
    "step.input_tokens": tokens?.input,
    "step.output_tokens": tokens?.output,
    "step.cached_tokens": tokens?.cached,
    "step.cache_write_tokens": tokens?.cacheWritten,
    "step.reasoning_tokens": tokens?.reasoning,
    "step.total_tokens": tokens && tokens.input + tokens.output,
    // The difference of two reported totals has the noise of binary fractions.
    "step.cost": step.cost && Number(step.cost.toPrecision(12)),
    "step.time": timeNs < timeNsMax ? timeText(timeNs) : undefined,
    "step.duration_ms": step.durationMs,
    "step.error": step.error,
  };
  const text = JSON.stringify(values, (_, value: unknown) =>
    typeof value === "object" || value === undefined ? value : `${value as string | number}`.toWellFormed(),
  );
  // A value may be a slice that keeps its whole payload in memory.
  return JSON.parse(text) as StepFields;
}
