/**
 * One item of feedback, and its payload.
 *
 * @module
 */

import { asObject, firstText } from "../../core/json-values.ts";
import { partOf } from "../../core/json-view.ts";
import { limits } from "../../core/limits.ts";

/** A message, as it stood when it got feedback. */
export interface Anchor {
  readonly context: string;
  readonly sequence: number;
  readonly index: number;
  /** Finds the message after it has moved to another entry. */
  readonly checksum: number;
}

/** Without an anchor, a span and a response id it is about the answer of its trace, or else about the whole conversation. */
export interface FeedbackRecord {
  readonly source: "api" | "otel" | "langfuse";
  readonly thumb?: "up" | "down" | "none" | undefined;
  readonly name?: string | undefined;
  readonly score?: number | undefined;
  readonly label?: string | undefined;
  readonly note?: string | undefined;
  readonly anchor?: Anchor | undefined;
  /** With an anchor, if the message was named by the application's id. The item is then about all steps that share the id. */
  readonly messageId?: string | undefined;
  readonly spanId?: string | undefined;
  readonly responseId?: string | undefined;
  /** The sender's id. A later record with the same id replaces this one. */
  readonly scoreId?: string | undefined;
  /** A record with a title has nothing else, and is no feedback. An empty title takes the earlier ones back. */
  readonly title?: string | undefined;
}

export interface StoredFeedback extends FeedbackRecord {
  readonly contextId: string;
  readonly sequence: bigint;
  readonly timeNs: bigint;
  readonly author: string;
}

export const thumbs = ["up", "down", "none"] as const;

/** Any writer can append to a context of feedback, so wrong values are left out, and long ones are cut. */
export function recordOf(json: unknown): FeedbackRecord {
  const { source, thumb, name, score, label, note, anchor, spanId, responseId, scoreId, messageId, title } =
    asObject(json);
  if (typeof title === "string") return { source: "api", title: cutText(title, limits.titleLengthMax) ?? "" };
  return {
    source: source === "otel" || source === "langfuse" ? source : "api",
    thumb: thumbs.find((each) => each === thumb),
    name: cutText(name),
    score: typeof score === "number" && Number.isFinite(score) ? score : undefined,
    label: cutText(label),
    note: cutText(note, limits.feedbackNoteLengthMax),
    anchor: anchorIn(anchor),
    messageId: cutText(messageId, limits.feedbackMessageIdLengthMax),
    spanId: cutText(spanId),
    responseId: cutText(responseId),
    scoreId: cutText(scoreId),
  };
}

export function isEmpty({ thumb, score, label, note }: FeedbackRecord): boolean {
  return (thumb ?? score ?? label ?? note) === undefined;
}

function cutText(value: unknown, lengthMax: number = limits.feedbackNameLengthMax): string | undefined {
  const text = firstText(value)?.toWellFormed();
  return text === undefined || text.length <= lengthMax ? text : `${partOf(text, 0, lengthMax - 1)}…`;
}

function anchorIn(json: unknown): Anchor | undefined {
  const { context, sequence, index, checksum } = asObject(json);
  const hasNumbers =
    typeof sequence === "number" && typeof index === "number" && typeof checksum === "number";
  return hasNumbers && typeof context === "string" ? { context, sequence, index, checksum } : undefined;
}
