/**
 * The feedback of a conversation in a list, and the list's filter `feedback`.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import {
  type FeedbackSummary,
  FeedbackSummarySchema,
  type ScoreRange,
} from "../../gen/converge/ledger/v1/feedback_pb.ts";
import type { FeedbackRecord } from "./record.ts";

/** No test passes a conversation without feedback. */
export type FeedbackTest = (summary: FeedbackSummary | undefined) => boolean;

type Range = Pick<ScoreRange, "name" | "lowest" | "highest">;

const namedTests = new Map<string, FeedbackTest>([
  ["flagged", isFlagged],
  ["any", (summary) => summary !== undefined],
  ["up", (summary) => (summary?.thumbsUp ?? 0) > 0],
  ["down", (summary) => (summary?.thumbsDown ?? 0) > 0],
  ["note", (summary) => (summary?.notes ?? 0) > 0],
]);

const comparisons = new Map<string, (range: Range, bound: number) => boolean>([
  ["<", ({ lowest }, bound) => lowest < bound],
  ["<=", ({ lowest }, bound) => lowest <= bound],
  [">", ({ highest }, bound) => highest > bound],
  [">=", ({ highest }, bound) => highest >= bound],
]);

export function feedbackSummaryOf(items: readonly FeedbackRecord[] = []): FeedbackSummary | undefined {
  if (items.length === 0) return undefined;
  const ranges = items.flatMap(({ name = "score", score }) =>
    score === undefined ? [] : { name, lowest: score, highest: score },
  );
  return create(FeedbackSummarySchema, {
    thumbsUp: items.filter(({ thumb }) => thumb === "up").length,
    thumbsDown: items.filter(({ thumb }) => thumb === "down").length,
    notes: items.filter(isNote).length,
    scores: items.filter(isScore).length,
    ranges: joinedRanges(ranges),
  });
}

/** Takes those of a chat's halves. */
export function joinedFeedbackSummary(
  all: readonly (FeedbackSummary | undefined)[],
): FeedbackSummary | undefined {
  const summaries = all.filter((summary) => summary !== undefined);
  if (summaries.length < 2) return summaries[0];
  const sum = (name: "thumbsUp" | "thumbsDown" | "notes" | "scores"): number =>
    summaries.reduce((total, summary) => total + summary[name], 0);
  return create(FeedbackSummarySchema, {
    thumbsUp: sum("thumbsUp"),
    thumbsDown: sum("thumbsDown"),
    notes: sum("notes"),
    scores: sum("scores"),
    ranges: joinedRanges(summaries.flatMap(({ ranges }) => ranges)),
  });
}

export function isFlagged(summary: Pick<FeedbackSummary, "thumbsDown" | "notes"> | undefined): boolean {
  return summary !== undefined && summary.thumbsDown + summary.notes > 0;
}

/** Throws INVALID_ARGUMENT. */
export function parseFeedbackFilter(text: string): FeedbackTest {
  const named = namedTests.get(text);
  if (named !== undefined) return named;
  const [, left = "", operator = "", right = ""] = /^([^<>]+)([<>]=?)([^<>]+)$/.exec(text) ?? [];
  const [name, compare, bound] = [left.trim(), comparisons.get(operator), Number(right)];
  if (compare === undefined || name === "" || right.trim() === "" || !Number.isFinite(bound))
    throw refused("PARAMETER_INVALID", `feedback ${quote(text)} is no filter`, {
      field: "feedback",
      value: text.slice(0, 64),
      remedy: "give flagged, any, up, down, note, or a score with <, <=, > or >=, such as relevance<0.5",
    });
  return (summary) => summary?.ranges.some((range) => range.name === name && compare(range, bound)) ?? false;
}

/** The note of a score is its explanation. */
export function isNote(item: FeedbackRecord): boolean {
  return item.note !== undefined && !isScore(item);
}

function isScore({ source, score, label }: FeedbackRecord): boolean {
  return source === "otel" || (score ?? label) !== undefined;
}

function joinedRanges(ranges: readonly Range[]): Range[] {
  const joined = Array.from(
    Map.groupBy(ranges, ({ name }) => name),
    ([name, named]) => ({
      name,
      lowest: Math.min(...named.map(({ lowest }) => lowest)),
      highest: Math.max(...named.map(({ highest }) => highest)),
    }),
  );
  return joined.slice(0, limits.feedbackScoreNamesMax);
}
