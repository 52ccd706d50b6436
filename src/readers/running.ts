/**
 * Tells whether a conversation is still running. No source stores that a run is under way, so silence ends it.
 *
 * @module
 */

import type { Message } from "./message.ts";

const silenceMs = 120_000;
/** A build or a test run is silent for longer than a model. */
const toolSilenceMs = 600_000;
const answeredRoles: ReadonlySet<string> = new Set(["user", "tool", "task", "prompt", "retrieval"]);

/** Takes the last message outside side calls. Returns how long after it an answer is still due; 0 if none is. */
export function allowedSilenceMs({ role, parts, isGrowing }: Message): number {
  if (role === "assistant" && parts.at(-1)?.kind === "call") return toolSilenceMs;
  return isGrowing === true || answeredRoles.has(role) ? silenceMs : 0;
}
