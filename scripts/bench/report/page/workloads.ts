/**
 * The first sections of the page: running chats, graphs, spans and questions.
 *
 * @module
 */

import { caseName, graphCases, graphNames } from "../../rows/langgraph/cases.ts";
import { type Metric, type Report, type System, systemNames } from "../data.ts";
import { type Blocks, type Column, figure, markdownTable, notMeasured, sentence } from "./figures.ts";
import { standingAgainst } from "./ranking.ts";

const missing = "This was not measured in this run.";

export const graphTotals: readonly Column[] = graphCases.map((each) => [
  caseName(each),
  `${each.graph}Total${each.messages}`,
]);

const questionsBesidePhoenix: readonly Column[] = [
  ["the list of conversations", "listQuestion"],
  ["one user's conversations", "userQuestion"],
  ["tokens by day", "tokensQuestion"],
  ["the ranking by cost", "costQuestion"],
];

const liveBesidePhoenix: readonly Column[] = [
  ["a turn of a running chat", "tracedTurn"],
  ["a sidebar's list", "tracedList"],
  ["a console's poll", "tracedPoll"],
];

/** A report without any of these figures has no such section. */
export function runningChats(report: Report): Blocks {
  const corner = `CPU, ${figure(report, "tracedChats")} traced chats on ${figure(report, "tracedMonth")} conversations`;
  const blocks = [
    peerTable(report, "phoenix", corner, liveBesidePhoenix),
    sentence(
      report,
      ["liveChats", "liveMonth", "liveTurn", "liveList", "livePoll"],
      ([chats, month, turn, list, poll]) =>
        `With ${chats} stored and traced chats on ${month} conversations, a turn takes ${turn}, a list ${list}, and a poll ${poll}.`,
    ),
  ];
  if (blocks.every((block) => block === undefined)) return [];
  return [
    "## Running chats",
    "Generated chats send each step as it ends, while a sidebar and a console ask. A turn's CPU includes these questions and all background work.",
    ...blocks,
  ];
}

export function graphs(report: Report): Blocks {
  const disk = graphCases
    .filter(({ messages }) => messages === 500)
    .map(({ graph }): Column => [`disk, ${graphNames[graph]}`, `${graph}Disk`]);
  return [
    "## LangGraph",
    "CPU is that of client and server, with the ledger's indexing. Each graph is one sample of back-to-back turns; pauses cost the ledger more.",
    peerTable(report, "postgresSaver", "CPU or disk for a turn", [...graphTotals, ...disk]) ?? missing,
  ];
}

export function spans(report: Report): Blocks {
  const peer = `Arize Phoenix ${report.versions.phoenix ?? ""}`.trimEnd();
  return [
    "## Spans",
    `One exporter sends traced chats to the ledger, and to ${peer} on SQLite. The time ends when questions find every span.`,
    peerTable(report, "phoenix", "spans", [
      ["by the clock", "spanRate"],
      ["by CPU time", "spanCpuRate"],
    ]) ?? missing,
  ];
}

export function questions(report: Report): Blocks {
  const corner = `CPU, ${figure(report, "tracedConversations")} conversations`;
  const postgresSum = figure(report, "monthSum", "postgres");
  return [
    "## Questions about a month",
    "The servers are warm, and each question is repeated. The ledger's list has a lower bound as its total, and Phoenix's an exact one.",
    peerTable(report, "phoenix", corner, questionsBesidePhoenix) ?? missing,
    sentence(
      report,
      ["monthConversations", "listInMonth", "firstUsage", "repeatedUsage", "monthSum"],
      ([size, list, first, repeated, sum]) =>
        `Among ${size} conversations, the list takes ${list}. The usage report takes ${first} at first, and then ${repeated}. \`count\` sums the tokens by day in ${sum}; PostgreSQL, from a prepared table, takes ${postgresSum ?? notMeasured}.`,
    ),
  ];
}

/** Returns a table with one row for each metric. Without figures there is no table. */
function peerTable(
  report: Report,
  peer: System,
  corner: string,
  rows: readonly Column[],
): string | undefined {
  if (rows.every(([, metric]) => report.figures[metric] === undefined)) return undefined;
  return markdownTable(
    [corner, "ledger", systemNames[peer], "verdict"],
    rows.map(([label, metric]) => [
      label,
      figure(report, metric) ?? notMeasured,
      figure(report, metric, peer) ?? notMeasured,
      verdict(report, metric, peer),
    ]),
  );
}

function verdict(report: Report, metric: Metric, peer: System): string {
  const standing = standingAgainst(report, metric, peer);
  if (standing === undefined) return "";
  return { ledger: `ahead, ${standing.factor}`, peer: `behind, ${standing.factor}`, neither: "level" }[
    standing.ahead
  ];
}
