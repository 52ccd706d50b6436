/**
 * The failures, money and time of a period.
 *
 * @module
 */

import type { JSX } from "preact";
import type { UsageReport } from "../../src/client/usage.ts";
import { Remarks } from "../shell/lists.tsx";
import { useLoaded } from "../shell/loading.ts";
import { Heading, Problem, Text } from "../shell/parts.tsx";
import { allTime, changedLink, conversationsLink, period, timeZone } from "../shell/router.ts";
import { ledger, may } from "../shell/server.ts";
import { DayChart } from "./day-chart.tsx";
import { reportFilters } from "./links.ts";
import { MissingPrices } from "./missing-prices.tsx";
import { DearestConversations, DearestUsers, Failures, Models, Tools } from "./tables.tsx";
import { Totals } from "./totals.tsx";

const filterNames = [
  ["user", "User"],
  ["agent", "Agent"],
  ["prefix", "In"],
] as const;

export function UsagePage(): JSX.Element {
  const options = { ...reportFilters(), during: period.value, timeZone };
  const { value: report, problem } = useLoaded<UsageReport>(
    (signal) => ledger.usage({ ...options, signal }),
    Object.values(options),
  );
  return (
    <>
      <Heading title="Usage">
        {filterNames.map(
          ([name, label]) =>
            options[name] !== undefined && (
              <a class="button" href={changedLink({ [name]: "" })} title="Remove this filter">
                {label}: <Text of={options[name]} /> ×
              </a>
            ),
        )}
        {!may("read:*") && <small class="muted">of the conversations that your token may read</small>}
        {report?.previous !== undefined && (
          <small class="muted at-end">compared with the period before</small>
        )}
      </Heading>
      <Problem text={problem} />
      {report === undefined && problem === undefined && (
        <p role="status" class="muted">
          Adding up…
        </p>
      )}
      {report !== undefined && (
        <>
          <Remarks name="Gaps" tone="problem" texts={report.gaps.map((gap) => `Incomplete: ${gap}`)} />
          <Totals report={report} />
          {report.totals.conversations > 0 && <Details report={report} />}
          {report.totals.conversations === 0 && report.gaps.length === 0 && <Empty />}
          <Remarks name="Notices" tone="muted" texts={report.notices} />
        </>
      )}
    </>
  );
}

function Details({ report }: { readonly report: UsageReport }): JSX.Element {
  return (
    <>
      <DayChart report={report} />
      <Failures of={report.failures} />
      <Tools of={report.tools} />
      <Models of={report.models} />
      <MissingPrices models={report.models} />
      <div class="sides">
        <DearestConversations of={report.conversations} />
        <DearestUsers of={report.users} />
      </div>
    </>
  );
}

function Empty(): JSX.Element {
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
