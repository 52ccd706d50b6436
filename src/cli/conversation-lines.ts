/**
 * The list of conversations as text.
 *
 * @module
 */

import type { ConversationSummary } from "../client/conversations.ts";
import { roughDuration } from "../core/time-text.ts";
import { escapeText, row, secondText, table, textOrDash } from "./text.ts";

const heading = ["CONVERSATION", "STARTED", "DURATION", "SOURCE", "USER", "TURNS", "TOKENS", "FAILURES"];

/** Scripts rely on these columns. */
export function pipedLineOf(summary: ConversationSummary): string {
  const { id, updated, firstQuestion, title, problem } = summary;
  const mark = problem === "" ? "" : `(incomplete: ${problem}) `;
  return row([id, secondText(updated), ...factsOf(summary), mark + (firstQuestion || title)].map(textOrDash));
}

/** Each row has its texts below it. Each problem stands once below the table, and its rows have its number. */
export function terminalTableOf(summaries: readonly ConversationSummary[]): string {
  const problems = [...new Set(summaries.map(({ problem }) => problem).filter(Boolean))];
  const markOf = (problem: string): string => (problem === "" ? "" : `[${problems.indexOf(problem) + 1}] `);
  const cells = summaries.map((each) =>
    [
      each.id,
      each.started ? secondText(each.started) : "",
      roughDuration(each.durationMs),
      ...factsOf(each),
    ].map(textOrDash),
  );
  const [head, ...rows] = table([heading, ...cells]).split("\n");
  const blocks = summaries.map((each, at) => {
    const subject = markOf(each.problem) + (each.title || each.firstQuestion);
    const texts = [subject, outcomeOf(each), ...each.twins.map((id) => `also: ${id}`)].filter(Boolean);
    return [rows[at], ...texts.map((text) => `  ${escapeText(text)}`)].join("\n");
  });
  const notes = problems.map((problem) => `${markOf(problem)}incomplete: ${escapeText(problem)}\n`);
  return `${[head, ...blocks].join("\n")}\n${notes.length === 0 ? "" : `\n${notes.join("")}`}`;
}

function factsOf({
  source,
  user,
  turns,
  inputTokens,
  outputTokens,
  failures,
}: ConversationSummary): string[] {
  return [source, user, turns, inputTokens + outputTokens || "", failures].map(String);
}

function outcomeOf({ waitsFor, lastError, lastAnswer }: ConversationSummary): string {
  if (waitsFor !== "") return `waits for ${waitsFor}`;
  if (lastError !== "") return `failed: ${lastError}`;
  return lastAnswer === "" ? "" : `answer: ${lastAnswer}`;
}
