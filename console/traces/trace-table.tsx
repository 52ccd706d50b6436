import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { duration } from "../payload/spans.ts";
import { costLack, costNote, costText } from "../shell/cost-text.ts";
import { count } from "../shell/format.ts";
import { Badge, Text, Time } from "../shell/parts.tsx";
import { showsExact } from "../shell/preferences.ts";
import { contextLink, conversationLink, parameter, tracesLink } from "../shell/router.ts";
import { ExcerptRow } from "./excerpt-row.tsx";
import type { TraceCost } from "./trace-cost.ts";
import type { TraceFilter } from "./trace-listing.ts";
import type { TraceSummary } from "./trace-summary.ts";

interface Column {
  readonly name: string;
  readonly title: string;
  readonly isNumber: boolean;
  readonly valueOf: (trace: TraceSummary) => string | number | bigint | undefined;
}

interface Sort {
  readonly column: Column;
  readonly isDescending: boolean;
}

const time: Column = { name: "time", title: "Time", isNumber: false, valueOf: (trace) => trace.startNs };
const columns: readonly Column[] = [
  { name: "name", title: "Name", isNumber: false, valueOf: (trace) => trace.name || undefined },
  { name: "service", title: "Service", isNumber: false, valueOf: (trace) => trace.service || undefined },
  time,
  { name: "status", title: "Status", isNumber: false, valueOf: (trace) => trace.failed },
  { name: "duration", title: "Duration", isNumber: true, valueOf: (trace) => trace.durationMs },
  { name: "tokens", title: "Tokens", isNumber: true, valueOf: (trace) => trace.tokens },
  { name: "cost", title: "Cost", isNumber: true, valueOf: (trace) => trace.cost?.total },
  { name: "spans", title: "Spans", isNumber: true, valueOf: (trace) => trace.spans },
];

/** `text` is the name of a column, after `-` for descending. Any other text means the newest first. */
export function sortOf(text: string): Sort {
  const column = columns.find(({ name }) => name === text.replace(/^-/, ""));
  return column ? { column, isDescending: text.startsWith("-") } : { column: time, isDescending: true };
}

export function isSlowestFirst({ column, isDescending }: Sort): boolean {
  return column.name === "duration" && isDescending;
}

/** Traces without the value come last in both directions. */
function sorted(traces: readonly TraceSummary[], { column, isDescending }: Sort): TraceSummary[] {
  return traces.toSorted((one, other) => {
    const [a, b] = [column.valueOf(one), column.valueOf(other)];
    if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
    const order = typeof a === "string" ? a.localeCompare(`${b}`) : Number(a) - Number(b);
    return isDescending ? -order : order;
  });
}

interface TableProps {
  readonly traces: readonly TraceSummary[];
  readonly sort: Sort;
  readonly query: TraceFilter;
}

export function TraceTable({ traces, sort, query }: TableProps): JSX.Element {
  const head = (column: Column): JSX.Element => {
    const isSorted = column === sort.column;
    const descends = isSorted ? !sort.isDescending : !["name", "service"].includes(column.name);
    return (
      <th
        scope="col"
        class={column.isNumber ? "number" : ""}
        aria-sort={isSorted ? (sort.isDescending ? "descending" : "ascending") : undefined}
      >
        <a
          href={tracesLink({
            ...query,
            shown: parameter("shown"),
            sort: `${descends ? "-" : ""}${column.name}`,
          })}
        >
          {column.title}
        </a>
      </th>
    );
  };
  return (
    <div class="card flush">
      <table class="trace-table" aria-label="Traces">
        <thead>
          <tr>
            {columns.map(head)}
            <th scope="col">
              <span class="unseen">Conversation</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {sorted(traces, sort).map((trace) => (
            <TraceRow key={trace.contextId} trace={trace} query={query} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function TraceRow({
  trace,
  query,
}: {
  readonly trace: TraceSummary;
  readonly query: TraceFilter;
}): JSX.Element {
  const { contextId, name, service, startNs, durationMs, tokens, spans, failed, hasRoot, hasGaps } = trace;
  return useMemo(
    () => (
      <>
        <tr class={failed > 0 ? "failed-trace" : ""}>
          <th scope="row">
            <a href={contextLink(contextId)}>
              <Text of={name || contextId.slice(-32)} />
            </a>
          </th>
          <td>
            {service && (
              <a href={tracesLink({ ...query, service })}>
                <Text of={service} />
              </a>
            )}
          </td>
          <td class="muted">{startNs !== undefined && <Time ns={startNs} />}</td>
          <td>
            {failed > 0 && <Badge tone="bad">{count(failed)} failed</Badge>}
            {spans === 0 && <Badge tone="warn">erased, or no spans</Badge>}
            {spans > 0 && !hasRoot && <Badge tone="warn">root missing</Badge>}
            {hasGaps && <Badge tone="warn">partly unreadable</Badge>}
            {failed === 0 && hasRoot && !hasGaps && <Badge tone="good">ok</Badge>}
          </td>
          <td class="number">{durationMs !== undefined && duration(durationMs * 1e6)}</td>
          <td class="number" data-unit="tokens">
            {tokens !== undefined && count(tokens)}
          </td>
          <td class="number">{trace.cost && <Cost of={trace.cost} />}</td>
          <td class="number" data-unit="spans">
            {count(spans)}
          </td>
          <td class="to-conversation">
            {spans > 0 && <a href={conversationLink(contextId)}>Conversation</a>}
          </td>
        </tr>
        <ExcerptRow trace={trace} columns={columns.length + 1} />
      </>
    ),
    [trace, showsExact.value],
  );
}

/** A count does not tell whose prices it has used, so the note names only the calls without one. */
function Cost({ of: cost }: { readonly of: TraceCost }): JSX.Element {
  const spend = { ...cost, listDate: "" };
  return (
    <span class={cost.total === undefined ? "muted" : ""} title={costNote({ ...spend, estimatedCalls: 0 })}>
      {cost.total === undefined ? costLack(spend) : costText(spend)}
    </span>
  );
}
