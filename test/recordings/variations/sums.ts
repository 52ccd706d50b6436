/**
 * What counts of several traced conversations that may tell the same calls.
 *
 * @module
 */

import type { Conversation } from "../../../src/readers/conversation.ts";
import {
  countedStepsOf,
  isDuplicate,
  wholeLedger,
  withAttempts,
} from "../../../src/readers/overlaps/overlap.ts";
import { TellingIndex } from "../../../src/readers/overlaps/telling-index.ts";
import { tellingOf } from "../../../src/readers/overlaps/telling.ts";
import type { Row } from "../../../src/readers/rows/row.ts";
import { conversationSteps } from "../../../src/readers/rows/step-rows.ts";
import { tracedAgentsOf } from "../../../src/readers/agents.ts";

export type Sums = Record<"conversations" | "calls" | "failures" | "input" | "output", number>;

export async function sumsOf(conversations: readonly Conversation[]): Promise<Sums> {
  const tellings = (await Promise.all(conversations.map(rowOf))).flatMap((row) => tellingOf(row) ?? []);
  const index = new TellingIndex();
  for (const telling of tellings) index.add(telling);
  const rows = tellings.map((telling) => ({ ...telling.row, overlaps: index.overlapsOf(telling) }));
  const calls = rows.flatMap((row) => {
    const { copies, completed, attempts } = countedStepsOf(row, wholeLedger);
    return withAttempts(row.steps, attempts)
      .filter((step) => step.kind === "model" && !copies.has(step))
      .map((step) => completed.get(step) ?? step);
  });
  return {
    conversations: rows.filter((row) => !isDuplicate(row, wholeLedger)).length,
    calls: calls.length,
    failures: calls.filter(({ status }) => status === "error").length,
    input: calls.reduce((sum, { tokens }) => sum + (tokens?.input ?? 0), 0),
    output: calls.reduce((sum, { tokens }) => sum + (tokens?.output ?? 0), 0),
  };
}

async function rowOf(conversation: Conversation): Promise<Row> {
  const { id, source, users, members } = conversation;
  const owners = { ownerOf: () => Promise.resolve(undefined) };
  const { rows: steps, notices } = await conversationSteps(conversation, owners, () => undefined);
  return {
    kind: "conversation",
    id,
    source,
    users,
    members: members.map(({ contextId }) => contextId),
    agents: tracedAgentsOf(conversation),
    steps,
    notices,
    probed: [],
    listed: [],
    twins: [],
    doubtful: [],
  };
}
