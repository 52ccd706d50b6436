/**
 * The line of a conversation in a list, and the columns that select and order it.
 *
 * @module
 */

import { fromBinary, toBinary } from "@bufbuild/protobuf";
import type { Conversation } from "../conversations/conversation.ts";
import { isSaid } from "../conversations/list-candidate.ts";
import { summaryOf } from "../conversations/summary.ts";
import { ConversationSummarySchema } from "../gen/converge/ledger/v1/conversations_pb.ts";
import { type RowColumns, rowFlags } from "./catalog-store.ts";
import type { Line, ListedRow } from "./row.ts";

export function lineOf(conversation: Conversation): Line {
  const updatedAtNs = latest(conversation.members.map((member) => member.updatedAtNs));
  return { summary: summaryOf(conversation, updatedAtNs), hasTalk: conversation.messages.some(isSaid) };
}

/** Takes a row with its twins, in any order. */
export function columnsOf(halves: readonly ListedRow[]): RowColumns {
  const summaries = halves.map(({ line }) => line.summary);
  const times = halves.flatMap(({ steps }) => steps.map(({ timeMs }) => timeMs));
  const lastMs = times.reduce((a, b) => Math.max(a, b), 0);
  const firstMs = times.reduce((a, b) => Math.min(a, b), lastMs);
  return {
    flags: rowFlags.conversation | (summaries.some(({ failed }) => failed) ? rowFlags.failed : 0),
    updatedAtNs: latest(summaries.map(({ updatedAtNs }) => updatedAtNs)),
    firstMs,
    lastMs,
    durationMs: lastMs - firstMs,
    tokens: Math.max(...summaries.map(({ inputTokens, outputTokens }) => Number(inputTokens + outputTokens))),
  };
}

export function encodeLine({ summary, hasTalk }: Line): Uint8Array {
  return Uint8Array.of(Number(hasTalk), ...toBinary(ConversationSummarySchema, { ...summary, id: "" }));
}

export function decodeLine(id: string, bytes: Uint8Array): Line {
  return {
    summary: { ...fromBinary(ConversationSummarySchema, bytes.subarray(1)), id },
    hasTalk: bytes[0] === 1,
  };
}

function latest(times: readonly bigint[]): bigint {
  return times.reduce((a, b) => (a > b ? a : b), 0n);
}
