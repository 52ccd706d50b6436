import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { parseSequence } from "../context/jump.ts";
import { Payload } from "../payload/payload.tsx";
import { duration, rowsOf } from "../payload/spans.ts";
import { TrustedKey } from "../proof/proofs.tsx";
import { count, counted } from "../shell/format.ts";
import { Badge, Heading, Text } from "../shell/parts.tsx";
import { address, contextLink, conversationLink, entryLink, parameter } from "../shell/router.ts";
import { outage } from "../shell/server.ts";
import { Branches, matchingRows, type SpanRow, unfoldedRows } from "./branches.ts";
import { Logs, OtherEntries } from "./entry-lists.tsx";
import { tracePrefixOf } from "./links.ts";
import { Missing } from "./missing.tsx";
import type { TraceSpan } from "./records.ts";
import { EntrySource, SpanDetail } from "./span-detail.tsx";
import { SpanTree } from "./span-tree.tsx";
import { TraceFacts } from "./trace-facts.tsx";
import type { TraceState } from "./trace-reader.ts";
import { useIsLive } from "./use-is-live.ts";
import { useTrace } from "./use-trace.ts";

/** An entry, and one of its spans if it has several. */
interface Choice {
  readonly sequence: bigint | undefined;
  readonly id?: string;
}

/** Browsers limit how often the address may change, and a held arrow key would exceed that. */
const addressDelayMs = 200;
/** As in traces.css: the selected span is below the tree. */
const stackedPanes = "(width<60rem)";

export function TracePage({ contextId }: { readonly contextId: string }): JSX.Element {
  const key = parameter("key");
  const [attempt, setAttempt] = useState(0);
  const reader = useTrace(contextId, key, attempt);
  const state = reader.state.value;
  const { isOpen, spans, logs, others, through, latest, isFull, problem } = state;
  const rows = useMemo(() => rowsOf(spans), [spans]);
  const axes = useMemo(() => new Set(rows.map(({ axis }) => axis)).size, [rows]);
  const root = axes === 1 ? rows.find(({ span }) => span.parentId === "")?.span : undefined;
  const isOfReceiver = tracePrefixOf(contextId) !== undefined;
  const isReading = !isOpen || (through < latest && !isFull);
  const isLive = useIsLive(rows);
  const status =
    problem || outage.value
      ? "not live"
      : isFull
        ? "incomplete"
        : !isOpen
          ? "loading"
          : isLive && !isReading && "live";
  return (
    <div class="page trace-page">
      <Heading title={root?.name || contextId}>
        <span role="status" class="grow">
          {status && <Badge tone={status === "live" ? "good" : "warn"}>{status}</Badge>}{" "}
          <span class="muted" aria-live="off">
            {isOpen && isReading && `Read ${count(through)} of ${count(latest)} entries…`}
          </span>
        </span>
        {problem && (
          <button type="button" onClick={() => setAttempt(attempt + 1)}>
            Try again
          </button>
        )}
        {isOfReceiver && rows.length > 0 && (
          <a class="button" href={conversationLink(contextId)}>
            Read the conversation
          </a>
        )}
        <a class="button" href={contextLink(contextId, undefined, { key, view: "table" })}>
          Show as table
        </a>
      </Heading>
      <div class="trace-facts">
        <TraceFacts contextId={contextId} rows={rows} traces={axes} hasTitle={Boolean(root?.name)} />
        <TrustedKey contextId={contextId} />
      </div>
      <Missing contextId={contextId} state={state} rows={rows} onMore={() => reader.readMore()} />
      {rows.length > 0 ? (
        <Spans contextId={contextId} state={state} rows={rows} hasOneAxis={axes === 1} />
      ) : (
        !isReading && <p class="card">This context has no spans. They appear here as they arrive.</p>
      )}
      {logs.length > 0 && (
        <section class="card payload">
          <h2>Logs ({count(logs.length)})</h2>
          <Logs contextId={contextId} logs={logs} spans={spans} />
        </section>
      )}
      {others.length > 0 && (
        <section class="card payload">
          <h2>Other entries</h2>
          <OtherEntries contextId={contextId} entries={others} />
        </section>
      )}
    </div>
  );
}

interface SpansProps {
  readonly contextId: string;
  readonly state: TraceState;
  readonly rows: readonly SpanRow[];
  readonly hasOneAxis: boolean;
}

