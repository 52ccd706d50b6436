/**
 * The line of a conversation in a list.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { shortened } from "../core/json-view.ts";
import {
  type ConversationSummary,
  ConversationSummarySchema,
} from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { Conversation } from "./conversation.ts";
import type { Tokens } from "./message.ts";
import { type Step, stepsOf } from "./steps.ts";

/** Its numbers are those of the steps, so that the list, `show` and `count` agree. */
export function summaryOf(conversation: Conversation, updatedAtNs: bigint): ConversationSummary {
  const { id, source, user = "", title = "", members, messages, caveats } = conversation;
  const steps = stepsOf(conversation);
  const questions = steps.filter(({ kind }) => kind === "user");
  const failures = steps.filter(({ status }) => status === "error");
  const costs = steps.flatMap(({ cost }) => cost ?? []);
  const sum = (part: keyof Tokens): bigint =>
    unsigned(steps.reduce((total, { tokens }) => total + (tokens?.[part] ?? 0), 0));
  return create(ConversationSummarySchema, {
    id,
    source,
    user,
    title: lineOf(title),
    firstQuestion: lineOf(firstTextOf(questions)),
    turns: questions.length,
    toolCalls: steps.filter(({ kind }) => kind === "tool").length,
    failures: failures.length,
    failed: failures.some(({ isRoutine }) => isRoutine !== true),
    inputTokens: sum("input"),
    outputTokens: sum("output"),
    cachedTokens: sum("cached"),
    cacheWriteTokens: sum("cacheWritten"),
    reasoningTokens: sum("reasoning"),
    cost: costs.length === 0 ? undefined : costs.reduce((total, cost) => total + cost),
    startedAtNs: unsigned(messages[0]?.timeNs),
    updatedAtNs,
    erasedEntries: members.reduce((total, { erased }) => total + erased, 0),
    problem: [unreadPartsOf(conversation), ...caveats.map(({ text }) => text)].filter(Boolean).join("; "),
  });
}

/** Names the entries that the reader could not look into. Empty if there are none. */
export function unreadPartsOf({ members }: Pick<Conversation, "members">): string {
  const unreadable = members.reduce((sum, member) => sum + member.unreadable.length, 0);
  const withheld = members.filter(({ isWithheld }) => isWithheld).length;
  return [
    ...(unreadable === 0 ? [] : [`${unreadable} of its entries cannot be decoded`]),
    ...(withheld === 0 ? [] : [`you may not read ${withheld} of its contexts`]),
  ].join("; ");
}

/** Returns 0 for a stored number that is no count or time. */
export function unsigned(value: number | bigint = 0): bigint {
  return value > 0 && value < 2 ** 63 ? BigInt(typeof value === "number" ? Math.round(value) : value) : 0n;
}

function firstTextOf(steps: readonly Step[]): string {
  for (const { message } of steps) {
    const texts = message.parts.flatMap((part) => (part.kind === "text" ? part.text : []));
    if (texts.length > 0) return texts.join(" ");
  }
  return "";
}

function lineOf(text: string): string {
  return shortened(text.trim()).replaceAll(/\s+/g, " ");
}
