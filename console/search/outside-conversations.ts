import type { SearchHit, SearchOptions, SearchResult } from "../../src/client/search.ts";
import { ledger } from "../shell/server.ts";

const hitsPerRequest = 100;
const requestsMax = 5;

/** Returns the next hits that belong to no conversation. The server has no such filter, so a page may be empty and not the last. */
export async function searchOutsideConversations(options: SearchOptions): Promise<SearchResult> {
  const hits: SearchHit[] = [];
  let pageToken = options.pageToken ?? "";
  for (let requests = 1; ; requests++) {
    const page = await ledger.search({ ...options, limit: hitsPerRequest, around: 0, pageToken });
    hits.push(...page.hits.filter(({ conversation }) => conversation === undefined));
    pageToken = page.nextPageToken;
    const hasEnough = hits.length >= (options.limit ?? 1) || requests === requestsMax;
    if (hasEnough || pageToken === "" || !page.complete) return { ...page, hits };
  }
}
