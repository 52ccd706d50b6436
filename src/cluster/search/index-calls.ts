/**
 * The calls of a search between nodes. A further kind of ranking is a case in `search.proto` and in the two functions at the end.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import {
  IndexCountAnswerSchema,
  IndexCountQuestionSchema,
  IndexFindAnswerSchema,
  type IndexFindQuestion,
  IndexFindQuestionSchema,
  IndexHistogramAnswerSchema,
  IndexHistogramQuestionSchema,
  IndexLocateAnswerSchema,
  IndexLocateQuestionSchema,
} from "../../gen/converge/peer/v1/search_pb.ts";
import type {
  FilterQuery,
  Histogram,
  HistogramQuery,
  IndexAnswer,
  IndexQuery,
  IndexScope,
  Located,
  Ranking,
  WordStatistics,
} from "../../indexes/search/index-port.ts";
import { type ForwardedCall, type Given, mapped, plain, type Plain } from "../forwarding/call-codecs.ts";

interface Area extends IndexScope {
  /** The nodes among which each context is assigned; none to get an answer for all replicas of a node. */
  readonly nodes: readonly string[];
}

export interface CountQuestion extends Area {
  readonly words: readonly string[];
}

export interface FindQuestion extends Area, IndexQuery {
  /** True if only the leader of the one context may answer. */
  readonly asLeader: boolean;
}

export interface HistogramQuestion extends Area, HistogramQuery {}

export interface CountAnswer extends WordStatistics {
  /** The version of the node's `ContextShares` before it began. */
  readonly assignment: string;
}

export interface FindAnswer extends IndexAnswer {
  /** That version after it has ended. */
  readonly assignment: string;
}

export interface LocateAnswer extends Pick<FindAnswer, "assignment"> {
  readonly located: Located | undefined;
}

export const countCall: ForwardedCall<CountQuestion, CountAnswer> = {
  method: "index-count",
  question: mapped(IndexCountQuestionSchema, withArea, withoutArea),
  answer: mapped(
    IndexCountAnswerSchema,
    ({ assignment, ...counts }) => ({ counts, assignment }),
    ({ counts, assignment }) => ({ entries: 0, length: 0, frequencies: [], ...counts, assignment }),
  ),
};

export const findCall: ForwardedCall<FindQuestion, FindAnswer> = {
  method: "index-find",
  question: mapped(
    IndexFindQuestionSchema,
    (question) => ({
      ...withArea(question),
      required: question.required.map((terms) => ({ terms })),
      ranking: rankingMessage(question.ranking),
    }),
    (question) => ({
      ...withoutArea(question),
      required: question.required.map(({ terms }) => terms),
      ranking: rankingOf(question.ranking),
    }),
  ),
  answer: plain(IndexFindAnswerSchema),
};

export const histogramCall: ForwardedCall<HistogramQuestion, Histogram> = {
  method: "index-histogram",
  question: mapped(IndexHistogramQuestionSchema, withArea, withoutArea),
  answer: plain(IndexHistogramAnswerSchema),
};

export const locateCall: ForwardedCall<FilterQuery, LocateAnswer> = {
  method: "index-locate",
  question: mapped(
    IndexLocateQuestionSchema,
    (query) => ({
      ...withArea({ ...query, nodes: [] }),
      required: query.required.map((terms) => ({ terms })),
    }),
    (question) => ({ ...withoutArea(question), required: question.required.map(({ terms }) => terms) }),
  ),
  answer: plain(IndexLocateAnswerSchema),
};

/** A message has the contexts and nodes of its question in a field of their own. */
function withArea<Question extends Area>(question: Question): Question & { area: Area } {
  return { ...question, area: question };
}

function withoutArea<Fields extends { area: Area | undefined }>({ area, ...rest }: Fields) {
  return { ...rest, contexts: area?.contexts ?? [], nodes: area?.nodes ?? [] };
}

function rankingMessage(ranking: Ranking): Given<IndexFindQuestion["ranking"]> {
  if (ranking.kind === "newest") return { case: "newest", value: ranking };
  if (ranking.kind === "words") return { case: "words", value: { ...ranking, counts: ranking.statistics } };
  const { model, values } = ranking.vector;
  return { case: "vector", value: { model, values: new Uint8Array(values) } };
}

function rankingOf(ranking: Plain<IndexFindQuestion>["ranking"]): Ranking {
  if (ranking.case === "words") {
    const { words, near, counts } = ranking.value;
    return { kind: "words", words, near, statistics: counts };
  }
  if (ranking.case === "vector") {
    const { model, values } = ranking.value;
    return { kind: "vector", vector: { model, values: new Int8Array(values) } };
  }
  if (ranking.case !== "newest")
    throw refused("FORWARD_UNKNOWN", "this node does not know the ranking of the search");
  return { kind: "newest", before: ranking.value.before };
}
