import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { ConversationPage } from "../../src/client/conversations.ts";
import { Command } from "../shell/copy.tsx";
import { FilterChoice, FilterField } from "../shell/filter-fields.tsx";
import { counted } from "../shell/format.ts";
import { useAction } from "../shell/loading.ts";
import { Heading, Problem, submitted } from "../shell/parts.tsx";
import { conversationsLink, go, parameter } from "../shell/router.ts";
import { caller, ledger, may, serverUrl } from "../shell/server.ts";
import { ConversationTable } from "./conversation-table.tsx";
import { sourceNames } from "./source-names.ts";

const filterNames = [
  "user",
  "source",
  "failed",
  "waiting",
  "during",
  "since",
  "until",
  "prefix",
  "sort",
] as const;
type Query = Readonly<Record<(typeof filterNames)[number], string>>;

const flagNames = ["failed", "waiting"] as const;
const sorts: Readonly<Record<string, string>> = {
  time: "Last message",
  duration: "Duration",
  tokens: "Tokens",
};

const pageSize = 25;
/** Of the server's pages for one click: a rare filter would otherwise read the whole ledger. */
const pagesMax = 10;

export function ConversationsPage(): JSX.Element {
  const [attempt, setAttempt] = useState(0);
  const query = Object.fromEntries(filterNames.map((name) => [name, parameter(name)])) as Query;
  const wrongFlag = flagNames.find((name) => !["", "true"].includes(query[name]));
  const onSubmit = submitted((field) => {
    go(conversationsLink(Object.fromEntries(filterNames.map((name) => [name, field(name).trim()]))));
    setAttempt(attempt + 1);
  });
  return (
    <>
      <Heading title="Conversations" />
      <form class="row trace-filters" role="search" onSubmit={onSubmit}>
        <FilterField name="user" label="User" hint="All" />
        <FilterChoice name="source" label="Source" options={sourceNames} />
        <FilterChoice name="failed" label="Failures" options={{ true: "With a failure" }} />
        <FilterChoice name="waiting" label="Waiting" options={{ true: "For a person" }} />
        <FilterField name="during" label="During" hint="7d, yesterday or 2026-03" />
        {query.since && <FilterField name="since" label="Changed since" hint="Ever" />}
        {query.until && <FilterField name="until" label="Changed before" hint="Now" />}
        <FilterField name="prefix" label="Id begins with" hint="Anything" />
        <FilterChoice name="sort" label="Sort by" options={sorts} unset="Last change" />
        <button>Show</button>
      </form>
      {wrongFlag === undefined ? (
        <Conversations key={JSON.stringify([query, attempt])} query={query} />
      ) : (
        <Problem text={`${wrongFlag} is "${query[wrongFlag].slice(0, 40)}": give true, or leave it out.`} />
      )}
    </>
  );
}

function Conversations({ query }: { readonly query: Query }): JSX.Element {
  const [listed, setListed] = useState<ConversationPage>();
  const { run, isBusy, problem } = useAction();
  const { conversations = [], gaps = [], nextPageToken = "" } = listed ?? {};
  const load = (): void =>
    run(async (signal) => {
      const filters = Object.fromEntries(Object.entries(query).filter(([, value]) => value !== ""));
      const page = await ledger.conversations({
        ...filters,
        failed: query.failed !== "",
        waiting: query.waiting !== "",
        timeZone: new Intl.DateTimeFormat().resolvedOptions().timeZone,
        limit: pageSize,
        pagesMax,
        pageToken: listed?.nextPageToken,
        signal,
      });
      setListed({
        ...page,
        conversations: [...conversations, ...page.conversations],
        gaps: [...new Set([...gaps, ...page.gaps])],
      });
    });
  useEffect(load, []);
  const hasMore = nextPageToken !== "";
  const isFiltered = filterNames.some((name) => query[name] !== "");
  const top = query.sort === "duration" ? "longest" : query.sort === "tokens" ? "largest" : "newest";
  const amount = counted(conversations.length, "conversation");
  return (
    <>
      <Problem text={problem} />
      <Problem text={gaps.length > 0 ? `The list may be incomplete: ${gaps.slice(0, 5).join("; ")}.` : ""} />
      <p class="muted" role="status">
        {conversations.length > 0 && (hasMore ? `The ${top} ${amount}.` : `${amount}, ${top} first.`)}{" "}
        {isBusy && "Loading…"} {isFiltered && <a href={conversationsLink()}>Clear the filters</a>}
      </p>
      {conversations.length > 0 && <ConversationTable of={conversations} query={query} />}
      {listed?.conversations.length === 0 &&
        (hasMore ? (
          <p class="card">None was found so far. The ledger has more to read.</p>
        ) : isFiltered ? (
          <p class="card">
            No conversation matches.{" "}
            {query.user !== "" && "A user's id must match as a whole, and not every source stores one."}
          </p>
        ) : (
          <Beginning />
        ))}
      {hasMore && (
        <p class="row trace-more">
          <button type="button" aria-disabled={isBusy} onClick={load}>
            Load more conversations
          </button>
        </p>
      )}
    </>
  );
}

function Beginning(): JSX.Element {
  if (caller.value?.id !== "" && !may("read:*"))
    return <p class="card">There is no conversation that this token may read.</p>;
  return (
    <div class="card page">
      <p>
        There are no conversations yet. They appear here when your agent stores them through an adapter, such
        as LangGraph's checkpointer, or sends its traces to this address:
      </p>
      <Command name="the setting" words={["export", `OTEL_EXPORTER_OTLP_ENDPOINT=${serverUrl}`]} />
      <p>To look around first, start a temporary ledger with a month of example conversations:</p>
      <Command name="the demo command" words={["converge-ledger", "demo"]} />
    </div>
  );
}
