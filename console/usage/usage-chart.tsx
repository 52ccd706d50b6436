import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { UsageReport } from "../../src/client/usage.ts";
import { callsToPrice } from "../../src/core/money.ts";
import { changedLink, parameter } from "../shell/router.ts";
import { amountOf, rangeText } from "./day-bars.ts";
import { barsOfReport, DayChart } from "./day-chart.tsx";
import { TimelineChart } from "./timeline-chart.tsx";

const measures = [
  { by: "cost", tab: "Cost", title: "Cost" },
  { by: "tokens", tab: "Tokens", title: "Tokens" },
  { by: "failures", tab: "Failures", title: "Failed turns" },
  { by: "time", tab: "Time", title: "Time to answer" },
] as const;

/** Cost and tokens are split by model, unless the period is short enough for hours. */
export function UsageChart({ report }: { readonly report: UsageReport }): JSX.Element {
  const usual = measures[report.totals.spend?.total === undefined ? 1 : 0];
  const { by, title } = measures.find((measure) => measure.by === parameter("by")) ?? usual;
  const days = useMemo(() => barsOfReport(report), [report]);
  const isByModel = (by === "cost" || by === "tokens") && report.timelineUnit !== "hour";
  const name = `${title} by ${isByModel ? days.unit : report.timelineUnit}`;
  const lack = lackOf(report, by);
  return (
    <section class="card titled">
      <div class="heading">
        <h2>{name}</h2>
        <small class="muted wide">{rangeText(days.bars)}</small>
        <nav class="measures at-end" aria-label="Measure">
          {measures.map((measure) => (
            <a href={changedLink({ by: measure.by })} aria-current={measure.by === by}>
              {measure.tab}
            </a>
          ))}
        </nav>
      </div>
      {lack !== undefined ? (
        <p class="muted">{lack}</p>
      ) : isByModel ? (
        <DayChart name={name} rows={report.days} bars={days.bars} measure={by} />
      ) : (
        <TimelineChart name={name} report={report} measure={by} />
      )}
    </section>
  );
}

function lackOf({ days, totals }: UsageReport, by: (typeof measures)[number]["by"]): string | undefined {
  if (by === "failures") return undefined;
  if (by === "time") return totals.timeToAnswer ? undefined : "No turn of this period has told its duration.";
  if (amountOf(days, by) !== undefined) return undefined;
  return by === "cost" && callsToPrice(totals.spend) > 0
    ? "The calls of this period have no price."
    : "No call of this period has told its tokens.";
}
