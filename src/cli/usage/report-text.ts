/**
 * The usage report as text for people.
 *
 * @module
 */

import { allTime, isEmptyInterval, type UsageOverview } from "../../client/usage-overview.ts";
import type {
  CallUsage,
  DayUsage,
  Spender,
  UsageInterval,
  UsageReport,
  UsageTotals,
} from "../../client/usage.ts";
import { otherNamesOf } from "../../core/model-parts.ts";
import { modelLabel, moneyText, spendNote } from "../../core/money.ts";
import { escapeText, table } from "../text.ts";
import {
  type Cells,
  clockOf,
  costCells,
  durationText,
  failureCells,
  flaggedAnswersText,
  nameText,
  numberText,
  periodText,
  sectionText,
  shareText,
} from "./cells.ts";
import { comparisonText, type UsageLayout } from "./comparison-text.ts";

const titleLengthMax = 60;

export function usageText(overview: UsageOverview, layout: UsageLayout): string {
  const { report, during } = overview;
  const { timeZone = "" } = layout.filters;
  const clock = clockOf(timeZone);
  const section = (title: string, heading: Cells, rows: readonly Cells[]): string =>
    sectionText(title, heading, rows, layout.rowsMax);
  const callHeading = ["CALLS", "FAILURES", "MEDIAN", "P95"];
  const period =
    during === allTime ? "all time" : `${escapeText(during)}: ${periodText(report.totals, clock)}`;
  const intervals = report.timeline.filter((interval) => !isEmptyInterval(interval)).toReversed();
  return [
    `Usage of ${period} (${timeZone || "UTC"})\n`,
    report.previous === undefined ? "" : `Before: ${periodText(report.previous, clock)}\n`,
    `\n${totalsText(report)}`,
    comparisonText(overview, layout),
    section(
      "Failures",
      ["COUNT", "FIRST SEEN", "LAST SEEN", "ERROR"],
      report.failures.map((group) => failureCells(group, clock)),
    ),
    section(
      `Turns by ${escapeText(report.timelineUnit)}, the latest first`,
      ["FROM", "TURNS", "FAILED", "THUMBS DOWN", "COST", "TOKENS", "MEDIAN", "P95"],
      // A single one would repeat the totals.
      intervals.length > 1 ? intervals.map(intervalCells) : [],
    ),
    section("Tools, the slowest first", ["TOOL", ...callHeading], report.tools.map(callCells)),
    section(
      "Models",
      ["MODEL", ...callHeading, "COST", "TOKENS"],
      report.models.map((model) => [
        ...callCells({ ...model, name: modelLabel(model.name, model.spend) }),
        ...costCells(model),
      ]),
    ),
    ...report.models.slice(0, layout.rowsMax).map(otherNamesText),
    section(
      "Days, the latest first",
      ["DAY", "MODEL", "COST", "TOKENS"],
      report.days.toReversed().map(dayCells),
    ),
    section(
      "Most expensive conversations",
      ["CONVERSATION", "COST", "TOKENS", "USER", "TITLE"],
      report.conversations.map(conversationCells),
    ),
    section("Most expensive users", ["USER", "COST", "TOKENS", "CONVERSATIONS"], report.users.map(userCells)),
  ].join("");
}

function totalsText({ totals, previous }: UsageReport): string {
  const periods = previous === undefined ? [totals] : [totals, previous];
  const line = (label: string, textOf: (totals: UsageTotals) => string): Cells => [
    label,
    ...periods.map(textOf),
  ];
  const note = spendNote(totals.spend);
  const lines = table([
    ...(previous === undefined ? [] : [["", "THIS PERIOD", "BEFORE"]]),
    line("conversations", ({ conversations }) => numberText(conversations)),
    line("failed", ({ conversations, failedConversations }) => shareText(failedConversations, conversations)),
    line("turns", ({ outcomes }) => numberText(outcomes?.turns)),
    line("failed turns", ({ outcomes }) => shareText(outcomes?.failedTurns, outcomes?.turns)),
    line("thumbs up", ({ outcomes }) => numberText(outcomes?.thumbsUp)),
    line("thumbs down", ({ outcomes }) => numberText(outcomes?.thumbsDown)),
    line("answers that ended badly", ({ outcomes }) => flaggedAnswersText(outcomes)),
    line("cost", ({ spend }) => moneyText(spend)),
    line("input tokens", ({ inputTokens }) => numberText(inputTokens)),
    line("output tokens", ({ outputTokens }) => numberText(outputTokens)),
    line("time to answer, median", ({ timeToAnswer }) => durationText(timeToAnswer?.medianMs)),
    line("time to answer, p95", ({ timeToAnswer }) => durationText(timeToAnswer?.p95Ms)),
    line("answers with a known time", ({ timeToAnswer }) => numberText(timeToAnswer?.measured ?? 0)),
  ]);
  return note === "" ? lines : `${lines}Cost: ${note}.\n`;
}

function intervalCells(interval: UsageInterval): Cells {
  const { name, outcomes, timeToAnswer } = interval;
  return [
    escapeText(name.slice(0, 16).replace("T", " ")),
    numberText(outcomes?.turns),
    shareText(outcomes?.failedTurns, outcomes?.turns),
    numberText(outcomes?.thumbsDown),
    ...costCells(interval),
    durationText(timeToAnswer?.medianMs),
    durationText(timeToAnswer?.p95Ms),
  ];
}

function callCells({ name, calls, failures, durations }: CallUsage): Cells {
  return [
    nameText(name),
    numberText(calls),
    numberText(failures),
    durationText(durations?.medianMs),
    durationText(durations?.p95Ms),
  ];
}

function otherNamesText(model: CallUsage): string {
  const names = otherNamesOf(model).map(nameText).join(", ");
  return names === "" ? "" : `${nameText(model.name)} includes the calls of ${names}.\n`;
}

function dayCells(usage: DayUsage): Cells {
  return [usage.day, nameText(modelLabel(usage.model, usage.spend)), ...costCells(usage)];
}

function conversationCells(chat: Spender): Cells {
  const title =
    chat.title.length > titleLengthMax
      ? `${chat.title.slice(0, titleLengthMax).toWellFormed()}…`
      : chat.title;
  return [nameText(chat.id), ...costCells(chat), nameText(chat.user), nameText(title)];
}

function userCells(user: Spender): Cells {
  return [nameText(user.id), ...costCells(user), numberText(user.conversations)];
}
