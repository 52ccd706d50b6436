/**
 * The facts of a conversation that no variation may change.
 *
 * @module
 */

import type { Conversation } from "../../../src/readers/conversation.ts";
import type { Message } from "../../../src/readers/message.ts";
import { stepsOf } from "../../../src/readers/steps.ts";
import { toolPrefix } from "./attributes.ts";
import { greeting } from "./histories.ts";

export interface Reading {
  /** What the person and the models have said, in order, each with its speaker. */
  readonly said: readonly string[];
  /** The calls of models and tools and the failed runs, each with its status. */
  readonly steps: readonly string[];
  readonly tokens: readonly string[];
  /** A chat that is read as before has no reason for a further one. */
  readonly notices: readonly string[];
}

/** `isPastLost` leaves out what was said and called before the first traced question. Only histories have that, so trimming deletes it. */
export function readingOf(conversation: Conversation, isPastLost = false): Reading {
  const { messages, caveats } = conversation;
  const start = isPastLost
    ? messages.findIndex(({ role, fromHistory }) => role !== "system" && fromHistory === undefined)
    : 0;
  const past = new Set<Message | undefined>(messages.slice(0, Math.max(0, start)));
  const steps = stepsOf(conversation).filter(({ request }) => !past.has(request));
  // Where no message names a tool, its span does.
  const bare = (line: string): string => line.replaceAll(toolPrefix, "");
  return {
    said: messages.slice(start).flatMap(lineOf).map(bare),
    steps: steps.map(({ kind, tool, status }) => bare(`${tool ?? kind} ${status}`)).toSorted(),
    tokens: steps.flatMap(({ tokens }) => {
      if (tokens === undefined) return [];
      const { input, output, cached = 0, cacheWritten = 0, reasoning = 0 } = tokens;
      return `${input} in, ${cached} cached, ${cacheWritten} written, ${output} out, ${reasoning} reasoning`;
    }),
    notices: caveats.map(({ text }) => text),
  };
}

function lineOf({ role, agent, dropped, fromHistory, parts }: Message): string[] {
  const text = parts.flatMap((part) => (part.kind === "text" ? part.text.trim() : [])).join("\n");
  if ((role !== "user" && role !== "assistant") || text === "" || text === greeting) return [];
  return [`${[role, agent, dropped, fromHistory].filter(Boolean).join(", ")}: ${text}`];
}
