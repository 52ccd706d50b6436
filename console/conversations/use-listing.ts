import { useMemo } from "preact/hooks";
import type { ConversationPage, ConversationsOptions } from "../../src/client/conversations.ts";
import { amendAddress, parameter, shownRows } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { isFiltered } from "./filters.ts";
import { isBehind, useLive } from "./use-live.ts";

export interface Listing extends ConversationPage {
  readonly sort: string;
  /** True if the period has no conversation, and these are of all time. */
  readonly isOfAllTime: boolean;
}

export interface ListState {
  readonly listing: Listing | undefined;
  readonly problem: string | undefined;
  readonly isLoading: boolean;
  readonly loadMore: () => void;
}

const rowsPerStep = 25;
/** Of the server's pages: a rare filter would otherwise read the whole ledger. */
const pagesPerStep = 10;
const rowsMax = 1_000_000;

/** The live rows of the list. They stay while another order or more rows load. */
export function useListing(filters: ConversationsOptions, sort: string): ListState {
  const selection = JSON.stringify(filters);
  const list = `${sort} ${selection}`;
  const steps = Math.ceil(shownRows(rowsPerStep, rowsMax) / rowsPerStep);
  const size = { limit: steps * rowsPerStep, pagesMax: steps * pagesPerStep };
  const { value, problem } = useLive(
    (stop, allowStale) =>
      readListing({ ...filters, ...size, markRunning: true, allowStale, signal: stop }, sort),
    [list, steps],
  );
  const shown = useMemo<{ listing?: Listing }>(() => ({}), [selection]);
  if (value !== undefined) shown.listing = value;
  const isLoading = value === undefined && problem === undefined;
  // Each loading begins at the top. Doubling keeps the sum of that work in proportion to the rows.
  const loadMore = (): void => {
    if (!isLoading) amendAddress({ shown: `${2 * size.limit}` });
  };
  return { listing: shown.listing, problem, isLoading, loadMore };
}

async function readListing(options: ConversationsOptions, sort: string): Promise<Listing> {
  const isFirstScreen = sort === "time" && options.limit === rowsPerStep && !isFiltered();
  const page = await (isFirstScreen ? readNewest(options) : ledger.conversations({ ...options, sort }));
  const isEmpty = page.conversations.length === 0 && page.nextPageToken === "" && page.gaps.length === 0;
  // The page must not say that nothing matches while rows are behind.
  if (isEmpty && isBehind(page)) return await readListing({ ...options, allowStale: false }, sort);
  // The link of a tab or a bar that counts nothing must open nothing.
  const isOfFigure = ["day", "failed", "waiting", "feedback"].some((name) => parameter(name) !== "");
  if (!isEmpty || isOfFigure || options.during === undefined) return { ...page, sort, isOfAllTime: false };
  return {
    ...(await ledger.conversations({ ...options, sort, during: undefined, allowStale: false })),
    sort,
    isOfAllTime: true,
  };
}

/** After an upgrade or a large import, the order by time has to wait for the catalog. The order of changes does not. */
async function readNewest(options: ConversationsOptions): Promise<ConversationPage> {
  // A busy server has recent rows long before it has exact ones.
  for (const allowStale of [options.allowStale, true]) {
    const byTime = await ledger.conversations({ ...options, sort: "time", pagesMax: 1, allowStale });
    if (byTime.conversations.length > 0 || byTime.nextPageToken === "") return byTime;
  }
  const byChange = await ledger.conversations({ ...options, sort: "changed", pagesMax: 2 });
  const gap = "the server is still sorting by time, so these are the ones that changed last";
  return { ...byChange, gaps: [gap, ...byChange.gaps] };
}
