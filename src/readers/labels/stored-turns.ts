/**
 * Gives all messages of a stored turn the labels that any of them has.
 *
 * @module
 */

import { joinedLabels } from "../../core/label-list.ts";
import type { Message } from "../message.ts";
import { LabelPool } from "./label-pool.ts";

export function withTurnLabels<Said extends Message>(messages: Said[]): Said[] {
  if (messages.every(({ labels }) => labels === undefined)) return messages;
  const pool = new LabelPool();
  return turnsOf(messages).flatMap((turn) => {
    const labels = pool.shared(joinedLabels(turn.map((message) => message.labels)));
    return turn.map((message) => (message.labels === labels ? message : { ...message, labels }));
  });
}

/** A stream has only the answers, and each has its labels. */
function turnsOf<Said extends Message>(messages: readonly Said[]): Said[][] {
  const hasQuestions = messages.some(({ role }) => role === "user");
  const turns: Said[][] = [];
  for (const message of messages) {
    const turn = turns.at(-1);
    const { role, labels } = message;
    const begins = hasQuestions ? role === "user" : role === "assistant" && labels !== turn?.[0]?.labels;
    if (begins || turn === undefined) turns.push([message]);
    else turn.push(message);
  }
  return turns;
}
