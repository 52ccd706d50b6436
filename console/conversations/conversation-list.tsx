import type { JSX } from "preact";
import { callsToPrice, missingRatesNote, missingRatesOf } from "../../src/core/money.ts";
import { counted } from "../shell/format.ts";
import { Text } from "../shell/parts.tsx";
import { periodName } from "../shell/period-name.ts";
import {
  allTime,
  changedLink,
  conversationsLink,
  environment,
  parameter,
  parameters,
  period,
} from "../shell/router.ts";
import { ConversationRows } from "./conversation-rows.tsx";
import { isFiltered } from "./filters.ts";
import type { Listing, ListState } from "./use-listing.ts";
import { isBehind } from "./use-live.ts";

const gapsShownMax = 5;

/** The rows, with what they leave out. */
export function ConversationList({ listing, isLoading, loadMore }: ListState): JSX.Element | null {
  if (listing === undefined)
    return isLoading ? (
      <p class="card no-rows muted" role="status">
        Loading…
      </p>
    ) : null;
  const { conversations, gaps, sort, isOfAllTime } = listing;
  const upgradeNotice = listing.behind?.notice ?? "";
  const hasRows = conversations.length > 0;
  const hasMore = listing.nextPageToken !== "";
  const during = parameter("day") || period.value;
  const allTimeLink = <a href={changedLink({ during: allTime, day: "" })}>Show all time</a>;
  return (
    <>
      {upgradeNotice !== "" && (
        <p class="list-notice warn" role="status">
          <Text of={`Note: ${upgradeNotice}.`} />
        </p>
      )}
      {gaps.length > 0 && (
        <p class="list-notice warn" role="status">
          <Text of={`The list may be incomplete: ${gaps.slice(0, gapsShownMax).join("; ")}.`} />
        </p>
      )}
      {isOfAllTime && hasRows && (
        <p class="list-notice warn" role="status">
          <b>
            <Text of={periodName(during ?? allTime)} />: none.
          </b>{" "}
          These conversations are from other times. {allTimeLink}
        </p>
      )}
      <div aria-busy={isLoading}>
        {hasRows ? (
          <ConversationRows of={conversations} sort={sort} words={parameter("text")} />
        ) : (
          <NoRows of={listing} />
        )}
      </div>
      <p class="list-end muted">
        <span role="status">{hasRows && `${counted(conversations.length, "conversation")} shown`}</span>
        {isBehind(listing) && <span>Running chats may be a few seconds behind</span>}
        {hasMore && (
          <button type="button" aria-disabled={isLoading} onClick={loadMore}>
            Load more conversations
          </button>
        )}
        {!hasMore && !isOfAllTime && during !== undefined && allTimeLink}
      </p>
      <CostLegend of={listing} />
    </>
  );
}

function CostLegend({ of: { conversations } }: { readonly of: Listing }): JSX.Element {
  const spends = conversations.flatMap(({ spend }) => (spend?.total === undefined ? [] : [spend]));
  const listDate = spends.find((spend) => spend.listDate !== "")?.listDate;
  const missingRates = missingRatesNote(missingRatesOf(spends));
  return (
    <p class="list-end muted">
      {spends.some(({ estimatedCalls }) => estimatedCalls > 0) && (
        <span>
          Costs with “about” are estimated from tokens{listDate && `, with the price list of ${listDate}`}
        </span>
      )}
      {missingRates !== "" && <span>{missingRates}</span>}
      {spends.some((spend) => callsToPrice(spend) > 0) && <span>Some calls have no price</span>}
      {spends.some(({ tokenlessCalls }) => tokenlessCalls) && <span>Some calls have no tokens</span>}
    </p>
  );
}

function NoRows({ of: { nextPageToken, gaps } }: { readonly of: Listing }): JSX.Element {
  if (nextPageToken !== "" || gaps.length > 0)
    return (
      <p class="card no-rows" role="status">
        None was found so far. The ledger has more to read.
      </p>
    );
  return (
    <div class="card no-rows" role="status">
      <b>No conversation matches.</b>
      <p class="muted">{hint()}</p>
      <a href={isFiltered(environment.value) ? conversationsLink() : changedLink({ label: "" })}>
        Clear the filters
      </a>
    </div>
  );
}

function hint(): string {
  if (parameter("feedback") === "flagged")
    return "A thumb down or a note on a message flags its conversation.";
  if (parameter("waiting") !== "")
    return "A conversation is listed here while it waits for a person's approval or input.";
  if (parameter("user") !== "") return "A user's id must match as a whole, and not every source stores one.";
  if (parameter("text") !== "") return "All words must be in one message or note.";
  return parameters("label").length === 0
    ? ""
    : "One turn must have all labels, and match the other filters.";
}
