/**
 * A figure of each interval in the report's timeline.
 *
 * @module
 */

import type { JSX } from "preact";
import type { UsageInterval, UsageReport } from "../../src/client/usage.ts";
import { costText } from "../shell/cost-text.ts";
import { count, counted, durationText, shareText } from "../shell/format.ts";
import { timesText } from "../shell/period-name.ts";
import { scaleTopOf } from "./day-bars.ts";
import { type Filters, listLink, timeFilters } from "./links.ts";
import { Plot, spendScaleText } from "./plot.tsx";
import { tokensText } from "./totals.tsx";

type Figures = Pick<UsageInterval, "outcomes" | "spend" | "tokens" | "timeToAnswer">;

interface Drawing {
  readonly filters: Filters;
  readonly colours: readonly string[];
  readonly amountsOf: (figures: Figures) => number[] | undefined;
  /** The names and figures of the legend. The first ones are those of the colours. */
  readonly linesOf: (figures: Figures) => [name: string, text: string][];
  readonly topOf: (highest: number) => number;
  readonly scaleText: (amount: number) => string;
}

const drawings = {
  cost: {
    filters: { sort: "cost" },
    colours: ["series-0"],
    amountsOf: ({ spend }) => (spend?.calls && spend.total === undefined ? undefined : [spend?.total ?? 0]),
    linesOf: ({ spend }) => [["Cost", costText(spend)]],
    topOf: scaleTopOf,
    scaleText: spendScaleText("cost"),
  },
  tokens: {
    filters: { sort: "tokens" },
    colours: ["series-0"],
    amountsOf: ({ spend, tokens }) => (spend?.calls && tokens === undefined ? undefined : [tokens ?? 0]),
    linesOf: ({ tokens }) => [["Tokens", tokensText(tokens)]],
    topOf: scaleTopOf,
    scaleText: spendScaleText("tokens"),
  },
  failures: {
    filters: { failed: "true" },
    colours: ["series-failed"],
    amountsOf: ({ outcomes }) => [outcomes?.failedTurns ?? 0],
    linesOf: ({
      outcomes: { turns, failedTurns, thumbsDown } = { turns: 0, failedTurns: 0, thumbsDown: 0 },
    }) => [
      ["Failed", count(failedTurns)],
      ["Share of the turns", shareText(failedTurns, turns)],
      ["Thumbs down", count(thumbsDown)],
    ],
    // The middle of the scale is a whole number too.
    topOf: (highest) => 2 * Math.ceil(scaleTopOf(highest) / 2),
    scaleText: count,
  },
  time: {
    filters: { sort: "duration" },
    colours: ["series-1", "series-tail"],
    amountsOf: ({ outcomes, timeToAnswer: times }) =>
      times ? [times.medianMs, times.p95Ms - times.medianMs] : outcomes?.turns ? undefined : [],
    linesOf: ({ timeToAnswer: times }) => [
      ["Median", times ? durationText(times.medianMs) : "–"],
      ["95% within", times ? durationText(times.p95Ms) : "–"],
    ],
    topOf: scaleTopOf,
    scaleText: (ms) => (ms < 1000 ? durationText(ms) : `${count(ms / 1000)} s`),
  },
} as const satisfies Record<string, Drawing>;

const hoursWithoutDayMax = 26;
const dayFormat = { month: "short", day: "numeric" } as const;
const tickFormats: Readonly<Record<string, Intl.DateTimeFormatOptions>> = {
  hour: { hour: "2-digit", minute: "2-digit", hourCycle: "h23" },
  month: { month: "short", year: "numeric" },
  year: { year: "numeric" },
};

interface TimelineProps {
  readonly name: string;
  readonly report: UsageReport;
  readonly measure: keyof typeof drawings;
}

export function TimelineChart({ name, report, measure }: TimelineProps): JSX.Element {
  const { timeline, timelineUnit: unit, totals } = report;
  const drawing: Drawing = drawings[measure];
  const tickFormat = new Intl.DateTimeFormat("en", {
    ...(tickFormats[unit] ?? dayFormat),
    ...(unit === "hour" && timeline.length > hoursWithoutDayMax && { weekday: "short" }),
  });
  const bars = timeline.map((interval) => {
    const { since = new Date(0), until = new Date() } = interval;
    const figures = drawing.linesOf(interval).map((line) => line.join(" "));
    return {
      name: timesText(since, until),
      label: `${timesText(since, until)}: ${figures.join(", ")}`,
      tick: tickFormat.format(unit === "hour" ? new Date(interval.name) : since),
      link: listLink({ ...timeFilters(since, until), ...drawing.filters }),
      amounts: drawing.amountsOf(interval),
    };
  });
  const { inputTokens, outputTokens } = totals;
  const tokens = (inputTokens ?? outputTokens) && (inputTokens ?? 0) + (outputTokens ?? 0);
  const legendOf = (index = -1): JSX.Element => {
    const figures: Figures = timeline[index] ?? { ...totals, tokens };
    return (
      <>
        <li>
          <strong>{bars[index]?.name ?? "Whole period"}</strong>
          <strong>{counted(figures.outcomes?.turns ?? 0, "turn")}</strong>
        </li>
        {drawing.linesOf(figures).map(([label, text], at) => (
          <li>
            <i class={drawing.colours[at]} />
            <span>{label}</span>
            <span>{text}</span>
          </li>
        ))}
      </>
    );
  };
  return <Plot name={name} bars={bars} {...drawing} legendOf={legendOf} />;
}
