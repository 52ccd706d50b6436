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
import type { Message } from "./message.ts";
import { totalsOf } from "./turns.ts";

export function summaryOf(conversation: Conversation, updatedAtNs: bigint): ConversationSummary {
  const { id, source, user = "", members, messages } = conversation;
  const { calls, failures, input, output } = totalsOf(messages);
  const questions = messages.filter(isQuestion);
  const costs = messages.flatMap(({ cost }) => cost ?? []);
  const unreadable = members.reduce((sum, member) => sum + member.unreadable.length, 0);
  const withheld = members.filter(({ isWithheld }) => isWithheld).length;
  const question = questions.flatMap(({ parts }) => parts).find(({ kind }) => kind === "text");
  return create(ConversationSummarySchema, {
    id,
    source,
    user,
    firstQuestion: question?.kind === "text" ? shortened(question.text.trim()).replaceAll(/\s+/g, " ") : "",
    turns: questions.length,
    toolCalls: calls,
    failures,
    inputTokens: unsigned(input),
    outputTokens: unsigned(output),
    cost: costs.length === 0 ? undefined : costs.reduce((sum, cost) => sum + cost),
    startedAtNs: unsigned(messages[0]?.timeNs),
    updatedAtNs,
    erasedEntries: members.reduce((sum, { erased }) => sum + erased, 0),
    problem: [
      ...(unreadable === 0 ? [] : [`${unreadable} of its entries cannot be decoded`]),
      ...(withheld === 0 ? [] : [`you may not read ${withheld} of its contexts`]),
    ].join("; "),
  });
}

/** Returns 0 for a stored number that is no count or time. */
export function unsigned(value: number | bigint = 0): bigint {
  return value > 0 && value < 2 ** 63 ? BigInt(typeof value === "number" ? Math.round(value) : value) : 0n;
}

/** Some frameworks send a tool's result, or the task of a subagent, in the user's role. */
function isQuestion({ role, agent, parts }: Message): boolean {
  return (
    role === "user" && agent === undefined && parts.some(({ kind }) => kind !== "result" && kind !== "notice")
  );
}
