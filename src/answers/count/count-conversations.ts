/**
 * CountConversations. The work of a quick count does not grow with the ledger, so its large numbers are lower bounds.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import {
  type CountConversationsResponse,
  CountConversationsResponseSchema,
  ListConversationsRequestSchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { openRows } from "../../indexes/catalog/row-source.ts";
import { rowsBehindOf } from "../../indexes/catalog/rows-behind.ts";
import { withoutEstimates } from "../../readers/prices/pricer.ts";
import { type ListRequest, questionOf, usersOf } from "../list/question.ts";
import { listCallOf } from "../list/source.ts";
import { TextFilter } from "../list/text-filter.ts";
import type { ConversationCall } from "../conversation-call.ts";
import { ScanReader, unansweredGaps } from "../scan-reader.ts";
import { countByColumns, needsOnlyColumns } from "./by-columns.ts";
import { ChatCounter } from "./chat-counter.ts";
import { Choices } from "./choices.ts";
import { countOtherEntries } from "./other-entries.ts";
import { type Counts, subsets } from "./subsets.ts";

/** The waits for the catalog: while it is being built, and otherwise. */
const shortWaitMs = 2000;
const longWaitMs = 10_000;
const ignored = {
  failed: false,
  waiting: false,
  feedback: "",
  sort: "",
  byId: false,
  asTyped: false,
  markRunning: false,
  limit: 0,
  pageToken: "",
};

/** Rejects with LedgerError. */
export async function countConversations(
  call: ConversationCall,
  list: ListRequest = create(ListConversationsRequestSchema),
  { quick: isQuick = false, choicesOnly = false } = {},
): Promise<CountConversationsResponse> {
  const question = questionOf({ ...list, ...ignored });
  using reader = new ScanReader(call);
  const listCall = listCallOf(call, reader, withoutEstimates);
  const { view } = await openRows(listCall, call.catalog, {
    prefix: list.prefix,
    by: "main",
    users: usersOf(question),
    allowsStale: list.allowStale,
    waitMs: longWaitMs,
    acceptsOutdated: true,
    onBacklog: "read-entries",
    shortcut: { waitMs: shortWaitMs },
  });
  const text = question.words && (await TextFilter.open(listCall, question.words));
  const choices = new Choices(question, choicesOnly);
  const counter = new ChatCounter(listCall, view, text, isQuick || choicesOnly, choices);
  const answerWith = async (counted: object): Promise<CountConversationsResponse> => {
    await listCall.pause();
    if (view !== undefined) await choices.read(view);
    return create(CountConversationsResponseSchema, {
      ...counted,
      ...choices.toFields(),
      gaps: [...listCall.gaps, ...unansweredGaps(reader)],
      behind: rowsBehindOf(view?.behind),
    });
  };
  if (choicesOnly) {
    if (view === undefined) await counter.walk(question);
    return await answerWith({});
  }

  const byColumns = view !== undefined && needsOnlyColumns(view, question);
  const countOf = async (name: keyof Counts): Promise<Counts> => {
    const tallied = byColumns
      ? await countByColumns(view, counter, question, subsets[name].flags)
      : undefined;
    if (tallied !== undefined && (isQuick || !tallied[name].atLeast)) return tallied;
    return await counter.walk(questionOf({ ...list, ...ignored, ...subsets[name].filter }));
  };

  const counts = await countOf("all");
  // The catalog has an index of each subset, which may be small.
  if (view !== undefined && counts.all.atLeast)
    for (const name of ["failed", "waiting", "flagged"] as const) {
      const own = (await countOf(name))[name];
      if (!own.atLeast || own.count > counts[name].count) counts[name] = own;
    }
  return await answerWith({
    ...counts,
    ...(text && { otherEntries: await countOtherEntries(listCall, text, list.prefix) }),
  });
}
