/**
 * The answers about one user, from the catalog and from the entries alone.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { countConversations } from "../../src/answers/count/count-conversations.ts";
import { listConversations } from "../../src/answers/list.ts";
import type { ListRequest } from "../../src/answers/list/question.ts";
import { getUsageReport } from "../../src/answers/usage/report.ts";
import {
  type CountConversationsResponse,
  ListConversationsRequestSchema,
  type ListConversationsResponse,
} from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { GetUsageReportRequestSchema, type UsageReport } from "../../src/gen/converge/ledger/v1/usage_pb.ts";
import type { ListedRow } from "../../src/readers/rows/row.ts";
import type { CatalogCall } from "./catalog-world.ts";
import { freshRows, rowsIn, viewOf } from "./fresh-reading.ts";

type Filters = Partial<Pick<ListRequest, "user" | "prefix" | "allowStale">>;

function requestOf(filters: Filters): ListRequest {
  return create(ListConversationsRequestSchema, { joinTwins: true, byId: true, ...filters });
}

export function listOf(call: CatalogCall, filters: Filters): Promise<ListConversationsResponse> {
  return listConversations(call, requestOf(filters));
}

export function countOf(call: CatalogCall, filters: Filters): Promise<CountConversationsResponse> {
  return countConversations(call, requestOf(filters));
}

export async function usageOf(call: CatalogCall, filters: Filters): Promise<UsageReport | undefined> {
  return (await getUsageReport(call, create(GetUsageReportRequestSchema, filters))).report;
}

/** Returns the rows that an answer about the user uses, after the narrow wait and from a reading of all entries. */
export async function rowsOfUser(
  call: CatalogCall,
  user: string,
  fresh?: readonly ListedRow[],
): Promise<{ narrow: ListedRow[]; whole: ListedRow[] }> {
  const users = [user];
  const narrow = await rowsIn(await viewOf(call, { users }), { users });
  const all = fresh ?? (await freshRows(call));
  const isUsed = ({ users, line }: ListedRow): boolean => users.includes(user) || line.unread !== "";
  const isListed = (row: ListedRow): boolean =>
    narrow.some(({ id }) => id === row.id) ||
    [row, ...all.filter(({ id }) => row.twins.includes(id))].some(
      (half) => isUsed(half) && (half.source !== "langgraph" || half.users.includes(user)),
    );
  // The narrow wait leaves the rows of others stale, and with them the overlaps that they give.
  const withOwnOverlaps = (row: ListedRow): ListedRow => ({
    ...row,
    overlaps: (row.overlaps ?? []).filter(({ id }) =>
      all.some((other) => other.id === id && other.users.includes(user)),
    ),
  });
  return { narrow: narrow.map(withOwnOverlaps), whole: all.filter(isListed).map(withOwnOverlaps) };
}
