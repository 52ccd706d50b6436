/**
 * The lines that sum up an input, in the same words for the command, MCP and the console. They may hold stored text.
 *
 * @module
 */

import { finishLabel } from "../core/finish-text.ts";
import type { ModelInput } from "./inputs.ts";

const endings: ReadonlyMap<string, string> = new Map([
  ["stop", "ended normally"],
  ["tool_calls", "ended with a call of a tool"],
  ["error", "failed"],
]);

/** Such as `gpt-5.4 · temperature 1.3 · at most 80 tokens · ended normally`. */
export function headlineOf({ model, parameters, answer }: ModelInput): string {
  const valueOf = (wanted: string): string | undefined =>
    parameters.find(({ name }) => name === wanted)?.value;
  const [temperature, tokensMax] = [valueOf("temperature"), valueOf("max_tokens")];
  return [
    model || "unknown model",
    temperature && `temperature ${temperature}`,
    tokensMax && `at most ${tokensMax} tokens`,
    finishLabel(answer?.finish) ?? endings.get(answer?.finish ?? ""),
  ]
    .filter(Boolean)
    .join(" · ");
}

/** Such as `3 of 5; the first 2 were not sent`. */
export function messagesLineOf({ messages, history }: ModelInput): string {
  if (history?.unknown) return `${messages.length}; ${history.unknown}`;
  if (history === undefined || history.unsentCount === 0) return `${messages.length}`;
  const { unsentCount: count, unsentAreFirst } = history;
  const first = count === 1 ? "the first" : `the first ${count}`;
  const subject = unsentAreFirst ? first : `${count} of the chat`;
  return `${messages.length} of ${messages.length + count}; ${subject} ${count === 1 ? "was" : "were"} not sent`;
}

/** Such as `837 in × $2.50 + 80 out × $15 a million, standard tier`. Empty if the call has no tokens and no cost. */
export function costLineOf({ answer, costTerms }: ModelInput): string {
  if (answer === undefined) return "";
  const { inputTokens, outputTokens, spend } = answer;
  const tier = `${answer.tier || "standard"} tier`;
  const terms = costTerms.map(
    ({ kind, count, rate }) => `${countText(count)} ${kindText(kind)} × ${rateText(rate)}`,
  );
  if (terms.length > 0) return `${terms.join(" + ")} a million, ${tier}`;
  const cost = spend?.total === undefined ? undefined : `$${Number(spend.total.toPrecision(3))} as reported`;
  if (inputTokens + outputTokens === 0) return cost ?? "";
  return `${countText(inputTokens)} in + ${countText(outputTokens)} out, ${cost ?? "no price"}, ${tier}`;
}

export function changedSinceOf({ changes }: ModelInput): string {
  if (changes?.sinceEarlierRelease === true) return "since the release before";
  return changes?.sinceEarlierTurn === true ? "since the turn before" : "since the last call";
}

/** Such as `instructions`, `temperature 0.2 → 1.3` and `tool refund removed`. Empty if nothing has changed. */
export function changeLinesOf({ changes }: ModelInput): string[] {
  if (changes === undefined) return [];
  return [
    ...(changes.instructions.length > 0 ? ["instructions"] : []),
    ...changes.values.map(
      ({ name, before, after }) => `${name} ${before || "(none)"} → ${after || "(none)"}`,
    ),
    ...changes.addedTools.map((name) => `tool ${name} added`),
    ...changes.removedTools.map((name) => `tool ${name} removed`),
    ...changes.changedTools.map((name) => `tool ${name} changed`),
  ];
}

function kindText(kind: string): string {
  return kind.replace(/\b(in|out)put$/, "$1");
}

function countText(count: number): string {
  return count.toLocaleString("en-US");
}

function rateText(rate: number): string {
  const digits = Number.isInteger(rate) ? 0 : 2;
  return `$${rate.toLocaleString("en-US", { minimumFractionDigits: digits, maximumFractionDigits: 5 })}`;
}
