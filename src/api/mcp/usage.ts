/**
 * The tool that reports usage.
 *
 * @module
 */

import {
  hasValues,
  isEmptyInterval,
  priceHints,
  type UsageOverview,
  usageOverview,
} from "../../client/usage-overview.ts";
import type {
  CallUsage,
  Durations,
  LabelValueUsage,
  UsageInterval,
  UsageTotals,
} from "../../client/usage.ts";
import { usageFilters } from "../../core/filters/tables.ts";
import { labelOf } from "../../core/labels.ts";
import { otherNamesOf } from "../../core/model-parts.ts";
import { moneyText, type SpendFigures, spendNote } from "../../core/money.ts";
import { shortModelName } from "../../core/price-hints.ts";
import { costPerTurnText, percentText } from "../../core/turn-figures.ts";
import { contentBytesMax, sentBytes } from "./answer-size.ts";
import { notice } from "./conversations.ts";
import { filterProperties, givenFilters } from "./filter-arguments.ts";
import { readingTurn } from "./reading-turns.ts";
import { firstRefs } from "./refs.ts";
import { shown } from "./shown-fields.ts";
import { reads, tool } from "./tool.ts";

const notesBytesMax = 3000;
const otherNamesMax = 10;
const listHint =
  "the tool conversations lists those behind a figure of the comparison: give it the same filters, the label as NAME=VALUE, and failed, feedback, finish or error";

export const usageTool = tool(
  {
    name: "usage",
    description: `Report on the stored chats of a period: totals against the period before, releases or another label compared, failures, the slowest tools, models, days, and the most expensive conversations and users. In a cost, ~ marks an estimate and + a partial sum. Unknown figures are left out. ${notice}`,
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
  const { comparison } = report;
  const intervals = report.timeline.filter((interval) => !isEmptyInterval(interval)).toReversed();
  const lists: [string, object[]][] = Object.entries({
    comparison: comparison?.values.map((value) => valueOf(comparison.label, value, rowsMax)) ?? [],
    failures: report.failures,
    tools: report.tools.map(callOf),
    models: report.models.map(callOf),
    timeline: intervals.length > 1 ? intervals.map(intervalOf) : [],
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
    ...(comparison?.notices ?? []),
    ...(hasValues(comparison) ? [listHint] : []),
    ...report.notices,
    ...priceHints(report),
  ];
  return shown({
    during,
    totals: totalsOf(report.totals),
    previous: report.previous && totalsOf(report.previous),
    ...Object.fromEntries(lists.map(([name, rows]) => [name, rows.slice(0, rowsMax).map(shown)])),
    timelineUnit: intervals.length > 1 ? report.timelineUnit : "",
    labelNames: firstRefs(report.labelNames, notesBytesMax),
    notes: firstRefs(notes, notesBytesMax),
    incomplete: report.gaps.length > 0,
    gaps: firstRefs(report.gaps, notesBytesMax),
  });
}

function totalsOf({ timeToAnswer, outcomes, ...totals }: UsageTotals): object {
  return shown({
    ...withCost(totals),
    ...outcomes,
    failedCallsWithoutUsage: totals.failedCallsWithoutUsage || undefined,
    callsWithoutTokens: totals.callsWithoutTokens || undefined,
    stopAllowance: undefined,
    costNote: spendNote(totals.spend),
    timeToAnswer: percentilesOf(timeToAnswer),
  });
}

/** `label` is whole, so that a model can pass it on as a filter. */
function valueOf(name: string, usage: LabelValueUsage, rowsMax: number): object {
  const { value, outcomes, timeToAnswer, newFailures, ...others } = usage;
  return {
    label: labelOf(name, value),
    ...withCost(others),
    ...outcomes,
    failureRate: outcomes?.turns ? percentText(outcomes.failedTurns, outcomes.turns) : undefined,
    costPerTurn: costPerTurnText(usage.spend, outcomes?.turns),
    timeToAnswer: percentilesOf(timeToAnswer),
    newFailures: newFailures.slice(0, rowsMax).map(shown),
  };
}

function intervalOf({ name, outcomes, spend, timeToAnswer }: UsageInterval): object {
  const { turns, failedTurns, thumbsDown } = outcomes ?? {};
  return {
    from: name,
    turns,
    failedTurns,
    thumbsDown,
    ...withCost({ spend }),
    ...percentilesOf(timeToAnswer),
  };
}

function callOf({ durations, parts, ...call }: CallUsage): object {
  const otherNames = otherNamesOf({ name: call.name, parts }).slice(0, otherNamesMax).map(shortModelName);
  return { ...withCost(call), otherNames, ...percentilesOf(durations) };
}

function withCost({ spend, ...fields }: { readonly spend?: SpendFigures | undefined }): object {
  return spend?.total === undefined ? fields : { ...fields, cost: moneyText(spend) };
}

function percentilesOf(durations: Durations | undefined): object | undefined {
  return durations && { median_ms: Math.round(durations.medianMs), p95_ms: Math.round(durations.p95Ms) };
}
