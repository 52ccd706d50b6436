/**
 * Cost or tokens by day, stacked by model.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { DayUsage, UsageReport } from "../../src/client/usage.ts";
import { isOnlyStopped } from "../../src/core/money.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import { costLack, costNote, costText } from "../shell/cost-text.ts";
import { localTime } from "../shell/format.ts";
import { Text } from "../shell/parts.tsx";
import {
  amountOf,
  barsOf,
  type DayBar,
  type Measure,
  scaleTopOf,
  type Series,
  seriesOf,
  spendOf,
  type Unit,
} from "./day-bars.ts";
import { callFilters, type Filters, listLink, midnightOf, timeFilters } from "./links.ts";
import { Plot, spendScaleText } from "./plot.tsx";
import { tokensText } from "./totals.tsx";

interface Figures {
  readonly name: string;
  readonly rows: readonly DayUsage[];
  readonly measure: Measure;
}

interface ChartProps extends Figures {
  readonly bars: readonly ReportBar[];
}

/** Its filters select the part of its days that the report covers. */
type ReportBar = DayBar & { readonly filters: Filters };

export function DayChart({ name, rows, measure, bars }: ChartProps): JSX.Element {
  const series = useMemo(() => seriesOf(rows, measure), [rows, measure]);
  const plotted = bars.map(({ filters, tick, ...bar }) => ({
    label: `${bar.name}: ${amountText(bar.rows, measure)}`,
    tick,
    link: listLink({ ...filters, sort: measure }),
    amounts:
      bar.rows.length > 0 && amountOf(bar.rows, measure) === undefined
        ? undefined
        : series.map((each) => amountOf(rowsOf(each, bar.rows), measure) ?? 0),
  }));
  return (
    <Plot
      name={name}
      bars={plotted}
      topOf={scaleTopOf}
      scaleText={spendScaleText(measure)}
      colours={series.map((_, colour) => `series-${colour}`)}
      legendOf={(index = -1) => (
        <Legend {...(bars[index] ?? { name: "Whole period", rows })} series={series} measure={measure} />
      )}
    />
  );
}

function Legend({
  name,
  rows,
  series,
  measure,
  filters,
}: Figures & { readonly series: readonly Series[]; readonly filters?: Filters }): JSX.Element {
  return (
    <>
      <li>
        <strong>{name}</strong>
        <strong>{amountText(rows, measure)}</strong>
      </li>
      {series.map((each, colour) => {
        const [model = "", another] = each.models;
        const own = rowsOf(each, rows);
        return (
          <li>
            <i class={`series-${colour}`} />
            {another !== undefined ? (
              <span>{each.name}</span>
            ) : (
              <a
                href={listLink({ ...filters, ...callFilters("model", model), sort: measure })}
                title={withoutControls(each.name)}
              >
                <Text of={each.name} />
              </a>
            )}
            <span title={measure === "cost" ? costNote(spendOf(own)) : ""}>{amountText(own, measure)}</span>
          </li>
        );
      })}
    </>
  );
}

function rowsOf({ models }: Series, rows: readonly DayUsage[]): DayUsage[] {
  return rows.filter(({ model }) => models.has(model));
}

function amountText(rows: readonly DayUsage[], measure: Measure): string {
  if (rows.length === 0) return "no calls";
  const spend = spendOf(rows);
  const amount = amountOf(rows, measure);
  if (isOnlyStopped(spend)) return "stopped";
  if (measure === "tokens") return tokensText(amount);
  return amount === undefined ? costLack(spend) : costText(spend);
}

/** The bars cover the period up to today. All time is bounded by its calls alone. */
export function barsOfReport({ since, until, days }: UsageReport): { unit: Unit; bars: ReportBar[] } {
  const last = new Date(Math.min(Date.now(), (until?.getTime() ?? Infinity) - 1));
  const bounds = since === undefined ? [] : [since, last].map((date) => localTime(date).slice(0, 10));
  const { unit, bars } = barsOf(days, bounds);
  const clipped = bars.flatMap((bar) => {
    const [first, end] = [midnightOf(bar.since), midnightOf(bar.until)];
    const from = since !== undefined && since > first ? since : undefined;
    const to = until !== undefined && until < end ? until : undefined;
    if (from !== undefined && bar.rows.length === 0) return [];
    // Some hours of a day must not pass for all of it.
    const name = [
      bar.name,
      from && `from ${localTime(from).slice(11, 16)}`,
      to && to.getTime() < Date.now() && `until ${localTime(to).slice(11, 16)}`,
    ];
    return { ...bar, name: name.filter(Boolean).join(", "), filters: timeFilters(from ?? first, to ?? end) };
  });
  return { unit, bars: clipped };
}
