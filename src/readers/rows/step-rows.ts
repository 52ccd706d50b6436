/**
 * The steps of a conversation without their contents, as searches and counts keep them.
 *
 * @module
 */

import { feedbackOfSteps, type StepFeedback } from "../feedback/of-steps.ts";
import type { Labels } from "../../core/labels.ts";
import { isThreadOrigin } from "../formats/coding-agents.ts";
import type { Conversation } from "../conversation.ts";
import { copyOfData } from "../formats/otel/plain-data.ts";
import { conversationSegmentOf } from "../formats/otel/pointers.ts";
import { type Step, stepsOf } from "../steps.ts";
import { marksOf, type StepMarks } from "../twins/step-marks.ts";
import type { Tokens } from "../message.ts";
import { stepTimeOf, valueLengthMax } from "./step-values.ts";

/** The values are as in `Step`. Those of a stored row may be getters, which a spread leaves out. */
export interface StepRow {
  readonly contextId: string;
  readonly sequence: number;
  /** Of a tool call: the entry of its request, if that is another one of the same context. */
  readonly requestSequence: number | undefined;
  readonly timeMs: number;
  /** The nanoseconds after `timeMs`. */
  readonly restNs: number;
  readonly kind: Step["kind"];
  readonly status: Step["status"];
  readonly isRoutine: boolean;
  readonly tool: string | undefined;
  readonly model: string | undefined;
  readonly modelAlias?: string | undefined;
  readonly agent: string | undefined;
  /** As in `Message`: all steps of a conversation have it, or none. */
  readonly user?: string | undefined;
  readonly error: string | undefined;
  readonly tokens: Tokens | undefined;
  readonly cost: number | undefined;
  readonly isCostInTotal?: true | undefined;
  readonly isStopped?: true | undefined;
  readonly durationMs: number | undefined;
  readonly finish?: Step["finish"];
  readonly labels?: Labels | undefined;
  /** Only if the conversation was read with its feedback. */
  readonly feedback?: StepFeedback | undefined;
  readonly marks: StepMarks;
  /** Equal for the copies of the step in forked conversations: a finite number other than 0, whose bits are a hash. */
  readonly origin: number | undefined;
}

export interface StepCursor {
  /** Returns undefined at the end. A step and its tokens are valid only until the next call. */
  next(): StepRow | undefined;
}

export interface ConversationSteps {
  readonly rows: readonly StepRow[];
  /** Why steps or their tokens may be lacking. */
  readonly notices: readonly string[];
}

/** Like {@link keptText}, with one copy for all steps. */
type KeptName = (name: string | undefined) => string | undefined;

/** The catalog stores the positions in this list. */
export const stepKinds: readonly StepRow["kind"][] = ["user", "model", "tool", "retrieval", "run"];

const originBits = new DataView(new ArrayBuffer(8));

export async function conversationSteps(
  conversation: Conversation,
  owners: { ownerOf(contextId: string): Promise<string | undefined> },
  pause: () => Promise<void> | undefined,
  steps: readonly Step[] = stepsOf(conversation),
): Promise<ConversationSteps> {
  const { id, members } = conversation;
  const hasServices = members.some(({ role }) => role === "service");
  const rows: StepRow[] = [];
  const occurrences = new Map<string, number>();
  const feedback = feedbackOfSteps(conversation, steps);
  const keptLabels = new Map<Labels, Labels>();
  const keptNames = new Map<string, string>();
  const keptName: KeptName = (name) => name && keptNames.getOrInsertComputed(name, keptText);
  for (const step of steps) {
    // An await for each of many steps adds up.
    const paused = pause();
    if (paused !== undefined) await paused;
    // Each service of a trace has a context for the conversation. The trace counts for one of them.
    const owner = (hasServices ? await owners.ownerOf(step.message.contextId) : undefined) ?? id;
    if (owner !== id && conversationSegmentOf(owner) === conversationSegmentOf(id)) continue;
    const labels = step.labels && keptLabels.getOrInsertComputed(step.labels, (all) => all.map(keptText));
    rows.push(rowOf(step, labels, feedback.get(step), occurrences, keptName));
  }
  return { rows, notices: noticesOf(conversation) };
}

function rowOf(
  step: Step,
  labels: Labels | undefined,
  feedback: StepFeedback | undefined,
  occurrences: Map<string, number>,
  keptName: KeptName,
): StepRow {
  const { message, request = message } = step;
  const { contextId, sequence, timeNs = 0n } = message;
  const isRequestApart = request.contextId === contextId && request.sequence !== sequence;
  const marks = marksOf(step);
  return {
    contextId,
    sequence: Number(sequence),
    requestSequence: isRequestApart ? Number(request.sequence) : undefined,
    ...stepTimeOf(timeNs),
    kind: step.kind,
    status: step.status,
    isRoutine: step.isRoutine === true,
    tool: keptName(step.tool),
    model: keptName(step.model),
    modelAlias: keptName(step.modelAlias),
    agent: keptName(request.agent),
    user: keptName(request.user),
    error: keptText(step.error),
    tokens: step.tokens,
    // The difference of two reported totals has the noise of binary fractions.
    cost: step.cost && Number(step.cost.toPrecision(12)),
    isCostInTotal: step.isCostInTotal,
    isStopped: step.isStopped,
    durationMs: step.durationMs,
    finish: step.finish,
    labels,
    feedback,
    marks,
    origin: originOf(step, marks, occurrences),
  };
}

/** Returns a copy, because a text may be a slice that keeps its whole payload in memory. */
export function keptText<Text extends string | undefined>(text: Text): Text {
  return text && (copyOfData(text.slice(0, valueLengthMax).toWellFormed()) as Text);
}

/** Steps of one conversation never have the same origin, even if they look alike. */
function originOf(
  { kind, id, tool, tokens, message: { originId } }: Step,
  marks: StepMarks,
  occurrences: Map<string, number>,
): number | undefined {
  if (originId === undefined) return undefined;
  // The provider's id identifies an answer, of which a copy may have only a part.
  const compared = kind === "model" && isThreadOrigin(originId) ? [] : marks;
  const contents = kind === "model" && id === originId ? [] : [tool, tokens?.output, ...compared];
  const key = [originId, kind, tokens?.input, ...contents].join();
  const nth = (occurrences.get(key) ?? 0) + 1;
  occurrences.set(key, nth);
  // An exponent that begins with the bits 01 belongs neither to 0 nor to NaN.
  originBits.setBigUint64(0, (Bun.hash.wyhash(`${nth} ${key}`) & ~(1n << 62n)) | (1n << 61n));
  return originBits.getFloat64(0);
}

function noticesOf({ caveats, members }: Conversation): string[] {
  const causes = caveats.filter(({ affectsSums }) => affectsSums).map(({ text }) => text);
  if (causes.length === 0 && members.some(({ unreadable }) => unreadable.length > 0))
    causes.push("entries cannot be decoded: the list of conversations names their number");
  return causes.map((cause) => `steps or tokens of some conversations may be lacking; ${cause}`);
}
