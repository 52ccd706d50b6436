/**
 * The list of conversations, from the catalog if it can answer, and otherwise from the entries.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import type { Backlog } from "../indexes/catalog/catalog-port.ts";
import type { RowPosition } from "../record/store/catalog-store.ts";
import {
  type ListConversationsResponse,
  ListConversationsResponseSchema,
} from "../gen/converge/ledger/v1/conversations_pb.ts";
import { catalogSource } from "./list/catalog-source.ts";
import { isSmallPrefix, liveSource } from "./list/live-source.ts";
import { checkPrices, formatListToken, type ListToken } from "./list/page-token.ts";
import { Page } from "./list/page.ts";
import { type ListRequest, needsRows, type Question, questionOf } from "./list/question.ts";
import { KeptRankings, Ranking } from "./list/ranking.ts";
import { type ChatSource, type ListCall, listCallOf } from "./list/source.ts";
import { TextFilter } from "./list/text-filter.ts";
import type { ConversationCall } from "./conversation-call.ts";
import { ScanReader, unansweredGaps } from "./scan-reader.ts";

interface Answer extends Pick<ListConversationsResponse, "conversations" | "examined"> {
  /** Undefined for the last page. */
  readonly next: ListToken | undefined;
}

/** The waits for the catalog: of a list that the entries can answer quickly, and of any other. */
const shortWaitMs = 200;
const longWaitMs = 5000;
const quickLimitMax = 100;

/** One for the process, like its limit of memory. */
const keptRankings = new KeptRankings();

/** Rejects with LedgerError. */
export async function listConversations(
  call: ConversationCall,
  request: ListRequest,
): Promise<ListConversationsResponse> {
  const question = questionOf(request);
  using reader = new ScanReader(call);
  const listCall = listCallOf(call, reader, await call.prices.load());
  const source = await sourceOf(listCall, question);
  const { conversations, examined, next }: Answer =
    "waitToken" in source
      ? {
          conversations: [],
          examined: source.examined,
          next: { ...question.token, waitToken: source.waitToken },
        }
      : await readPage(listCall, question, source);
  return create(ListConversationsResponseSchema, {
    conversations,
    examined,
    nextPageToken: next === undefined ? "" : formatListToken(next, question.sort),
    gaps: [...listCall.gaps, ...unansweredGaps(reader)],
    revision: 1,
  });
}

async function sourceOf(call: ListCall, question: Question): Promise<ChatSource | Backlog> {
  const { prefix, token } = question;
  const request = { prefix, by: "main", waitMs: shortWaitMs, waitToken: token.waitToken } as const;
  let view = await call.catalog?.view(call, request);
  if (view?.kind === "backlog" && !asksForFirstFew(question) && !(await isSmallPrefix(call, prefix))) {
    const { waitToken, examined } = view;
    view = await call.catalog?.view(call, { ...request, waitMs: longWaitMs, waitToken });
    if (view?.kind === "backlog") return { ...view, examined: examined + view.examined };
  }
  return view?.kind === "view" ? catalogSource(call, view, question) : await liveSource(call, question);
}

function asksForFirstFew(question: Question): boolean {
  const { order, limit, failed, waiting, during } = question;
  const isFiltered = needsRows(question) || failed || waiting || during !== undefined;
  return !isFiltered && limit <= quickLimitMax && (order === "updatedAtNs" || order === "id");
}

async function readPage(call: ListCall, question: Question, chats: ChatSource): Promise<Answer> {
  const prices = question.order === "cost" ? call.pricer.version : undefined;
  checkPrices(question.token, prices);
  const text = question.words && (await TextFilter.open(call, question.words));
  const source = text?.narrowed(chats) ?? chats;
  const { after, nowMs, rankingKey = crypto.randomUUID() } = question.token;
  const keyAt = (position: RowPosition | undefined): string =>
    [
      call.holder?.id,
      source.cursors,
      formatListToken({ after: position, rankingKey, prices }, question.sort),
    ].join(" ");
  const ranking = keptRankings.take(keyAt(after)) ?? new Ranking(question.order, source, after);
  const page = new Page(call, question, source, text);
  await page.fill(ranking);
  const isKept = source.cursors !== "exact" && ranking.state === "open";
  if (isKept) keptRankings.keep(keyAt(page.after), ranking);
  const next = { after: page.after, nowMs, prices, rankingKey: isKept ? rankingKey : undefined };
  return {
    conversations: page.conversations,
    examined: page.examined,
    next: ranking.state === "ended" ? undefined : next,
  };
}
