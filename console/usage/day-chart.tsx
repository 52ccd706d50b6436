/**
 * Cost or tokens by day, stacked by model.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { DayUsage, UsageReport } from "../../src/client/usage.ts";
import { isOnlyStopped, spendNote } from "../../src/core/money.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import { costText } from "../shell/cost-text.ts";
import { localTime } from "../shell/format.ts";
import { Text } from "../shell/parts.tsx";
import { amountOf, barsOf, type Measure, scaleTopOf, type Series, seriesOf, spendOf } from "./day-bars.ts";
import { listLink, none } from "./links.ts";
import { Plot, spendScaleText } from "./plot.tsx";
import { tokensText } from "./totals.tsx";

interface Figures {
  readonly name: string;
  readonly rows: readonly DayUsage[];
  readonly measure: Measure;
}

export function DayChart({
  name,
  rows,
  measure,
  unit,
  bars,
}: Figures & ReturnType<typeof barsOf>): JSX.Element {
  const series = useMemo(() => seriesOf(rows, measure), [rows, measure]);
  const plotted = bars.map(({ since, until, tick, ...bar }) => ({
    label: `${bar.name}: ${amountText(bar.rows, measure)}`,
    tick,
    link: listLink({
      ...(unit === "day" ? { day: since } : { during: `${since}..${until}` }),
      sort: measure,
    }),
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
}: Figures & { readonly series: readonly Series[] }): JSX.Element {
  return (
    <>
      <li>
        <strong>{name}</strong>
        <strong>{amountText(rows, measure)}</strong>
      </li>
      {series.map((each, colour) => {
        const [model, another] = each.models;
        const own = rowsOf(each, rows);
        return (
          <li>
            <i class={`series-${colour}`} />
            {another !== undefined ? (
              <span>{each.name}</span>
            ) : (
              <a href={listLink({ model: model || none, sort: measure })} title={withoutControls(each.name)}>
                <Text of={each.name} />
              </a>
            )}
            <span title={measure === "cost" ? spendNote(spendOf(own)) : ""}>{amountText(own, measure)}</span>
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
  return amount === undefined ? "no price" : costText(spend);
}

/** The bars cover the period up to today. All time is bounded by its calls alone. */
export function barsOfReport({ since, until, days }: UsageReport): ReturnType<typeof barsOf> {
  if (since === undefined) return barsOf(days, []);
  const last = new Date(Math.min(Date.now(), (until?.getTime() ?? Infinity) - 1));
  const { unit, bars } = barsOf(
    days,
    [since, last].map((date) => localTime(date).slice(0, 10)),
  );
  const [first, ...later] = bars;
  const startTime = localTime(since).slice(11, 16);
  if (first === undefined || startTime === "00:00") return { unit, bars };
  // The last hours of a day must not pass for all of it.
  if (first.rows.length === 0) return { unit, bars: later };
  return { unit, bars: [{ ...first, name: `${first.name}, from ${startTime}` }, ...later] };
}
