/**
 * The list of conversations, from the catalog if it can answer, and otherwise from the entries.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import type { Backlog } from "../indexes/catalog/catalog-port.ts";
import { openRows, type RowSource } from "../indexes/catalog/row-source.ts";
import { rowsBehindOf } from "../indexes/catalog/rows-behind.ts";
import type { RowPosition } from "../record/store/catalog-store.ts";
import {
  type ListConversationsResponse,
  ListConversationsResponseSchema,
} from "../gen/converge/ledger/v1/conversations_pb.ts";
import { catalogSource } from "./list/catalog-source.ts";
import { isSmallPrefix, liveSource } from "./list/live-source.ts";
import { checkPrices, formatListToken, type ListToken } from "./list/page-token.ts";
import { Page } from "./list/page.ts";
import { type ListRequest, needsRows, type Question, questionOf, usersOf } from "./list/question.ts";
import { Ranking } from "./list/ranking.ts";
import { type ListCall, listCallOf } from "./list/source.ts";
import { TextParts } from "./list/text-parts.ts";
import { TypedFilter } from "./list/typed-filter.ts";
import { PageStates } from "./page-states.ts";
import type { ConversationCall } from "./conversation-call.ts";
import { ScanReader, unansweredGaps } from "./scan-reader.ts";

interface Answer extends Pick<ListConversationsResponse, "conversations" | "examined"> {
  /** Undefined for the last page. */
  readonly next: ListToken | undefined;
}

/** The waits for the catalog: of a list that the entries can answer quickly while it is being built, and of any other. */
const shortWaitMs = 200;
const longWaitMs = 5000;
const quickLimitMax = 100;

/**
 * One for the process, like its limit of memory. They have no text, so an erasure need not know of them. The loss of one costs only
 * time: the next page begins a new one.
 */
const keptRankings = new PageStates<Ranking>({ bytesMax: 8 * 2 ** 20 });

/** Rejects with LedgerError. */
export async function listConversations(
  call: ConversationCall,
  request: ListRequest,
): Promise<ListConversationsResponse> {
  const question = questionOf(request);
  using reader = new ScanReader(call);
  const listCall = listCallOf(call, reader, await call.prices.load());
  const rows = await rowsFor(listCall, question);
  const { conversations, examined, next }: Answer =
    rows.kind === "backlog"
      ? {
          conversations: [],
          examined: rows.examined,
          next: { ...question.token, waitToken: rows.waitToken },
        }
      : await readPages(listCall, question, rows);
  call.reads
    ?.of("ListConversations")
    ?.gives(conversations.map(({ id, user }) => ({ conversation: id, user })));
  return create(ListConversationsResponseSchema, {
    conversations,
    examined,
    nextPageToken: next === undefined ? "" : formatListToken(next, question.sort),
    gaps: [...listCall.gaps, ...unansweredGaps(reader)],
    behind: rows.kind === "rows" ? rowsBehindOf(rows.view?.behind) : undefined,
    // With a lower revision, a client of 0.7.0 takes its filters for ignored.
    revision: 2,
  });
}

function rowsFor(call: ListCall, question: Question): Promise<RowSource | Backlog> {
  const { prefix, token } = question;
  const areEntriesQuick = async (): Promise<boolean> =>
    asksForFirstFew(question) || (await isSmallPrefix(call, prefix));
  return openRows(call, call.catalog, {
    prefix,
    by: "main",
    users: usersOf(question),
    allowsStale: question.allowStale,
    waitMs: longWaitMs,
    waitToken: token.waitToken,
    // Clients plan the erasure of a user from such a list.
    acceptsOutdated: question.order !== "id" || question.user === "",
    onBacklog: "ask-again",
    shortcut: { waitMs: shortWaitMs, areEntriesQuick },
  });
}

function asksForFirstFew(question: Question): boolean {
  const { order, limit, failed, waiting, during } = question;
  const isFiltered = needsRows(question) || failed || waiting || during !== undefined;
  return !isFiltered && limit <= quickLimitMax && (order === "updatedAtNs" || order === "id");
}

/** With words, the chats that have them only in instructions follow all others, as a second list in the same order. */
async function readPages(call: ListCall, question: Question, rows: RowSource): Promise<Answer> {
  const text = question.words && (await TextParts.open(call, question.words, question.token));
  const first = await readPage(call, question, rows, text);
  const { conversations, examined, next: token } = first;
  const limit = question.limit - conversations.length;
  const hasEnded = token?.instructions === "begun" && question.token.instructions !== "begun";
  if (text === undefined || !hasEnded || limit === 0) return first;
  text.instructions = "begun";
  const second = await readPage(call, { ...question, limit, token }, rows, text);
  return {
    conversations: [...conversations, ...second.conversations],
    examined: examined + second.examined,
    next: second.next,
  };
}

async function readPage(
  call: ListCall,
  question: Question,
  { view }: RowSource,
  text: TextParts | undefined,
): Promise<Answer> {
  const chats = view === undefined ? await liveSource(call, question) : catalogSource(call, view, question);
  const prices = question.order === "cost" ? call.pricer.version : undefined;
  checkPrices(question.token, prices);
  const typed = question.typedWords && new TypedFilter(call, question.typedWords);
  const source = text?.narrowed(chats) ?? chats;
  const { after, nowMs, rankingKey = crypto.randomUUID() } = question.token;
  const keyAt = (position: RowPosition | undefined): string =>
    [
      call.holder?.id,
      source.cursors,
      formatListToken({ after: position, rankingKey, prices }, question.sort),
    ].join(" ");
  const ranking = keptRankings.take(keyAt(after)) ?? new Ranking(question.order, source, after);
  const page = new Page(call, question, source, text ?? typed);
  await page.fill(ranking);
  const isKept = source.cursors !== "exact" && ranking.state === "open";
  if (isKept) {
    ranking.dropSummaries();
    keptRankings.keep(keyAt(page.after), ranking);
  }
  const instructions = text?.instructions;
  const next = {
    after: page.after,
    nowMs,
    prices,
    instructions,
    rankingKey: isKept ? rankingKey : undefined,
  };
  const afterEnd = instructions === "due" ? ({ nowMs, prices, instructions: "begun" } as const) : undefined;
  return {
    conversations: page.conversations,
    examined: page.examined,
    next: ranking.state === "ended" ? afterEnd : next,
  };
}
