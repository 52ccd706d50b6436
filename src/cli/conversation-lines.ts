/**
 * The list of conversations as text.
 *
 * @module
 */

import type { ConversationCounts, ConversationSummary } from "../client/conversations.ts";
import { labelOf } from "../core/labels.ts";
import { missingRatesOf, moneyText, spendNote } from "../core/money.ts";
import { roughDuration } from "../core/time-text.ts";
import { fileNameOf } from "../readers/files/paths.ts";
import { escapeText, row, secondText, table, textOrDash } from "./text.ts";

type Column = readonly [heading: string, cellOf: (summary: ConversationSummary) => string];

const userColumn: Column = ["USER", ({ user }) => user];
const projectColumn: Column = ["PROJECT", ({ project = "" }) => fileNameOf(project) || project];
const sourceColumn: Column = ["SOURCE", ({ source }) => source];
const countColumns: readonly Column[] = [
  ["TURNS", ({ turns }) => String(turns)],
  ["TOKENS", ({ inputTokens, outputTokens }) => String(inputTokens + outputTokens || "")],
  ["FAILURES", ({ failures }) => String(failures)],
];

/** Scripts rely on these columns. */
export function pipedLineOf(summary: ConversationSummary): string {
  const { id, updated, firstQuestion, title, problem } = summary;
  const mark = problem === "" ? "" : `(incomplete: ${problem}) `;
  const facts = [sourceColumn, userColumn, ...countColumns].map(([, cellOf]) => cellOf(summary));
  return row([id, secondText(updated), ...facts, mark + (firstQuestion || title)].map(textOrDash));
}

/** Each row has its texts below it. Each problem stands once below the table, and its rows have its number. */
export function terminalTableOf(summaries: readonly ConversationSummary[]): string {
  const problems = [...new Set(summaries.map(({ problem }) => problem).filter(Boolean))];
  const markOf = (problem: string): string => (problem === "" ? "" : `[${problems.indexOf(problem) + 1}] `);
  const columns = terminalColumnsOf(summaries);
  const cells = summaries.map((each) => columns.map(([, cellOf]) => textOrDash(cellOf(each))));
  const [head, ...rows] = table([columns.map(([heading]) => heading), ...cells]).split("\n");
  const blocks = summaries.map((each, at) => {
    const subject = markOf(each.problem) + (each.title || each.firstQuestion);
    const texts = [
      subject,
      matchOf(each),
      outcomeOf(each),
      feedbackOf(each),
      ...each.twins.map((id) => `also: ${id}`),
    ].filter(Boolean);
    return [rows[at], ...texts.map((text) => `  ${escapeText(text)}`)].join("\n");
  });
  const notes = problems.map((problem) => `${markOf(problem)}incomplete: ${escapeText(problem)}\n`);
  const costNote = costNoteOf(summaries);
  if (costNote !== "" && summaries.some(({ spend }) => spend?.total !== undefined))
    notes.push(`cost: ${costNote}\n`);
  return `${[head, ...blocks].join("\n")}\n${notes.length === 0 ? "" : `\n${notes.join("")}`}`;
}

/** A lower bound ends with a plus. */
export function countsTextOf(counts: Omit<ConversationCounts, "gaps">): string {
  const { all, failed, waiting, flagged, otherEntries, agents, labels } = counts;
  const numbers = Object.entries({ all, failed, waiting, flagged, "other entries": otherEntries }).map(
    ([name, tally]) => (tally === undefined ? "" : row([name, `${tally.count}${tally.atLeast ? "+" : ""}`])),
  );
  const offers = [
    ...agents.map((agent) => ["agent", agent]),
    ...labels.flatMap(({ name, values }) => values.map((value) => ["label", labelOf(name, value)])),
  ];
  return [...numbers, ...offers.map((offer) => row(offer.map((text) => escapeText(text))))].join("");
}

function costNoteOf(summaries: readonly ConversationSummary[]): string {
  const spends = summaries.flatMap(({ spend }) => spend ?? []);
  const sum = (name: "calls" | "estimatedCalls" | "unpricedCalls"): number =>
    spends.reduce((total, spend) => total + spend[name], 0);
  return spendNote({
    calls: sum("calls"),
    estimatedCalls: sum("estimatedCalls"),
    unpricedCalls: sum("unpricedCalls"),
    listDate: spends.map(({ listDate }) => listDate).find(Boolean) ?? "",
    missingRates: missingRatesOf(spends),
  });
}

function matchOf({ match }: ConversationSummary): string {
  return match === undefined ? "" : `match (${match.role}): ${match.excerpt}`;
}

function feedbackOf({ feedback }: ConversationSummary): string {
  if (feedback === undefined) return "";
  const { thumbsUp: up, thumbsDown: down, notes, scores } = feedback;
  const given = Object.entries({ up, down, notes, scores }).filter(([, count]) => count > 0);
  return `feedback: ${given.map(([name, count]) => `${name} ${count}`).join(", ")}`;
}

/** Projects take the place of users, unless there are both. */
function terminalColumnsOf(summaries: readonly ConversationSummary[]): Column[] {
  const owners = [userColumn, projectColumn].filter(([, cellOf]) =>
    summaries.some((each) => cellOf(each) !== ""),
  );
  return [
    ["CONVERSATION", ({ id }) => id],
    ["STARTED", ({ started }) => (started ? secondText(started) : "")],
    ["DURATION", ({ durationMs }) => roughDuration(durationMs)],
    sourceColumn,
    ...(owners.length === 0 ? [userColumn] : owners),
    ...countColumns,
    ["COST", ({ spend }) => (spend?.total === undefined ? "" : moneyText(spend))],
  ];
}

function outcomeOf({ waitsFor, lastError, lastAnswer }: ConversationSummary): string {
  if (waitsFor !== "") return `waits for ${waitsFor}`;
  if (lastError !== "") return `failed: ${lastError}`;
  return lastAnswer === "" ? "" : `answer: ${lastAnswer}`;
}
