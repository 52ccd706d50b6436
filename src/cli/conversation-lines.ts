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
import { cutEnd, cutMiddle, widthOf, wrapped } from "./fit.ts";
import { escapeText, row, secondText, table, textOrDash } from "./text.ts";

type Column = readonly [heading: string, cellOf: (summary: ConversationSummary) => string];

interface TableOptions {
  readonly width?: number | undefined;
  /** The list's order, whose column stays. */
  readonly sort?: string | undefined;
}

const indent = "  ";
/** In the order in which a narrow terminal loses them. */
const minorHeadings = ["DURATION", "SOURCE", "TOKENS"];
const mainHeadings = ["TURNS", "PROJECT", "USER", "FAILURES", "COST"];
const nameWidthMax = 12;

const idColumn: Column = ["CONVERSATION", ({ id }) => id];
const startColumn: Column = ["STARTED", ({ started }) => (started ? secondText(started) : "")];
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

/**
 * Each row has its texts below it. Each problem stands once below the table, and its rows have its number. No line is wider than
 * `width`.
 */
export function terminalTableOf(
  summaries: readonly ConversationSummary[],
  { width = Infinity, sort = "" }: TableOptions = {},
): string {
  const problems = [...new Set(summaries.map(({ problem }) => problem).filter(Boolean))];
  const markOf = (problem: string): string => (problem === "" ? "" : `[${problems.indexOf(problem) + 1}] `);
  const [head, ...rows] = fittedRowsOf(summaries, width, sort);
  const room = width - indent.length;
  const cut = (text: string): string => cutEnd(escapeText(text), room);
  const blocks = summaries.map((each, at) => {
    const texts = [
      cut(markOf(each.problem) + (each.title || each.firstQuestion)),
      ...wrapped(escapeText(matchOf(each)), room),
      cut(outcomeOf(each)),
      cut(feedbackOf(each)),
      ...each.twins.map((id) => `also: ${cutMiddle(escapeText(id), room - "also: ".length)}`),
    ].filter(Boolean);
    return [rows[at], ...texts.map((text) => indent + text)].join("\n");
  });
  const notes = problems.map((problem) => `${markOf(problem)}incomplete: ${escapeText(problem)}`);
  const costNote = costNoteOf(summaries);
  if (costNote !== "" && summaries.some(({ spend }) => spend?.total !== undefined))
    notes.push(`cost: ${costNote}`);
  const foot = notes.length === 0 ? [] : ["", ...notes.flatMap((note) => wrapped(note, width))];
  return `${[head, ...blocks, ...foot].join("\n")}\n`;
}

/** Returns the heading and the rows. If the ids leave no room for the main columns, each has a line of its own. */
function fittedRowsOf(summaries: readonly ConversationSummary[], width: number, sort: string): string[] {
  const linesOf = (columns: readonly Column[]): string[] => {
    const cells = summaries.map((each) => columns.map(([, cellOf]) => textOrDash(cellOf(each))));
    return table([columns.map(([heading]) => heading), ...cells])
      .split("\n")
      .slice(0, -1);
  };
  const fits = (lines: readonly string[], room: number): boolean =>
    lines.every((line) => widthOf(line) <= room);
  const all = terminalColumnsOf(summaries);
  const whole = linesOf([idColumn, ...all]);
  if (fits(whole, width)) return whole;
  const narrowed = (dropped: readonly string[], lead: readonly Column[], room: number): string[] => {
    let columns = all.map(briefColumnOf);
    for (const name of dropped.filter((each) => each !== sort.toUpperCase()))
      if (!fits(linesOf([...lead, ...columns]), room))
        columns = columns.filter(([heading]) => heading !== name);
    return linesOf([...lead, ...columns]);
  };
  const beside = narrowed(minorHeadings, [idColumn], width);
  if (fits(beside, width)) return beside;
  const ids = linesOf([idColumn]);
  const room = width - indent.length;
  return narrowed([...minorHeadings, ...mainHeadings], [], room).map(
    (line, at) => `${cutMiddle(ids[at] ?? "", width)}\n${indent}${cutEnd(line, room)}`,
  );
}

function briefColumnOf(column: Column): Column {
  const [heading, cellOf] = column;
  if (column === startColumn) return [heading, (each) => cellOf(each).replace(/:\d\dZ$/, "Z")];
  const isName = column === userColumn || column === projectColumn;
  return isName ? [heading, (each) => cutEnd(cellOf(each), nameWidthMax)] : column;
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
  const sum = (name: "calls" | "estimatedCalls" | "unpricedCalls" | "stoppedCalls"): number =>
    spends.reduce((total, spend) => total + spend[name], 0);
  return spendNote({
    calls: sum("calls"),
    estimatedCalls: sum("estimatedCalls"),
    unpricedCalls: sum("unpricedCalls"),
    stoppedCalls: sum("stoppedCalls"),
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
    startColumn,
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
