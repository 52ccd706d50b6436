/**
 * The first screen. The rows and the counts load independently, so that neither delays the other.
 *
 * @module
 */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { lazy } from "../shell/lazy.tsx";
import { Heading, Problem } from "../shell/parts.tsx";
import { parameter } from "../shell/router.ts";
import { ConversationList } from "./conversation-list.tsx";
import { FilterBar } from "./filter-bar.tsx";
import { flagProblem, isFiltered, listFilters, sharedFilters } from "./filters.ts";
import { useCounts } from "./use-counts.ts";
import { useListing } from "./use-listing.ts";

const Beginning = lazy(async () => (await import("./beginning.tsx")).Beginning);
const Download = lazy(async () => (await import("./download.tsx")).Download);
const Offers = lazy(async () => (await import("./search-results.tsx")).Offers);
const SearchTotal = lazy(async () => (await import("./search-results.tsx")).SearchTotal);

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
  const list = useListing(listFilters(), parameter("sort") || "time");
  const { counts, problem, fullCount } = useCounts(sharedFilters());
  const [isDownloading, setDownloading] = useState(false);
  const { listing } = list;
  const hasNone =
    listing?.conversations.length === 0 && listing.nextPageToken === "" && listing.gaps.length === 0;
  if (hasNone && !isFiltered() && list.problem === undefined) return <Beginning />;
  const words = parameter("text");
  return (
    <div class="page conversations">
      {words !== "" && <Offers text={words} />}
      <FilterBar counts={counts} fullCount={fullCount}>
        <button
          type="button"
          title="Save the flagged answers with their inputs"
          onClick={() => setDownloading(true)}
        >
          Download
        </button>
      </FilterBar>
      {isDownloading && (
        <Download
          filters={{ ...listFilters(), ...(listing?.isOfAllTime && { during: undefined }) }}
          onClose={() => setDownloading(false)}
        />
      )}
      <Problem text={list.problem ?? problem} />
      {words !== "" && <SearchTotal words={words} counts={counts} />}
      <ConversationList {...list} />
    </div>
  );
}
