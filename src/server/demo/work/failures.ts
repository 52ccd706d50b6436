/**
 * Puts failed tool calls into a script.
 *
 * @module
 */

import type { SeededRandom } from "../random.ts";
import type { Script, ToolUse } from "./script.ts";

export const timeoutMs = 8000;
export const timeoutError = `timeout: no answer after ${timeoutMs} ms`;

/** The last round of the first turn fails once, and succeeds when the model tries again. */
export function withRetry(script: Script, random: SeededRandom): Script {
  const [first, ...later] = script.turns;
  const round = first?.rounds.at(-1);
  if (first === undefined || round === undefined) return script;
  const error = random.pick([timeoutError, "429 Too Many Requests: retry in 1 s", "502 Bad Gateway"]);
  const rounds = [...first.rounds.slice(0, -1), failed(round, error), round];
  return { ...script, turns: [{ ...first, rounds }, ...later] };
}

/** The last round of the first turn fails twice, and the agent gives up. */
export function withOutage(script: Script): Script {
  const [first] = script.turns;
  const round = first?.rounds.at(-1);
  if (first === undefined || round === undefined) return script;
  const rounds = [
    ...first.rounds.slice(0, -1),
    failed(round, timeoutError),
    failed(round, "503 Service Unavailable"),
  ];
  const answer =
    "I could not finish this: the service that I need **is not answering**. I tried twice. Please ask again in an hour.";
  return { ...script, turns: [{ ...first, rounds, answer }], notes: [] };
}

function failed(round: readonly ToolUse[], error: string): ToolUse[] {
  return round.slice(0, 1).map((use) => ({ ...use, result: error }));
}
