/**
 * Gives a script its times, ids and token counts.
 *
 * @module
 */

import { type AgentName, agents } from "./agents.ts";
import type { SeededRandom } from "./random.ts";
import { timeoutError, timeoutMs } from "./work/failures.ts";
import type { Script, ToolUse, Turn } from "./work/script.ts";

export interface Timed {
  readonly id: string;
  readonly startMs: number;
  readonly endMs: number;
}

export interface ToolCall extends Timed {
  readonly name: string;
  readonly args: object;
  /** JSON, or the message of the failure. */
  readonly output: string;
  readonly hasFailed: boolean;
}

/** An answer of the model: text, or tool calls, which begin at its end. */
export interface Reply extends Timed {
  readonly text: string;
  readonly calls: readonly ToolCall[];
  readonly inputTokens: number;
  readonly outputTokens: number;
}

/** A question, and the agent's work on it. */
export interface Run extends Timed {
  readonly question: string;
  readonly replies: readonly Reply[];
}

export interface Conversation extends Timed {
  readonly agent: AgentName;
  readonly user: string | undefined;
  readonly runs: readonly Run[];
}

export const charactersPerToken = 4;

/** How many times longer the tools take that call another company. */
const slowness: Readonly<Record<string, number>> = {
  track_parcel: 9,
  charge_card: 4,
  read_carrier_feed: 3,
  get_offer: 2,
};

export function playScript(
  { agent, user, turns }: Script,
  startMs: number,
  random: SeededRandom,
): Conversation {
  const id = random.uuid();
  let nowMs = startMs;
  let contextTokens: number = agents[agent].promptTokens;

  const reply = (text: string, uses: readonly ToolUse[]): Reply => {
    const outputTokens =
      tokensOf(text + uses.map(({ args }) => JSON.stringify(args)).join("")) + random.integer(8, 30);
    const endMs = nowMs + random.integer(300, 900) + outputTokens * random.integer(9, 16);
    const calls = uses.map((use) => callOf(use, endMs + random.integer(2, 9), random));
    const made = {
      id: random.hex(24),
      startMs: nowMs,
      endMs,
      text,
      calls,
      inputTokens: contextTokens,
      outputTokens,
    };
    contextTokens += outputTokens + tokensOf(calls.map(({ output }) => output).join(""));
    nowMs = endOfCalls(made) + random.integer(3, 12);
    return made;
  };
  const run = ({ question, rounds, answer }: Turn, index: number): Run => {
    if (index > 0) nowMs += random.integer(6000, 40_000);
    const askedMs = nowMs;
    nowMs += random.integer(8, 25);
    contextTokens += tokensOf(question);
    const replies = [...rounds.map((uses) => reply("", uses)), reply(answer, [])];
    return { id: random.uuid(), startMs: askedMs, endMs: nowMs, question, replies };
  };
  const runs = turns.map(run);
  return { id, agent, user, startMs, endMs: nowMs, runs };
}

/** The time at which a reply and all its tool calls have ended. */
export function endOfCalls({ endMs, calls }: Reply): number {
  return Math.max(endMs, ...calls.map((call) => call.endMs));
}

function callOf(
  { name, args, result, durationMs }: ToolUse,
  startMs: number,
  random: SeededRandom,
): ToolCall {
  const hasFailed = typeof result === "string";
  const usualMs = random.integer(60, 400) * (slowness[name] ?? 1);
  const endMs = startMs + (durationMs ?? (result === timeoutError ? timeoutMs : usualMs));
  const output = hasFailed ? result : JSON.stringify(result);
  return { id: `call_${random.hex(16)}`, startMs, endMs, name, args, output, hasFailed };
}

export function tokensOf(text: string): number {
  return Math.ceil(text.length / charactersPerToken);
}
