/**
 * The failures, money and time of a period.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { UsageReport } from "../../src/client/usage.ts";
import { useChoices } from "../filters/choices.ts";
import { Chips, FilterRow } from "../filters/filter-row.tsx";
import { Remarks } from "../shell/lists.tsx";
import { useLoaded } from "../shell/loading.ts";
import { Heading, Problem } from "../shell/parts.tsx";
import {
  allTime,
  changedLink,
  conversationsLink,
  pageLink,
  parameter,
  period,
  periodChoice,
  timeZone,
} from "../shell/router.ts";
import { ledger, may } from "../shell/server.ts";
import { Comparison } from "./comparison.tsx";
import { Endings } from "./endings.tsx";
import { reportFilters } from "./links.ts";
import { MissingPrices } from "./missing-prices.tsx";
import { ExpensiveConversations, ExpensiveUsers, Failures, Models, Tools } from "./tables.tsx";
import { Totals } from "./totals.tsx";
import { UsageChart } from "./usage-chart.tsx";

const filterNames = [
  ["user", "User"],
  ["prefix", "Id begins with"],
] as const;

export function UsagePage(): JSX.Element {
  const options = { ...reportFilters(), during: period.value, timeZone };
  const selection = JSON.stringify(options);
  const compareBy = parameter("compare_by") || undefined;
  const { value, problem } = useLoaded<UsageReport>(
    (signal) => ledger.usage({ ...options, compareBy, signal }),
    [selection, compareBy],
  );
  // The report stays while another comparison loads, so that the page keeps its place and its focus.
  const shown = useMemo<{ report?: UsageReport }>(() => ({}), [selection]);
  if (value !== undefined) shown.report = value;
  const { report } = shown;
  const choices = useChoices({ prefix: options.prefix, user: options.user, during: period.value, timeZone });
  const chips = filterNames
    .map(([name, label]) => ({ name, label, text: parameter(name) }))
    .filter(({ text }) => text !== "");
  return (
    <>
      <Heading title="Usage">
        {!may("read:*") && <small class="muted">of the conversations that your token may read</small>}
        {report?.previous !== undefined && <small class="muted">compared with the period before</small>}
        <FilterRow choices={choices} />
      </Heading>
      <Chips of={chips} />
      <Problem text={problem} />
      {report === undefined && problem === undefined && (
        <p role="status" class="muted">
          Adding up…
        </p>
      )}
      {report !== undefined && (
        <div class="page" aria-busy={value === undefined && problem === undefined}>
          <Remarks name="Gaps" tone="problem" texts={report.gaps.map((gap) => `Incomplete: ${gap}`)} />
          <Totals report={report} />
          {report.totals.conversations > 0 && <Details report={report} />}
          {report.totals.conversations === 0 && report.gaps.length === 0 && <Empty />}
          <Remarks name="Notices" tone="muted" texts={report.notices} />
        </div>
      )}
    </>
  );
}

function Details({ report }: { readonly report: UsageReport }): JSX.Element {
  return (
    <>
      <Endings of={report.totals.outcomes} />
      <UsageChart report={report} />
      <Comparison report={report} />
      <Failures of={report.failures} />
      <Tools of={report.tools} />
      <Models of={report.models} />
      <MissingPrices report={report} />
      <div class="sides">
        <ExpensiveConversations of={report.conversations} />
        <ExpensiveUsers of={report.users} />
      </div>
    </>
  );
}

function Empty(): JSX.Element {
  if (Object.values(reportFilters()).flat().some(Boolean))
    return (
      <p class="card">
        No turn {period.value !== undefined && "of this period "}matches the filters.{" "}
        <a href={pageLink("usage", { during: periodChoice.value })}>Clear the filters</a>
        {period.value !== undefined && (
          <>
            {" "}
            or <a href={changedLink({ during: allTime })}>show all time</a>
          </>
        )}
      </p>
    );
  return period.value === undefined ? (
    <p class="card">
      There is no conversation yet. <a href={conversationsLink()}>Send the first one</a>
    </p>
  ) : (
    <p class="card">
      Nothing was said in this period. <a href={changedLink({ during: allTime })}>Show all time</a>
    </p>
  );
}
