/**
 * The first screen. The rows and the counts load independently, so that neither delays the other.
 *
 * @module
 */

import type { JSX } from "preact";
import { lazy } from "../shell/lazy.tsx";
import { Heading, Problem } from "../shell/parts.tsx";
import { parameter } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { ConversationList } from "./conversation-list.tsx";
import { FilterBar } from "./filter-bar.tsx";
import { flagProblem, isFiltered, listFilters, sharedFilters } from "./filters.ts";
import { useListing } from "./use-listing.ts";
import { useLive } from "./use-live.ts";

const Beginning = lazy(async () => (await import("./beginning.tsx")).Beginning);
const Offers = lazy(async () => (await import("./search-results.tsx")).Offers);
const SearchTotal = lazy(async () => (await import("./search-results.tsx")).SearchTotal);

/** Counting stops below this while the server catches up with new data. */
const usefulCountMin = 100;

export function ConversationsPage(): JSX.Element {
  const problem = flagProblem();
  return (
    <>
      <div class="unseen">
        <Heading title="Conversations" />
      </div>
      {problem === undefined ? <Conversations /> : <Problem text={problem} />}
    </>
  );
}

function Conversations(): JSX.Element {
  const filters = sharedFilters();
  const list = useListing(listFilters(), parameter("sort") || "time");
  const counts = useLive(
    (signal) => ledger.countConversations({ ...filters, quick: true, signal }),
    [JSON.stringify(filters)],
    ({ all }) => all?.atLeast === true && all.count < usefulCountMin,
  );
  const { listing } = list;
  const hasNone =
    listing?.conversations.length === 0 && listing.nextPageToken === "" && listing.gaps.length === 0;
  if (hasNone && !isFiltered() && list.problem === undefined) return <Beginning />;
  const words = parameter("text");
  return (
    <div class="page conversations">
      {words !== "" && <Offers text={words} />}
      <FilterBar counts={counts.value} />
      <Problem text={list.problem ?? counts.problem} />
      {words !== "" && <SearchTotal words={words} counts={counts.value} />}
      <ConversationList {...list} />
    </div>
  );
}
