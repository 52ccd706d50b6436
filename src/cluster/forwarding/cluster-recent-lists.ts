import { compareRecent, formatPageToken, parsePageToken, positionOf } from "../../core/recent-position.ts";
import { ListRecentContextsRequestSchema } from "../../gen/converge/ledger/v1/ledger_pb.ts";
import { RecentListAnswerSchema } from "../../gen/converge/peer/v1/forward_pb.ts";
import type { LedgerApi, RecentPage } from "../../record/ledger/ledger-api.ts";
import { checkRecentRange, mergeRecent } from "../../record/ledger/recent-lists.ts";
import type { LastChangedRange } from "../../record/ledger/store-port.ts";
import { contextInfoMessage } from "../../api/rpc/messages.ts";
import { type ForwardedCall, mapped } from "./call-codecs.ts";
import { contextInfo } from "./calls.ts";
import type { ClusterParts } from "./cluster-parts.ts";
import { listsOfAll, type TailReport } from "./node-lists.ts";

/** Asks a node for the contexts that it keeps itself. */
export const forwardedRecentList: ForwardedCall<LastChangedRange, RecentPage & TailReport> = {
  method: "list-recent",
  question: mapped(
    ListRecentContextsRequestSchema,
    ({ prefix, before, limit }) => ({ prefix, pageToken: formatPageToken(before), limit }),
    ({ prefix, pageToken, limit }) => ({ prefix, before: parsePageToken(pageToken, "page_token"), limit }),
  ),
  answer: mapped(
    RecentListAnswerSchema,
    ({ contexts, next, report }) => ({
      contexts: contexts.map(contextInfoMessage),
      nextPageToken: formatPageToken(next),
      report,
    }),
    ({ contexts, nextPageToken, report }) => ({
      contexts: contexts.map(contextInfo),
      next: parsePageToken(nextPageToken, "next_page_token"),
      report,
    }),
  ),
};

/** Lists the contexts of all nodes by their last change, and names the nodes that gave no list. */
export async function listAllRecent(
  parts: ClusterParts,
  range: LastChangedRange,
  describe: LedgerApi["describe"],
): Promise<RecentPage> {
  const limit = checkRecentRange(range);
  const { pages, described, unanswered } = await listsOfAll(parts, {
    call: forwardedRecentList,
    range,
    ownPage: () => parts.local.listRecent(range),
    describe,
  });
  const { before } = range;
  // One that has grown meanwhile belongs to an earlier page.
  const contexts = described.filter(
    (context) => before === undefined || compareRecent(positionOf(context), before) > 0,
  );
  return mergeRecent([...pages, { contexts, next: undefined, unanswered }], limit);
}
