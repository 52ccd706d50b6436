/**
 * Cost or tokens by day, stacked by model. The legend has the figures of the bar under the pointer or the focus.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { DayUsage, UsageReport } from "../../src/client/usage.ts";
import { moneyText, spendNote } from "../../src/core/money.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import { moveFocus } from "../chart/chart.tsx";
import { localTime } from "../shell/format.ts";
import { Text } from "../shell/parts.tsx";
import { changedLink, parameter } from "../shell/router.ts";
import {
  amountOf,
  barsOf,
  type DayBar,
  type Measure,
  rangeText,
  scaleTopOf,
  type Series,
  seriesOf,
  spendOf,
} from "./day-bars.ts";
import { listLink, none } from "./links.ts";
import { tokensText } from "./totals.tsx";

interface Stacking {
  readonly series: readonly Series[];
  readonly measure: Measure;
}

const measureNames = { cost: "Cost", tokens: "Tokens" } as const;
const ticksMax = 8;
const dollars = new Intl.NumberFormat("en", {
  style: "currency",
  currency: "USD",
  maximumFractionDigits: 6,
  trailingZeroDisplay: "stripIfInteger",
});

export function DayChart({ report }: { readonly report: UsageReport }): JSX.Element {
  const wanted = parameter("by") || (report.totals.spend?.total === undefined ? "tokens" : "cost");
  const measure = wanted === "tokens" ? "tokens" : "cost";
  const { unit, bars } = useMemo(() => barsOfReport(report), [report]);
  const series = useMemo(() => seriesOf(report.days, measure), [report, measure]);
  const [shown, show] = useState<DayBar>();
  const name = `${measureNames[measure]} by ${unit}`;
  const linkOf = ({ since, until }: DayBar): string =>
    listLink({ ...(unit === "day" ? { day: since } : { during: `${since}..${until}` }), sort: measure });
  return (
    <section class="card titled">
      <div class="heading">
        <h2>{name}</h2>
        <small class="muted wide">{rangeText(bars)}</small>
        <nav class="measures at-end" aria-label="Measure">
          {Object.entries(measureNames).map(([by, label]) => (
            <a href={changedLink({ by })} aria-current={by === measure}>
              {label}
            </a>
          ))}
        </nav>
      </div>
      {amountOf(report.days, measure) === undefined ? (
        <p class="muted">No call of this period has {measure === "cost" ? "a price" : "told its tokens"}.</p>
      ) : (
        <div class="day-chart">
          <Plot name={name} bars={bars} series={series} measure={measure} linkOf={linkOf} onShown={show} />
          <Legend
            name={shown?.name ?? "Whole period"}
            rows={shown?.rows ?? report.days}
            series={series}
            measure={measure}
          />
        </div>
      )}
    </section>
  );
}

interface PlotProps extends Stacking {
  readonly name: string;
  readonly bars: readonly DayBar[];
  readonly linkOf: (bar: DayBar) => string;
  readonly onShown: (bar: DayBar | undefined) => void;
}

/** It is one stop of the Tab key. */
function Plot({ name, bars, series, measure, linkOf, onShown }: PlotProps): JSX.Element {
  const [tabStop, setTabStop] = useState(bars.length - 1);
  const top = scaleTopOf(Math.max(...bars.map(({ rows }) => amountOf(rows, measure) ?? 0)));
  const tickStep = Math.ceil(bars.length / ticksMax);
  return (
    <div class="chart">
      <div class="chart-scale" aria-hidden="true">
        {[top, top / 2, 0].map((amount) => (
          <span>{measure === "cost" ? dollars.format(amount) : tokensText(amount)}</span>
        ))}
      </div>
      <div
        class="stacks"
        role="toolbar"
        aria-label={name}
        onKeyDown={moveFocus}
        onPointerLeave={() => onShown(undefined)}
      >
        {bars.map((bar, at) => (
          <a
            href={linkOf(bar)}
            aria-label={`${bar.name}: ${amountText(bar.rows, measure)}`}
            tabIndex={at === tabStop ? 0 : -1}
            onPointerEnter={() => onShown(bar)}
            onFocus={() => {
              setTabStop(at);
              onShown(bar);
            }}
            onBlur={() => onShown(undefined)}
          >
            {series.map((each, colour) => {
              const amount = amountOf(rowsOf(each, bar.rows), measure) ?? 0;
              return (
                amount > 0 && (
                  <span class={`series-${colour}`} style={{ height: `${(100 * amount) / top}%` }} />
                )
              );
            })}
            {bar.rows.length > 0 && amountOf(bar.rows, measure) === undefined && "–"}
            {at % tickStep === 0 && <small class={at % (2 * tickStep) === 0 ? "" : "wide"}>{bar.tick}</small>}
          </a>
        ))}
      </div>
    </div>
  );
}

function Legend(
  props: Stacking & { readonly name: string; readonly rows: readonly DayUsage[] },
): JSX.Element {
  const { name, rows, series, measure } = props;
  return (
    <ul class="day-legend" aria-label="Legend">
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
    </ul>
  );
}

function rowsOf({ models }: Series, rows: readonly DayUsage[]): DayUsage[] {
  return rows.filter(({ model }) => models.has(model));
}

function amountText(rows: readonly DayUsage[], measure: Measure): string {
  if (rows.length === 0) return "no calls";
  const amount = amountOf(rows, measure);
  if (measure === "tokens") return tokensText(amount);
  return amount === undefined ? "no price" : moneyText(spendOf(rows));
}

/** The bars cover the period up to today. All time is bounded by its calls alone. */
function barsOfReport({ since, until, days }: UsageReport): ReturnType<typeof barsOf> {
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
