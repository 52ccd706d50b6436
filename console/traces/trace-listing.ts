/**
 * Finds traces, a page at a time. For the newest ones, the work does not grow with the number of traces.
 *
 * @module
 */

import type { LedgerClient } from "../../src/client/ledger-client.ts";
import type { SearchHit, SearchOptions } from "../../src/client/search.ts";
import { boundOf } from "../../src/client/selection.ts";
import { scalarText } from "../../src/core/json-values.ts";
import { silentNodesGap } from "../../src/core/parsed-sentences.ts";
import { inLanes } from "../../src/system/in-lanes.ts";
import { segmentOf, tracePrefixOf } from "./links.ts";
import { recordOf } from "./records.ts";
import { costOf } from "./trace-cost.ts";
import { firstArrivalOf, rankedTraces, type TracePeriod, type Where } from "./trace-ranking.ts";
import { summaryOf, type TraceSummary } from "./trace-summary.ts";

/** Empty means any. */
export type TraceFilter = Readonly<
  Record<"prefix" | "service" | "conversation" | "status" | "since" | "until", string>
>;

export interface TraceQuestion extends TraceFilter {
  readonly isSlowestFirst: boolean;
}

export interface Listing {
  /** In the order in which they were found. */
  readonly traces: readonly TraceSummary[];
  /** The number of first traces that have their cost. */
  readonly costed: number;
  /** Also those that were left out for their status or their time. */
  readonly seen: ReadonlySet<string>;
  /** Found, and not yet summed up. */
  readonly waiting: readonly string[];
  /** Undefined after the last page. */
  readonly pageToken: string | undefined;
  readonly gaps: readonly string[];
}

type Ledger = Pick<LedgerClient, "count" | "search" | "listRecent">;

interface Found {
  readonly contextIds: readonly string[];
  readonly nextPageToken: string;
  readonly gaps: readonly string[];
}

export const emptyListing: Listing = {
  traces: [],
  costed: 0,
  seen: new Set(),
  waiting: [],
  pageToken: "",
  gaps: [],
};

const pageSize = 100;
const batchSize = 25;
/** Counts that run at once: a browser has six connections. */
const lanes = 3;
/** Bounds the work of one request for more, as a multiple of the traces that it asks for. */
const effortMax = 10;

export function hasMore({ waiting, pageToken }: Listing): boolean {
  return waiting.length > 0 || pageToken !== undefined;
}

/** Yields ever longer listings, until `amount` traces have been added, there are no more, or the effort is spent. Then it adds their costs. */
export async function* extend(
  ledger: Ledger,
  filter: TraceQuestion,
  before: Listing,
  amount: number,
  signal: AbortSignal,
): AsyncGenerator<Listing, void> {
  let listing = before;
  const period = {
    sinceNs: boundOf("since", filter.since || undefined),
    untilNs: boundOf("until", filter.until || undefined),
  };
  const lacking = (): number => before.traces.length + amount - listing.traces.length;
  for (let effort = 0; lacking() > 0 && hasMore(listing) && effort < effortMax * amount;) {
    if (listing.waiting.length === 0) {
      const { contextIds, nextPageToken, gaps } = await find(
        ledger,
        { ...filter, ...period },
        listing.pageToken ?? "",
        signal,
      );
      const fresh = new Set(contextIds.filter((id) => tracePrefixOf(id) === filter.prefix)).difference(
        listing.seen,
      );
      listing = {
        ...listing,
        seen: fresh.union(listing.seen),
        waiting: [...fresh],
        pageToken: nextPageToken || undefined,
        gaps: [...new Set([...listing.gaps, ...gaps])],
      };
      effort += pageSize / 4;
    } else {
      const ids = listing.waiting.slice(0, Math.min(lacking(), batchSize));
      const found = await inLanes(ids, lanes, (id) => summaryOf(ledger, id, signal));
      const traces = [
        ...listing.traces,
        ...found.filter((trace) => hasStatus(trace, filter.status) && beganIn(trace, period)),
      ];
      listing = { ...listing, traces, waiting: listing.waiting.slice(ids.length) };
      effort += ids.length;
    }
    yield listing;
  }
  // A cost may have to wait for the catalog, and the rows should not.
  while (listing.costed < listing.traces.length) {
    const { traces, costed } = listing;
    const batch = await inLanes(traces.slice(costed, costed + batchSize), lanes, async (trace) => {
      const { cost, hasGaps } = await costOf(ledger, trace.contextId, signal);
      return { ...trace, cost, hasGaps: trace.hasGaps || hasGaps };
    });
    listing = {
      ...listing,
      traces: traces.toSpliced(costed, batch.length, ...batch),
      costed: costed + batch.length,
    };
    yield listing;
  }
}

function hasStatus({ spans, failed }: TraceSummary, status: string): boolean {
  return status === "" || (spans > 0 && failed > 0 === (status === "error"));
}

function beganIn({ startNs = 0n }: TraceSummary, { sinceNs, untilNs }: TracePeriod): boolean {
  return startNs >= sinceNs && (untilNs === 0n || startNs < untilNs);
}

async function find(
  ledger: Ledger,
  filter: TraceQuestion & TracePeriod,
  pageToken: string,
  signal: AbortSignal,
): Promise<Found> {
  // The traces of one conversation are few.
  if (filter.conversation === "" && (filter.isSlowestFirst || filter.untilNs > 0n))
    return {
      ...(await rankedTraces(ledger, { ...filter, fields: spanFieldsOf(filter) }, signal)),
      nextPageToken: "",
    };
  const selection = selectionOf(filter);
  if (selection === undefined) {
    const page = await ledger.listRecent({
      prefix: `${filter.prefix}traces/`,
      limit: pageSize,
      pageToken,
      signal,
    });
    return {
      contextIds: page.contexts.map(({ contextId }) => contextId),
      nextPageToken: page.nextPageToken,
      gaps: page.unanswered.map((node) => silentNodesGap([node], "traces stored only there are missing")),
    };
  }
  const page = await ledger.search({
    ...selection,
    since: firstArrivalOf(filter),
    limit: pageSize,
    pageToken,
    signal,
  });
  return { ...page, contextIds: page.hits.map(traceOf) };
}

/** Prefers the small entries that name traces in the contexts of services and conversations. Undefined means all traces. */
function selectionOf(filter: TraceFilter): SearchOptions | undefined {
  const { prefix, service, conversation, status, since } = filter;
  const spans = { prefix: `${prefix}traces/`, key: "span" };
  const own = prefix + (service === "traces" ? "%74races" : segmentOf(service));
  // A failed span often does not name its conversation, so the status is checked on the summary.
  if (conversation !== "")
    return service === ""
      ? { ...spans, where: { "span.conversation": conversation } }
      : { context: `${own}/${segmentOf(conversation)}`, key: "trace" };
  if (status === "error") return { ...spans, where: spanFieldsOf(filter) };
  if (service !== "") return { context: own, key: "trace" };
  return since === "" ? undefined : { prefix, key: "trace" };
}

function spanFieldsOf({ service, status }: TraceFilter): Where {
  // The spans of an unnamed service have no field `span.service`, and every text is at least the empty one.
  const ofService = service === "unknown_service" ? { "!>=": "" } : service;
  return {
    ...(status === "error" && { "span.status": status }),
    ...(service !== "" && { "span.service": ofService }),
  };
}

function traceOf({ context, entry }: SearchHit): string {
  return entry.key === "trace" ? (scalarText(recordOf(entry.payload).record["context"]) ?? "") : context;
}
