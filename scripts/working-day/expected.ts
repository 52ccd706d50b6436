/**
 * What the ledger must say of a chat, from the model's log alone.
 *
 * @module
 */

import { type Chat, firstWord, type ModelCall, prices, subagentModel, type Turn } from "./truth.ts";

export interface Sums {
  readonly inputTokens: number;
  readonly outputTokens: number;
  readonly nanodollars: number;
}

export interface Summary extends Sums {
  readonly user: string;
  readonly turns: number;
  readonly toolCalls: number;
  readonly cachedTokens: number;
  readonly failures: number;
}

/** Each line is a question, an answer, or a call of a tool with its result. */
export interface Lines {
  readonly current: readonly string[];
  readonly abandoned: readonly string[];
  readonly subagent: readonly string[];
}

/** A stop waits this long for the answer's process, and then keeps only what is stored: see docs/reference/chat-store.md. */
const stopWaitMs = 2000;

/** Only the AI SDK's spans tell of a failed attempt that the SDK has retried. */
export function expectedSummary({ application, person, turns }: Chat, hasTraces: boolean): Summary {
  const calls = turns.flatMap((turn) => turn.calls);
  const failures = application === "shop" && hasTraces ? ["invalid", "overloaded"] : ["invalid"];
  return {
    ...sumsOf(calls),
    user: person.id,
    turns: turns.filter(({ kind }) => kind !== "regenerate").length,
    toolCalls: calls.filter(isToolCall).length,
    cachedTokens: calls.reduce((sum, { tokens }) => sum + (tokens?.cached ?? 0), 0),
    failures: calls.filter(({ reply }) => failures.includes(reply)).length,
  };
}

export function sumsOf(calls: readonly ModelCall[]): Sums {
  let [inputTokens, outputTokens, nanodollars] = [0, 0, 0];
  for (const { model, tokens } of calls) {
    const price = prices[model];
    if (tokens === undefined || price === undefined) continue;
    const { input, cached, output } = tokens;
    inputTokens += input;
    outputTokens += output;
    nanodollars += 1000 * ((input - cached) * price.input + cached * price.cached + output * price.output);
  }
  return { inputTokens, outputTokens, nanodollars };
}

export function expectedLines({ turns }: Pick<Chat, "turns">): Lines {
  const said: { line: string; isAbandoned: boolean }[] = [];
  let questionAt = 0;
  for (const turn of turns) {
    if (turn.kind !== "ask")
      for (const replaced of said.slice(questionAt + Number(turn.kind === "regenerate")))
        replaced.isAbandoned = true;
    if (turn.kind !== "regenerate")
      questionAt = said.push({ line: `user: ${turn.question}`, isAbandoned: false }) - 1;
    const calls = turn.calls.filter(({ model }) => model !== subagentModel);
    said.push(...answerLines(calls).map((line) => ({ line, isAbandoned: false })));
  }
  return {
    current: said.filter(({ isAbandoned }) => !isAbandoned).map(({ line }) => line),
    abandoned: said.filter(({ isAbandoned }) => isAbandoned).map(({ line }) => line),
    subagent: turns.flatMap(subagentLines),
  };
}

/** The partial answers that may be missing, because their stop took so long that it may have given up waiting. */
export function uncertainLines({ turns }: Chat): string[] {
  return turns.filter(({ stopMs = 0 }) => stopMs >= stopWaitMs).flatMap(({ calls }) => answerLines(calls));
}

/** Returns the history that the application must have loaded for a turn, in the form of `ModelCall.history`. */
export function expectedHistory({ turns }: Chat, turnIndex: number): string[] {
  const begun = turns
    .slice(0, turnIndex + 1)
    .map((turn, at) => (at === turnIndex ? { ...turn, calls: [] } : turn));
  return expectedLines({ turns: begun }).current.flatMap(markOf);
}

/** Returns the first word of a question or an answer, and nothing for a call. */
export function markOf(line: string): string[] {
  const text = /^(?:user|assistant): (.*)$/s.exec(line)?.[1];
  return text === undefined ? [] : [firstWord(text)];
}

function subagentLines(turn: Turn): string[] {
  const calls = turn.calls.filter(({ model }) => model === subagentModel);
  return calls[0] === undefined ? [] : [`task: ${calls[0].lastInput}`, ...answerLines(calls)];
}

/** The result of a tool is the last input of the same model's next call. */
function answerLines(calls: readonly ModelCall[]): string[] {
  return calls.flatMap((call, at) => {
    if (isToolCall(call)) return `call: ${call.reply} ${call.output} -> ${calls[at + 1]?.lastInput}`;
    return call.output === "" ? [] : `assistant: ${call.output}`;
  });
}

function isToolCall({ reply }: ModelCall): boolean {
  return reply === "find_order" || reply === "research";
}
