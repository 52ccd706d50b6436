/**
 * Conversations as text. Stored text is indented further than any label and has no control characters, so it can neither pass for
 * another message nor act on a terminal.
 *
 * @module
 */

import type { Transcript, TranscriptMessage, TranscriptPart } from "../client/conversations.ts";
import { shortened } from "../core/json-view.ts";
import { counted } from "../core/counted.ts";

/** Controls but the tab, separators of lines, overrides of the direction, and invisible tags. */
const unsafe = /(?!\t)[\p{Cc}\p{Cs}\u{2028}-\u{202E}\u{2066}-\u{2069}\u{E0000}-\u{E007F}]/gu;

const droppedLabels: Readonly<Record<string, string>> = {
  removed: "(removed from the history)",
  branch: "(on an abandoned branch)",
};

export function transcriptText(transcript: Transcript): string {
  return [`${summaryLine(transcript)}\n`, ...transcript.messages.map(messageText)].join("\n");
}

function summaryLine(summary: Transcript): string {
  const { id, source, user, turns, toolCalls, failures, cost, problem } = summary;
  const counts = [counted(turns, "turn"), counted(toolCalls, "tool call"), counted(failures, "failure")];
  const costText = cost === undefined ? "" : `cost ${Number(cost.toPrecision(6))}`;
  const facts = [user && `user ${user}`, counts.join(", "), tokensText(summary), costText];
  return joined([id, source, ...facts, problem && `incomplete: ${problem}`]);
}

function messageText(message: TranscriptMessage): string {
  const { context, sequence, role, time, agent, model, dropped, parts } = message;
  const [first] = parts;
  if (first?.kind === "gap") return `[${safe(`${context}: ${first.text}`)}]\n`;
  const heading = joined([
    agent === "" ? role : `${role} (${agent})`,
    time === undefined ? "" : `${time.toISOString().slice(0, -".000Z".length)}Z`,
    `${context}@${sequence}`,
    model,
    tokensText(message),
    droppedLabels[dropped] ?? dropped,
  ]);
  return `${heading}\n${parts.map(partText).join("")}`;
}

function partText({ kind, text, name, failed, result }: TranscriptPart): string {
  if (kind === "text") return indented(text);
  const label = `  ${safe(`${failed && kind !== "call" ? "FAILED" : kind} ${name}`).trimEnd()}\n`;
  const own = label + indented(kind === "file" && text.startsWith("data:") ? shortened(text) : text);
  if (kind !== "call") return own;
  if (result === undefined) return `${own}  no result here\n`;
  return `${own}  ${failed ? "FAILED" : "result"}  ${safe(result.context)}@${result.sequence}\n${indented(result.text)}`;
}

function tokensText({ inputTokens, outputTokens }: Transcript | TranscriptMessage): string {
  return inputTokens + outputTokens === 0 ? "" : `tokens: ${inputTokens} in, ${outputTokens} out`;
}

function indented(text: string): string {
  const lines = text === "" ? [] : text.trimEnd().split(/\r?\n/);
  return lines.map((line) => `    ${safe(line)}\n`).join("");
}

function joined(cells: readonly string[]): string {
  return safe(cells.filter(Boolean).join("  "));
}

function safe(text: string): string {
  return text.replaceAll(unsafe, (char) => `\\u{${(char.codePointAt(0) ?? 0).toString(16)}}`);
}
