/**
 * The usage report as text for people.
 *
 * @module
 */

import { allTime, type UsageOverview } from "../client/usage-overview.ts";
import type {
  CallUsage,
  DayUsage,
  FailureGroup,
  Spender,
  UsageReport,
  UsageTotals,
} from "../client/usage.ts";
import { moneyText, type SpendFigures, spendNote } from "../core/money.ts";
import { roughDuration } from "../core/time-text.ts";
import { zoneOffsetOf } from "../core/time-zone.ts";
import { escapeText, table } from "./text.ts";

export interface UsageLayout {
  /** Empty for UTC. */
  readonly timeZone: string;
  /** Of each table. */
  readonly rowsMax: number;
}

type Cells = readonly string[];
type Clock = (time: Date | undefined) => string;

const unknown = "–";
const titleLengthMax = 60;

export function usageText({ report, during }: UsageOverview, { timeZone, rowsMax }: UsageLayout): string {
  const clock = clockOf(timeZone);
  const section = (title: string, heading: Cells, rows: readonly Cells[]): string => {
    if (rows.length === 0) return "";
    const rest = rows.length > rowsMax ? `and ${rows.length - rowsMax} more, which --all shows\n` : "";
    return `\n${title}\n${table([heading, ...rows.slice(0, rowsMax)])}${rest}`;
  };
  const callHeading = ["CALLS", "FAILURES", "MEDIAN", "P95"];
  const period =
    during === allTime ? "all time" : `${escapeText(during)}: ${periodText(report.totals, clock)}`;
  return [
    `Usage of ${period} (${timeZone || "UTC"})\n`,
    report.previous === undefined ? "" : `Before: ${periodText(report.previous, clock)}\n`,
    `\n${totalsText(report)}`,
    section(
      "Failures",
      ["COUNT", "FIRST SEEN", "LAST SEEN", "ERROR"],
      report.failures.map((group) => failureCells(group, clock)),
    ),
    section("Tools, the slowest first", ["TOOL", ...callHeading], report.tools.map(callCells)),
    section(
      "Models",
      ["MODEL", ...callHeading, "COST", "TOKENS"],
      report.models.map((model) => [...callCells(model), ...costCells(model)]),
    ),
    section(
      "Days, the latest first",
      ["DAY", "MODEL", "COST", "TOKENS"],
      report.days.toReversed().map(dayCells),
    ),
    section(
      "Dearest conversations",
      ["CONVERSATION", "COST", "TOKENS", "USER", "TITLE"],
      report.conversations.map(conversationCells),
    ),
    section("Dearest users", ["USER", "COST", "TOKENS", "CONVERSATIONS"], report.users.map(userCells)),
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
    line("failed", failedText),
    line("cost", ({ spend }) => moneyText(spend)),
    line("input tokens", ({ inputTokens }) => numberText(inputTokens)),
    line("output tokens", ({ outputTokens }) => numberText(outputTokens)),
    line("time to answer, median", ({ timeToAnswer }) => durationText(timeToAnswer?.medianMs)),
    line("time to answer, p95", ({ timeToAnswer }) => durationText(timeToAnswer?.p95Ms)),
    line("answers with a known time", ({ timeToAnswer }) => numberText(timeToAnswer?.measured ?? 0)),
  ]);
  return note === "" ? lines : `${lines}Cost: ${note}.\n`;
}

function failedText({ conversations, failedConversations: failed }: UsageTotals): string {
  if (conversations === 0) return unknown;
  return `${numberText(failed)} (${Number(((100 * failed) / conversations).toPrecision(3))}%)`;
}

function failureCells(
  { kind, name, error, count, firstSeen, lastSeen, routine }: FailureGroup,
  clock: Clock,
): Cells {
  const text = `${name || kind}${routine ? " (routine)" : ""}: ${error || unknown}`;
  return [numberText(count), clock(firstSeen), clock(lastSeen), escapeText(text)];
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

function dayCells(usage: DayUsage): Cells {
  return [usage.day, nameText(usage.model), ...costCells(usage)];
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

function costCells({
  spend,
  tokens,
}: {
  readonly spend?: SpendFigures | undefined;
  readonly tokens?: number | undefined;
}): Cells {
  return [moneyText(spend), numberText(tokens)];
}

function periodText({ since, until }: UsageTotals, clock: Clock): string {
  const isRunning = until === undefined || until.getTime() > Date.now();
  return `${since === undefined ? "the beginning" : clock(since)} to ${isRunning ? "now" : clock(until)}`;
}

function clockOf(timeZone: string): Clock {
  const offsetAt = zoneOffsetOf(timeZone);
  return (time) => {
    if (time === undefined) return unknown;
    return new Date(time.getTime() + offsetAt(time.getTime())).toISOString().slice(0, 16).replace("T", " ");
  };
}

function durationText(ms: number | undefined): string {
  if (ms === undefined) return unknown;
  if (ms < 1) return "<1 ms";
  return ms >= 1000 && ms < 120_000 ? `${(ms / 1000).toFixed(1)} s` : roughDuration(ms);
}

function numberText(value: number | undefined): string {
  return value?.toLocaleString("en-US") ?? unknown;
}

function nameText(name: string): string {
  return escapeText(name) || unknown;
}
