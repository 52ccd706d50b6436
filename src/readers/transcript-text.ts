/**
 * Conversations as text. Stored text is indented further than any label and has no control characters, so it can neither pass for
 * another message nor act on a terminal.
 *
 * @module
 */

import type { Transcript, TranscriptMessage, TranscriptPart } from "../client/conversations.ts";
import type { Feedback } from "../client/feedback.ts";
import { shortened } from "../core/json-view.ts";
import { counted } from "../core/counted.ts";
import { finishLabel } from "../core/finish-text.ts";
import { dollarText, moneyText, spendNote } from "../core/money.ts";
import { ratingText } from "./feedback/text.ts";
import { labelLinesOf } from "./labels/label-lines.ts";

/** Controls but the tab, separators of lines, overrides of the direction, and invisible tags. */
const unsafe = /(?!\t)[\p{Cc}\p{Cs}\u{2028}-\u{202E}\u{2066}-\u{2069}\u{E0000}-\u{E007F}]/gu;

const droppedLabels: Readonly<Record<string, string>> = {
  removed: "(removed from the history)",
  branch: "(on an abandoned branch)",
};

const historyLabels: Readonly<Record<string, string>> = {
  turn: "(only in a history)",
  example: "(an example)",
};

export interface TextOptions {
  /** Leaves out the addresses of entries and the counts of tokens, which only an operator can use. */
  readonly isPlain?: boolean;
  /** Writes the total cost as other screens do, such as `~$0.0046`. Programs read the exact figure. */
  readonly isForTerminal?: boolean;
  /** Stands after the role. */
  readonly speakerNote?: string | undefined;
}

export function transcriptText(transcript: Transcript, options: TextOptions = {}): string {
  const labels = labelLinesOf(transcript.messages);
  const head = `${summaryLine(transcript, options)}\n${lineText(labels.head)}${feedbackText(transcript.generalFeedback)}`;
  const messages = transcript.messages.map(
    (message) => lineText(labels.changes.get(message)) + messageText(message, options),
  );
  return [head, ...messages].join("\n");
}

function lineText(line = ""): string {
  return line && `${safe(line)}\n`;
}

function summaryLine(summary: Transcript, { isPlain, isForTerminal = false }: TextOptions): string {
  const { id, source, title, user, turns, toolCalls, failures, problem } = summary;
  const counts = [counted(turns, "turn"), counted(toolCalls, "tool call"), counted(failures, "failure")];
  const facts = [
    isPlain || summary.twins.length === 0 ? "" : `traced in ${summary.twins.join(", ")}`,
    title && JSON.stringify(title),
    user && `user ${user}`,
    counts.join(", "),
    isPlain ? "" : tokensText(summary),
    costText(summary, isForTerminal),
  ];
  return joined([id, source, ...facts, problem && `incomplete: ${problem}`]);
}

function costText({ cost, spend }: Transcript, isForTerminal: boolean): string {
  const total = spend?.total ?? cost;
  if (total === undefined) return "";
  const note = spendNote(spend);
  const rounded = spend?.total === undefined ? dollarText(total) : moneyText(spend);
  const amount = isForTerminal ? rounded : `${Number(total.toPrecision(6))} USD`;
  return `cost ${amount}${note && ` (${note})`}`;
}

export function messageText(message: TranscriptMessage, options: TextOptions = {}): string {
  const { isPlain, speakerNote } = options;
  const partsText = (own: readonly TranscriptPart[]): string =>
    own.map((part) => partText(part, options)).join("");
  const { context, time, model, dropped, fromHistory, parts, earlier } = message;
  const [first] = parts;
  if (first?.kind === "gap") return `[${safe(isPlain ? first.text : `${context}: ${first.text}`)}]\n`;
  const ending = finishLabel(message.finish);
  const heading = joined([
    speakerText(message, speakerNote),
    time === undefined ? "" : `${time.toISOString().slice(0, -".000Z".length)}Z`,
    addressText(message, options),
    model,
    isPlain ? "" : tokensText(message),
    message.spend?.total === undefined ? "" : moneyText(message.spend),
    durationText(message.durationMs),
    ending === undefined ? "" : `(${ending})`,
    droppedLabels[dropped] ?? dropped,
    historyLabels[fromHistory] ?? fromHistory,
    earlier.length > 0 ? "(rewritten)" : "",
  ]);
  const wordings = earlier.map(
    (wording) =>
      `  ${joined(["earlier wording", addressText(wording, options)])}\n${partsText(wording.parts)}`,
  );
  const replaced = wordings.length === 0 ? "" : `${wordings.join("")}  rewritten as\n`;
  return `${heading}\n${replaced}${partsText(parts)}${feedbackText(message.feedback)}`;
}

function feedbackText(items: readonly Feedback[]): string {
  return items.map((item) => `  feedback: ${safe(ratingText(item))}\n${indented(item.note)}`).join("");
}

function addressText(
  { context, sequence }: Pick<TranscriptMessage, "context" | "sequence">,
  { isPlain }: TextOptions,
): string {
  return isPlain ? "" : `${context}@${sequence}`;
}

function speakerText({ role, agent, sideCall }: TranscriptMessage, note: string | undefined): string {
  const within = [sideCall ? "side call" : "", agent].filter(Boolean).join(": ");
  return [role, within && `(${within})`, note && `(${note})`].filter(Boolean).join(" ");
}

function partText(
  { kind, text, name, failed, rejected, result }: TranscriptPart,
  options: TextOptions,
): string {
  if (kind === "text") return indented(text);
  const outcome = failed ? "FAILED" : rejected ? "REJECTED" : undefined;
  const label = `  ${safe(`${kind === "call" ? kind : (outcome ?? kind)} ${name}`).trimEnd()}\n`;
  const own = label + indented(kind === "file" && text.startsWith("data:") ? shortened(text) : text);
  if (kind !== "call") return own;
  if (result === undefined) return `${own}  no result here\n`;
  const heading = joined([
    outcome ?? "result",
    addressText(result, options),
    durationText(result.durationMs),
  ]);
  return `${own}  ${heading}\n${indented(result.text)}`;
}

function tokensText(counts: Transcript | TranscriptMessage): string {
  const { inputTokens, outputTokens, cachedTokens, cacheWriteTokens, reasoningTokens } = counts;
  if (inputTokens + outputTokens === 0) return "";
  const details = Object.entries({
    "from the cache": cachedTokens,
    "to the cache": cacheWriteTokens,
    reasoning: reasoningTokens,
  })
    .flatMap(([label, count]) => (count > 0 ? `${count} ${label}` : []))
    .join(", ");
  return `tokens: ${inputTokens} in, ${outputTokens} out${details && ` (${details})`}`;
}

function durationText(ms: number | undefined): string {
  if (ms === undefined) return "";
  return ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
}

export function indented(text: string): string {
  const lines = text === "" ? [] : text.trimEnd().split(/\r?\n/);
  return lines.map((line) => `    ${safe(line)}\n`).join("");
}

function joined(cells: readonly string[]): string {
  return safe(cells.filter(Boolean).join("  "));
}

export function safe(text: string): string {
  return text.replaceAll(unsafe, (char) => `\\u{${(char.codePointAt(0) ?? 0).toString(16)}}`);
}
