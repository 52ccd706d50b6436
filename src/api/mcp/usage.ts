/**
 * The tool that reports usage.
 *
 * @module
 */

import { priceHints, type UsageOverview, usageOverview } from "../../client/usage-overview.ts";
import type { CallUsage, Durations, UsageTotals } from "../../client/usage.ts";
import { usageFilters } from "../../core/filters/tables.ts";
import { moneyText, type SpendFigures, spendNote } from "../../core/money.ts";
import { contentBytesMax, sentBytes } from "./answer-size.ts";
import { notice } from "./conversations.ts";
import { filterProperties, givenFilters } from "./filter-arguments.ts";
import { readingTurn } from "./reading-turns.ts";
import { firstRefs } from "./refs.ts";
import { shown } from "./shown-fields.ts";
import { reads, tool } from "./tool.ts";

const notesBytesMax = 3000;

export const usageTool = tool(
  {
    name: "usage",
    description: `Report on the stored chats of a period: totals against the period before, failures by tool and error, the slowest tools, models, days, and the dearest conversations and users. In a cost, ~ marks an estimate and + a partial sum. Unknown figures are left out. ${notice}`,
    annotations: reads,
    properties: {
      ...filterProperties(usageFilters),
      limit: {
        type: "integer",
        maximum: 100,
        default: 5,
        description: "At most this many rows of each list.",
      },
    },
  },
  async ({ limit, ...given }, call) => {
    using _ = await readingTurn(call);
    const filters = givenFilters(usageFilters, given);
    const overview = await usageOverview(call.client, { ...filters, signal: call.signal });
    for (let rowsMax = Math.max(1, limit); ; rowsMax >>= 1) {
      const answer = answerOf(overview, rowsMax);
      if (rowsMax === 0 || sentBytes(answer) <= contentBytesMax) return answer;
    }
  },
);

function answerOf({ report, during, emptyNote }: UsageOverview, rowsMax: number): object {
  const lists: [string, object[]][] = Object.entries({
    failures: report.failures,
    tools: report.tools.map(callOf),
    models: report.models.map(callOf),
    days: report.days.toReversed().map(withCost),
    conversations: report.conversations.map((chat) => ({ ...withCost(chat), conversations: undefined })),
    users: report.users.map(withCost),
  });
  const omitted = lists
    .filter(([, rows]) => rows.length > rowsMax)
    .map(([name, rows]) => `${name}: ${rowsMax} of ${rows.length} rows are shown`);
  const notes = [
    ...(emptyNote === undefined ? [] : [emptyNote]),
    ...omitted,
    ...report.notices,
    ...priceHints(report),
  ];
  return shown({
    during,
    totals: totalsOf(report.totals),
    previous: report.previous && totalsOf(report.previous),
    ...Object.fromEntries(lists.map(([name, rows]) => [name, rows.slice(0, rowsMax).map(shown)])),
    notes: firstRefs(notes, notesBytesMax),
    incomplete: report.gaps.length > 0,
    gaps: firstRefs(report.gaps, notesBytesMax),
  });
}

function totalsOf({ timeToAnswer, ...totals }: UsageTotals): object {
  return shown({
    ...withCost(totals),
    costNote: spendNote(totals.spend),
    timeToAnswer: percentilesOf(timeToAnswer),
  });
}

function callOf({ durations, ...call }: CallUsage): object {
  return { ...withCost(call), ...percentilesOf(durations) };
}

function withCost({ spend, ...fields }: { readonly spend?: SpendFigures | undefined }): object {
  return spend?.total === undefined ? fields : { ...fields, cost: moneyText(spend) };
}

function percentilesOf(durations: Durations | undefined): object | undefined {
  return durations && { median_ms: Math.round(durations.medianMs), p95_ms: Math.round(durations.p95Ms) };
}
