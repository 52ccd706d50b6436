/**
 * One page of the tree of contexts, read with a bounded number of calls however many there are.
 *
 * @module
 */

import { folded } from "../../src/core/text-search.ts";
import type { ContextInfo } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { ledger } from "../shell/server.ts";
import type { Growth } from "./growth.ts";
import { isListed } from "./is-listed.ts";

const shownMax = 200;
/** Each of these has a preview, which is a call. */
export const recentShownMax = 25;
/** The rest of a folder is passed over, so that a large one does not hide those after it. */
const perFolderMax = 12;
const callsMax = 10;

export interface Listing {
  readonly prefix: string;
  readonly contexts: ContextInfo[];
  /** Folders that have more than is listed. */
  readonly cut: Set<string>;
  readonly unanswered: Set<string>;
  searched: number;
  /** Where the next page begins; undefined if there is none. */
  next: string | undefined;
}

export type Shown = Listing & Growth;

export interface Wanted {
  readonly prefix: string;
  readonly after: string;
  /** Text that ids contain, in any case. */
  readonly filter: string;
  /** In the order of the last change, `after` is a page token. */
  readonly order: "recent" | "id";
}

export async function readListing(
  { prefix, after, filter, order }: Wanted,
  signal: AbortSignal,
): Promise<Listing> {
  const listing: Listing = {
    prefix,
    contexts: [],
    cut: new Set(),
    unanswered: new Set(),
    searched: 0,
    next: after,
  };
  const { contexts, cut, unanswered } = listing;
  const onUnanswered = (nodes: readonly string[]): void => nodes.forEach((node) => unanswered.add(node));
  const limit = filter === "" ? shownMax + 1 : 1000;
  const matches = (id: string): boolean => isListed(id, prefix) && folded(id).includes(folded(filter));
  if (order === "recent") {
    // The ledger's own contexts take no room on the page. With a filter, one call searches enough.
    for (let calls = 0; calls < (filter === "" ? callsMax : 1); calls += 1) {
      const room = filter === "" ? recentShownMax - contexts.length : limit;
      if (room === 0 || listing.next === undefined) break;
      const page = await ledger.listRecent({ prefix, pageToken: listing.next, limit: room, signal });
      onUnanswered(page.unanswered);
      contexts.push(...page.contexts.filter(({ contextId }) => matches(contextId)));
      listing.searched += page.contexts.length;
      listing.next = page.nextPageToken || undefined;
    }
    return listing;
  }
  for (let calls = 0; calls < callsMax && listing.next !== undefined; calls += 1) {
    const before = listing.searched;
    for await (const context of ledger.list({
      prefix,
      startAfter: listing.next,
      limit,
      signal,
      onUnanswered,
    })) {
      if (contexts.length === shownMax) return listing;
      const id = context.contextId;
      const [folder] = filter === "" ? foldersOf(id, prefix) : [];
      listing.searched += 1;
      listing.next = id;
      if (folder !== undefined && contexts.at(-perFolderMax)?.contextId.startsWith(folder) === true) {
        cut.add(folder);
        if (id < `${folder}\u{d800}`) listing.next = `${folder}\u{10ffff}`;
      } else if (matches(id)) contexts.push(context);
    }
    if (listing.searched - before < limit) listing.next = undefined;
  }
  return listing;
}

/** Returns the first folders below `prefix` that an id is in, each with its slash: `a/` and `a/b/` of `a/b/c`. */
export function foldersOf(id: string, prefix: string): string[] {
  const slashes = [...id.matchAll(/\/(?!$)/g)].filter(({ index }) => index >= prefix.length);
  return slashes.slice(0, 5).map(({ index }) => id.slice(0, index + 1));
}
