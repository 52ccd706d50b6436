import { limits } from "../core/limits.ts";
import type { ContextInfo, ListRecentContextsResponse } from "../gen/converge/ledger/v1/ledger_pb.ts";

export interface ListRecentOptions {
  readonly prefix?: string;
  /** At most this many contexts: 100 unless given. `Infinity` lists all. */
  readonly limit?: number;
  /** `nextPageToken` of the previous page. */
  readonly pageToken?: string;
  readonly signal?: AbortSignal;
}

export interface RecentContexts {
  readonly contexts: ContextInfo[];
  /** Empty on the last page. */
  readonly nextPageToken: string;
  /** Nodes that did not answer. Contexts stored only there are not listed. */
  readonly unanswered: string[];
}

type Request = Required<Omit<ListRecentOptions, "signal">>;

/** Returns a page that is full unless it is the last. The server's pages may be shorter. */
export async function listRecent(
  { prefix = "", limit = limits.listContextsDefault, pageToken = "" }: ListRecentOptions,
  send: (request: Request) => Promise<ListRecentContextsResponse>,
): Promise<RecentContexts> {
  if (!(limit >= 1 && Math.floor(limit) === limit))
    throw new RangeError(`limit is ${limit}: give a whole number from 1 on, or Infinity`);
  const contexts: ContextInfo[] = [];
  const unanswered = new Set<string>();
  do {
    const size = Math.min(limit - contexts.length, limits.listContextsMax);
    const page = await send({ prefix, limit: size, pageToken });
    contexts.push(...page.contexts);
    for (const node of page.unanswered) unanswered.add(node);
    pageToken = page.nextPageToken;
  } while (pageToken !== "" && contexts.length < limit);
  return { contexts, nextPageToken: pageToken, unanswered: [...unanswered] };
}
