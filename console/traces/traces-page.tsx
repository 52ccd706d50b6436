import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { FilterChoice, FilterField } from "../shell/filter-fields.tsx";
import { count, counted } from "../shell/format.ts";
import { useAction } from "../shell/loading.ts";
import { Heading, Problem, submitted } from "../shell/parts.tsx";
import { amendAddress, go, parameter, shownRows, tracesLink } from "../shell/router.ts";
import { caller, ledger, may } from "../shell/server.ts";
import { TimeField } from "../shell/time-field.tsx";
import { addressTime } from "../shell/typed-time.ts";
import { ConversationLinks } from "./conversation-links.tsx";
import { defaultPrefix } from "./links.ts";
import { emptyListing, extend, hasMore, type TraceFilter } from "./trace-listing.ts";
import { tracesMax } from "./trace-ranking.ts";
import { isSlowestFirst, sortOf, TraceTable } from "./trace-table.tsx";

const filterNames = ["service", "conversation", "status", "since", "until", "prefix"] as const;
const firstAmount = 50;
const largeAmount = 500;

export function TracesPage(): JSX.Element {
  const [attempt, setAttempt] = useState(0);
  const query = Object.fromEntries(filterNames.map((name) => [name, parameter(name)])) as TraceFilter;
  const key = JSON.stringify([query, attempt, isSlowestFirst(sortOf(parameter("sort")))]);
  const onSubmit = submitted((field) => {
    const typed = Object.fromEntries(filterNames.map((name) => [name, field(name).trim()]));
    const [since, until] = ["since", "until"].map((name) => addressTime(field(name).trim()));
    go(tracesLink({ ...typed, since, until, sort: parameter("sort") }));
    setAttempt(attempt + 1);
  });
  return (
    <>
      <Heading title="Traces" />
      <form class="row trace-filters" role="search" onSubmit={onSubmit}>
        <FilterField name="service" label="Service" hint="All" />
        <FilterField name="conversation" label="Conversation" hint="All" />
        <FilterChoice name="status" label="Status" options={{ error: "Failed", ok: "OK" }} />
        <TimeField name="since" label="Since" hint="1d or 2026-12-24" />
        <TimeField name="until" label="Until" hint="Now" />
        <FilterField name="prefix" label="Prefix" hint={likelyPrefix()} />
        <button>Show</button>
      </form>
      {query.conversation !== "" && (
        <ConversationLinks
          conversation={query.conversation}
          service={query.service}
          prefix={query.prefix || likelyPrefix()}
        />
      )}
      {["", "error", "ok"].includes(query.status) ? (
        <Traces key={key} query={query} />
      ) : (
        <Problem text={`The status is "${query.status.slice(0, 40)}": choose error or ok.`} />
      )}
    </>
  );
}

/** A tenant's exporters write below its own scope. */
function likelyPrefix(): string {
  const own = caller.value?.scopes.map((scope) => /^read:(.+\/)\*$/.exec(scope)?.[1]).find(Boolean);
  if (own === undefined || may(`read:${defaultPrefix}traces/`)) return defaultPrefix;
  return own.endsWith(defaultPrefix) ? own : own + defaultPrefix;
}

function Traces({ query }: { readonly query: TraceFilter }): JSX.Element {
  const sort = sortOf(parameter("sort"));
  const filter = { ...query, prefix: query.prefix || likelyPrefix(), isSlowestFirst: isSlowestFirst(sort) };
  const isRanked = filter.isSlowestFirst && query.conversation === "";
  const first = isRanked ? "slowest" : "newest";
  const [listing, setListing] = useState(emptyListing);
  const { run, isBusy, problem } = useAction();
  const { traces, seen, waiting, gaps } = listing;
  const load = (amount: number): void =>
    run(async (signal) => {
      const room = Math.min(amount, tracesMax - traces.length);
      for await (const longer of extend(ledger, filter, listing, room, signal)) setListing(longer);
    });
  // The slowest traces of a conversation are found by loading all.
  useEffect(
    () => load(filter.isSlowestFirst && !isRanked ? tracesMax : shownRows(firstAmount, tracesMax)),
    [],
  );
  const loadMore = (amount: number): void => {
    if (!isBusy) amendAddress({ shown: `${traces.length + amount}` });
    load(amount);
  };
  const isLoading = isBusy || (listing === emptyListing && problem === undefined);
  const isFiltered = filterNames.some((name) => name !== "prefix" && query[name] !== "");
  const failed = traces.filter((trace) => trace.failed > 0).length;
  const extent =
    hasMore(listing) || isRanked
      ? `The ${first} ${counted(traces.length, "trace")}`
      : `${traces.length > 1 ? "All " : ""}${counted(traces.length, "trace")}`;
  const order = isRanked
    ? "Those without a root span have no duration, and are left out."
    : hasMore(listing)
      ? "Duration sorts the whole period; other columns sort only these."
      : "";
  return (
    <>
      <Problem text={problem} />
      <Problem text={gaps.length > 0 ? `The list may be incomplete: ${gaps.slice(0, 5).join("; ")}.` : ""} />
      <p class="muted" role="status">
        {traces.length > 0 &&
          `${extent}${isFiltered ? " of this filter" : ""}${failed > 0 ? `, ${count(failed)} failed` : ""}. ${order}`}{" "}
        {isLoading && "Loading…"}
      </p>
      {traces.length > 0 ? (
        <TraceTable traces={traces} sort={sort} query={query} />
      ) : (
        !isLoading &&
        problem === undefined && (
          <p class="card">
            {hasMore(listing)
              ? `None of the ${first} ${count(seen.size - waiting.length)} traces matches.`
              : isRanked
                ? "No trace with a root span matches."
                : isFiltered
                  ? "No trace matches. Names of services and conversations must match as a whole."
                  : `There are no traces below ${filter.prefix} that you may read. Send them to /v1/traces with an OpenTelemetry exporter.`}
          </p>
        )
      )}
      {hasMore(listing) &&
        listing !== emptyListing &&
        (traces.length < tracesMax ? (
          <p class="row trace-more">
            {[firstAmount, largeAmount].map((amount) => (
              <button type="button" aria-disabled={isBusy} onClick={() => loadMore(amount)}>
                Load {amount} more
              </button>
            ))}
          </p>
        ) : (
          <p class="muted">
            The list holds at most {count(tracesMax)} traces. Choose another period to see others.
          </p>
        ))}
    </>
  );
}