function Spans({ contextId, state, rows, hasOneAxis }: SpansProps): JSX.Element {
  const place = address.value;
  const [choice, choose] = useState<Choice>({ sequence: parseSequence(place.hash) });
  const [folded, setFolded] = useState<ReadonlySet<TraceSpan>>(new Set());
  const [filter, setFilter] = useState(parameter("filter"));
  const panes = useRef<HTMLDivElement>(null);
  const branches = useMemo(() => new Branches(rows), [rows]);
  const failed = useMemo(() => rows.flatMap(({ span }) => (span.isError ? span : [])), [rows]);
  const isFlat = filter.trim() !== "";
  const shown = useMemo(
    () => (isFlat ? matchingRows(rows, filter) : unfoldedRows(rows, folded)),
    [rows, folded, filter],
  );
  const selected = useMemo(() => {
    const { sequence, id } = choice;
    const isChosen = (span: TraceSpan): boolean =>
      span.entry.sequence === sequence && (id ?? span.id) === span.id;
    return rows.find(({ span }) => sequence === undefined || isChosen(span))?.span;
  }, [rows, choice]);

  useLayoutEffect(() => choose({ sequence: parseSequence(place.hash) }), [place]);
  useLayoutEffect(() => selected && setFolded(branches.revealing(selected, folded)), [choice]);
  useEffect(() => {
    if (choice.sequence !== undefined && matchMedia(stackedPanes).matches) panes.current?.scrollIntoView();
  }, [choice]);
  // A later clean-up would let the timer replace the address of the next page.
  useLayoutEffect(() => {
    const isInAddress = filter === (new URLSearchParams(location.search).get("filter") ?? "");
    if (choice.id === undefined && isInAddress) return undefined;
    const link = contextLink(contextId, choice.sequence, { key: parameter("key"), view: "trace", filter });
    const timer = setTimeout(() => history.replaceState(history.state, "", link), addressDelayMs);
    return () => clearTimeout(timer);
  }, [choice, filter]);

  const select = (span: TraceSpan): void => {
    setFolded(branches.revealing(span, folded));
    choose({ sequence: span.entry.sequence, id: span.id });
  };
  const failedAt = selected && choice.sequence !== undefined ? failed.indexOf(selected) : -1;
  const nextFailure = (): void => {
    const next = failed[(failedAt + 1) % failed.length];
    setFilter("");
    if (next) select(next);
  };
  // A trace's only root stays open, because one folded row would show nothing.
  const foldable = (): TraceSpan[] =>
    rows.flatMap(({ span, depth }) => (hasOneAxis && depth === 0 && span.parentId === "" ? [] : span));
  const length = rows[0]?.axis.length ?? 0;
  return (
    <div ref={panes} class="trace-panes">
      <div class="card flush">
        <div class="span-tools">
          {failed.length > 0 && (
            <button type="button" class="bad" title="Go to the next failed span" onClick={nextFailure}>
              {failedAt < 0 || failed.length === 1
                ? counted(failed.length, "failed span")
                : `Failure ${count(failedAt + 1)} of ${count(failed.length)}: next`}
            </button>
          )}
          <input
            type="search"
            aria-label="Filter spans"
            placeholder="Filter by name, kind or model"
            maxLength={200}
            value={filter}
            onInput={({ currentTarget }) => setFilter(currentTarget.value)}
          />
          <button
            type="button"
            disabled={isFlat}
            onClick={() => setFolded(new Set(shown.length < rows.length ? [] : foldable()))}
          >
            {shown.length < rows.length && !isFlat ? "Unfold all" : "Fold all"}
          </button>
        </div>
        <p class="span-axis muted">
          {isFlat
            ? `${count(shown.length)} of ${counted(rows.length, "span")} match`
            : hasOneAxis
              ? [0, 0.5, 1].map((share) => <span>{duration(share * length)}</span>)
              : "The newest trace comes first. Each has its own time axis."}
        </p>
        {shown.length > 0 && (
          <SpanTree
            contextId={contextId}
            rows={shown}
            branches={branches}
            folded={folded}
            selected={selected}
            choice={choice}
            isFlat={isFlat}
            hasOneAxis={hasOneAxis}
            onSelect={select}
            onFold={(span) => setFolded(folded.symmetricDifference(new Set([span])))}
          />
        )}
      </div>
      <section key={selected} class="card payload span-detail" aria-label="Selected span" tabIndex={0}>
        {selected ? (
          <SpanDetail contextId={contextId} span={selected} logs={state.logs} />
        ) : (
          <NoSpan contextId={contextId} state={state} sequence={choice.sequence ?? 0n} />
        )}
      </section>
    </div>
  );
}

/** The address names an entry that is not in the tree. */
function NoSpan({
  contextId,
  state: { logs, others, erased, through, latest },
  sequence,
}: Pick<SpansProps, "contextId" | "state"> & { readonly sequence: bigint }): JSX.Element {
  const entry = [...logs.map((log) => log.entry), ...others].find((each) => each.sequence === sequence);
  if (entry !== undefined)
    return (
      <>
        <div class="heading">
          <h2>
            <Text of={entry.key} />
          </h2>
          <EntrySource contextId={contextId} entry={entry} />
        </div>
        <Payload entry={entry} />
      </>
    );
  if (sequence > latest) return <p>There is no entry {`${sequence}`} yet.</p>;
  return (
    <p>
      <a href={entryLink(contextId, sequence)}>Entry {`${sequence}`}</a>{" "}
      {sequence > through
        ? "has not been read yet"
        : erased.includes(sequence)
          ? "was erased"
          : "is not in this tree"}
      .
    </p>
  );
}
