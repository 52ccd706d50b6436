/**
 * Arranges messages for reading: a result moves to its call.
 *
 * @module
 */

import type { Message, Part, ToolCall, ToolResult } from "./message.ts";
import { pairsOf } from "./pairs.ts";

export interface Answer {
  readonly result: ToolResult;
  /** The message that the result came in. */
  readonly message: Message;
}

/** A message without the results that have moved, and with the results of its own calls. */
export interface Turn {
  readonly key: string;
  readonly message: Message;
  readonly parts: readonly Part[];
  readonly answers: ReadonlyMap<ToolCall, Answer>;
}

export function turnsOf(messages: readonly Message[]): Turn[] {
  const pairs = pairsOf(messages);
  /** The calls that a result may still move to. */
  const waiting = new Map<ToolCall, { readonly message: Message; readonly answers: Map<ToolCall, Answer> }>();
  const turns: Turn[] = [];
  const counts = new Map<bigint | undefined, number>();
  for (const message of messages) {
    const answers = new Map<ToolCall, Answer>();
    const parts = message.parts.filter((part) => {
      if (part.kind === "call") waiting.set(part, { message, answers });
      // A result must not stand above the approval that it waited for.
      if (part.kind === "notice" && part.pause !== undefined) waiting.clear();
      if (part.kind !== "result") return true;
      const call = pairs.get(part);
      const caller = call && waiting.get(call);
      // A result that is dropped must keep its label, and must not pass for the answer to a current call.
      if (call === undefined || caller === undefined || caller.message.dropped !== message.dropped)
        return true;
      caller.answers.set(call, { result: part, message });
      return false;
    });
    if (parts.length === 0 && message.parts.length > 0) continue;
    const nth = (counts.get(message.sequence) ?? 0) + 1;
    counts.set(message.sequence, nth);
    turns.push({ key: `${message.sequence} ${nth}`, message, parts, answers });
  }
  return turns;
}

/** Returns a message by itself, without results. */
export function turnOf(message: Message): Turn {
  return { key: "", message, parts: message.parts, answers: new Map() };
}

/** Returns the turn's message, and those that its results came in. */
export function messagesOfTurn({ message, answers }: Turn): Message[] {
  return [...new Set([message, ...Array.from(answers.values(), (answer) => answer.message)])];
}

export function isFailure(part: Part): boolean {
  return (part.kind === "result" || part.kind === "notice") && part.isError === true;
}

export function beginsTurn({ role, opensTurn }: Message): boolean {
  return role === "user" || opensTurn === true;
}
