/**
 * Checks a request for the list of conversations.
 *
 * @module
 */

import { flaggedFinishes } from "../../core/finish-text.ts";
import { checkLabelFilter } from "../../core/label-filter.ts";
import type { RowQuery } from "../../record/store/catalog-store.ts";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { parsePeriod } from "../../core/period.ts";
import { distinctPrefixes } from "../../core/prefix-list.ts";
import { refused } from "../../core/reasons.ts";
import { type FeedbackTest, parseFeedbackFilter } from "../../readers/feedback/summary.ts";
import type { ListConversationsRequest } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { checkListLimit } from "../../record/ledger/request-checks.ts";
import { AllWords } from "./all-words.ts";
import { frameworks } from "../../readers/formats/formats.ts";
import { type ModelTest, modelTestOf } from "../../readers/model-names.ts";
import { allTime, ChatSelection } from "../steps/chat-selection.ts";
import { FileFilter } from "./file-filter.ts";
import { endOfRank, type ListOrder, ordersBySort } from "./order.ts";
import { type ListToken, parseListToken } from "./page-token.ts";
import { type TypedWord, typedWordsOf } from "./typed-words.ts";

export type ListRequest = Omit<ListConversationsRequest, "$typeName">;

export interface Question extends Omit<ListRequest, "during" | "timeZone" | "byId" | "pageToken"> {
  readonly order: ListOrder;
  readonly selection: ChatSelection;
  readonly during: RowQuery["during"];
  readonly words: AllWords | undefined;
  /** With `asTyped`, in the place of `words`. */
  readonly typedWords: readonly TypedWord[] | undefined;
  readonly files: FileFilter | undefined;
  readonly feedbackTest: FeedbackTest | undefined;
  readonly modelTest: ModelTest;
  readonly token: ListToken;
}

const sources = [...Object.keys(frameworks), "plain", "otel"];
const stepKinds = ["model", "tool", "retrieval", "run"];

/** Throws INVALID_ARGUMENT. */
export function questionOf(request: ListRequest): Question {
  const { source, finish, stepKind, during, untilNs } = request;
  checkListLimit(request.limit);
  if (source !== "" && !sources.includes(source)) throw unknownChoice("source", source, sources);
  if (finish !== "" && !flaggedFinishes.includes(finish))
    throw unknownChoice("finish", finish, flaggedFinishes);
  if (stepKind !== "" && !stepKinds.includes(stepKind)) throw unknownChoice("step_kind", stepKind, stepKinds);
  checkLabelFilter(request.labels);
  const order = orderOf(request);
  const token = parseListToken(request.pageToken, request.sort, "page_token");
  const nowMs = during === "" ? undefined : (token.nowMs ?? Date.now());
  const beginsAtUntil = order === "updatedAtNs" && untilNs > 0n && untilNs <= limits.timeNsMax;
  const typedWords = request.asTyped ? typedWordsOf(request.text) : [];
  const prefixes = distinctPrefixes(request.prefixes);
  const period = nowMs === undefined ? allTime : parsePeriod(during, nowMs, request.timeZone);
  const selection = new ChatSelection({ ...request, prefixes, period });
  return {
    ...request,
    limit: request.limit || limits.conversationsDefault,
    sinceNs: request.sinceNs < limits.timeNsMax ? request.sinceNs : limits.timeNsMax,
    order,
    words: request.asTyped || /^[\s*]*$/.test(request.text) ? undefined : new AllWords(request.text),
    typedWords: typedWords.length === 0 ? undefined : typedWords,
    prefixes,
    files: request.changedFiles.length === 0 ? undefined : new FileFilter(request.changedFiles),
    feedbackTest: request.feedback === "" ? undefined : parseFeedbackFilter(request.feedback),
    modelTest: modelTestOf(request.model),
    selection,
    during: selection.during,
    token: { ...token, nowMs, after: token.after ?? (beginsAtUntil ? endOfRank(untilNs) : undefined) },
  };
}

/** True if it has a filter that neither the ids nor the columns of the catalog decide. */
export function needsRows(question: Question): boolean {
  const { user, source, agent, tool, model, error, finish, feedback, words, files, prefixes, labels } =
    question;
  const { stepKind, sender, typedWords } = question;
  const texts = [user, source, agent, sender, tool, model, error, stepKind, finish, feedback];
  return [...texts, words, typedWords, files].some(Boolean) || prefixes.length + labels.length > 0;
}

/** Returns the value of `ViewQuery.users`. */
export function usersOf({ user }: Question): string[] | undefined {
  return user === "" ? undefined : [user];
}

function orderOf({ sort, byId }: ListRequest): ListOrder {
  if (sort === "") return byId ? "id" : "updatedAtNs";
  const order = ordersBySort.get(sort);
  if (order === undefined) throw unknownChoice("sort", sort, [...ordersBySort.keys()]);
  if (!byId) return order;
  const facts = { field: "sort", value: sort, remedy: "ask for one of the two orders" };
  throw refused("PARAMETER_INVALID", `a list by id cannot be sorted by ${sort}`, facts);
}

function unknownChoice(field: string, given: string, choices: readonly string[]): Error {
  const value = given.slice(0, 64);
  const facts = { field, value, remedy: `give one of ${choices.join(", ")}` };
  return refused("PARAMETER_INVALID", `there is no ${field} ${quote(value)}`, facts);
}
