import { formatPageToken, parsePageToken } from "../../core/recent-position.ts";
import {
  ListRecentContextsRequestSchema,
  ListRecentContextsResponseSchema,
} from "../../gen/converge/ledger/v1/ledger_pb.ts";
import type { RecentPage } from "../../record/ledger/ledger-api.ts";
import { checkRecentRange, mergeRecent } from "../../record/ledger/recent-lists.ts";
import type { LastChangedRange } from "../../record/ledger/store-port.ts";
import { contextInfoMessage } from "../../api/rpc/messages.ts";
import { type ForwardedCall, mapped } from "./call-codecs.ts";
import { contextInfo } from "./calls.ts";
import { pagesOfAll } from "./cluster-census.ts";
import type { ClusterParts } from "./cluster-parts.ts";

/** Asks a node for the contexts that it keeps itself. Nodes of version 0.2.0 do not know the method. */
export const forwardedRecentList: ForwardedCall<LastChangedRange, RecentPage> = {
  method: "list-recent",
  question: mapped(
    ListRecentContextsRequestSchema,
    ({ prefix, before, limit }) => ({ prefix, pageToken: formatPageToken(before), limit }),
    ({ prefix, pageToken, limit }) => ({ prefix, before: parsePageToken(pageToken, "page_token"), limit }),
  ),
  answer: mapped(
    ListRecentContextsResponseSchema,
    ({ contexts, next }) => ({
      contexts: contexts.map(contextInfoMessage),
      nextPageToken: formatPageToken(next),
    }),
    ({ contexts, nextPageToken }) => ({
      contexts: contexts.map(contextInfo),
      next: parsePageToken(nextPageToken, "next_page_token"),
    }),
  ),
};

/** Lists the contexts of all nodes by their last change, and names the nodes that gave no list. */
export async function listAllRecent(parts: ClusterParts, range: LastChangedRange): Promise<RecentPage> {
  const limit = checkRecentRange(range);
  const { pages, unanswered } = await pagesOfAll(parts, forwardedRecentList, range, () =>
    parts.local.listRecent(range),
  );
  return mergeRecent([...pages, { contexts: [], next: undefined, unanswered }], limit);
}
