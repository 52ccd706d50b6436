import type { JSX } from "preact";
import { Chart } from "../chart/chart.tsx";
import { type Bar, periodOf, unitMs } from "../chart/periods.ts";
import { count } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Problem } from "../shell/parts.tsx";
import { address, go, pageLink, parameter, searchLink } from "../shell/router.ts";
import { Gaps } from "./gaps.tsx";
import { readOverview } from "./overview.ts";

const hour = { id: "hour", name: "60 minutes", unit: "minute", steps: 60 } as const;
const day = { id: "day", name: "24 hours", unit: "hour", steps: 24 } as const;
const month = { id: "month", name: "30 days", unit: "day", steps: 30 } as const;
const year = { id: "year", name: "52 weeks", unit: "week", steps: 52 } as const;
const spans = [hour, day, month, year] as const;
type Span = (typeof spans)[number];

interface Counted {
  readonly span: Span;
  readonly bars: readonly Bar[];
  readonly total: number;
  readonly gaps: readonly string[];
}

/** The chart of entries over time. Unless the address names a span, the first answer chooses one. */
export function Activity({ prefix }: { readonly prefix: string }): JSX.Element {
  const named = spans.find(({ id }) => id === parameter("span"));
  const { value, problem } = useLoaded<Counted>(
    (signal, before) => {
      const span = named ?? (before?.total ? before.span : undefined);
      return span === undefined ? countFitting(prefix, signal) : countSpan(prefix, span, signal);
    },
    [prefix, named],
    5000,
  );
  const query = Object.fromEntries(address.value.searchParams);
  const search = (fromMs: number, toMs: number): void =>
    go(searchLink({ prefix, since: new Date(fromMs).toISOString(), until: new Date(toMs).toISOString() }));
  return (
    <section class="card activity" aria-label="Activity">
      <div class="heading">
        <h2 class="grow">{value === undefined ? "Activity" : titleOf(value)}</h2>
        <div class="spans">
          {spans.map((span) => (
            <a
              href={pageLink("contexts", { ...query, span: span.id })}
              aria-current={span === (named ?? value?.span)}
            >
              {span.name}
            </a>
          ))}
        </div>
      </div>
      {value !== undefined && (
        <Chart bars={value.bars} name={`Entries per ${value.span.unit}`} onPick={search} />
      )}
      <Gaps of={value?.gaps} />
      <Problem text={problem} />
    </section>
  );
}

function titleOf({ total, gaps, span }: Counted): string {
  const entries = gaps.length > 0 ? "+ entries" : total === 1 ? " entry" : " entries";
  return `${count(total)}${entries} in the last ${span.name}`;
}

/** Returns the shortest span that has all entries of the last 30 days; the year if there are none. */
async function countFitting(prefix: string, signal: AbortSignal): Promise<Counted> {
  let fitting = await countSpan(prefix, month, signal);
  if (fitting.total === 0) return await countSpan(prefix, year, signal);
  for (const span of [day, hour]) {
    const fromMs = Date.now() - span.steps * unitMs[span.unit];
    if (fitting.bars.some(({ toMs, value }) => value > 0 && toMs <= fromMs)) break;
    const shorter = await countSpan(prefix, span, signal);
    if (shorter.total < fitting.total) break;
    fitting = shorter;
  }
  return fitting;
}

async function countSpan(prefix: string, span: Span, signal: AbortSignal): Promise<Counted> {
  const bars: Bar[] = [];
  const gaps = new Set<string>();
  for (const { fromMs, stepMs, steps } of runsOf(span)) {
    const query = { prefix, from_ms: `${fromMs}`, step_ms: `${stepMs}`, steps: `${steps}` };
    const answer = await readOverview("activity", query, signal);
    for (const [step, value] of answer.counts.entries())
      bars.push({ fromMs: fromMs + step * stepMs, toMs: fromMs + (step + 1) * stepMs, value });
    for (const gap of answer.gaps) gaps.add(gap);
  }
  return { span, bars, total: bars.reduce((sum, { value }) => sum + value, 0), gaps: [...gaps] };
}

interface Run {
  readonly fromMs: number;
  readonly stepMs: number;
  readonly steps: number;
}

/** The server counts in equal steps, and a day or week in which the clocks change has another length. Oldest first. */
function runsOf({ unit, steps }: Span): Run[] {
  const runs: Run[] = [];
  for (let step = 0; step < steps; step += 1) {
    const [later] = runs;
    const { fromMs, toMs } = periodOf(later === undefined ? Date.now() : later.fromMs - 1, unit);
    const stepMs = (later?.fromMs ?? toMs) - fromMs;
    if (later?.stepMs === stepMs) runs[0] = { fromMs, stepMs, steps: later.steps + 1 };
    else runs.unshift({ fromMs, stepMs, steps: 1 });
  }
  return runs;
}
