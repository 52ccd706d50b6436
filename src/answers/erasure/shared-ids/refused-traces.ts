/**
 * A trace that seems to belong to another use of a conversation's id may still be a later turn of the person's group chat.
 *
 * @module
 */

import type { ConversationPort } from "../../../readers/conversation.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { feedbackOnTurns } from "../feedback-parts.ts";
import { hasWithheldPart, type Part } from "../parts.ts";
import type { Plan } from "../plan.ts";
import type { Erasure } from "../request.ts";
import type { Judgement, Person } from "./person.ts";
import { erasedParts, type JudgedPart, judgedPart, partsWithRecords } from "./sparing.ts";
import { type Turn, turnsOf } from "./turns.ts";

const uncompared: Judgement = { verdict: "spared", isPersons: false, hasTexts: true };

/** Adds the turns of other users in the refused traces that have the person's words. They go first, while those words are stored. */
export async function withRefusedQuotes(erasure: Erasure, plan: Plan, person: Person): Promise<Plan> {
  if (plan.refusedTraces === undefined || hasWithheldPart(plan.parts)) return plan;
  const quoting = await erasure.port.read((outlines) => quotingTracesOf(outlines, plan, person.afresh()), {
    apart: conversationSegmentOf(plan.id),
  });
  if (quoting.length === 0) return plan;
  const parts = erasedParts(quoting);
  // The plan has its notices on feedback. Unless it spares turns, it also has all feedback without an anchor.
  const rated = plan.sparedTurns === undefined ? parts.map((part) => ({ ...part, responseIds: [] })) : parts;
  const feedback = await feedbackOnTurns({ ...erasure, notices: new Set() }, plan.id, rated);
  const speakers = quoting.flatMap(({ erased }) => erased.flatMap(({ user }) => user ?? []));
  return {
    ...plan,
    parts: [...feedback, ...parts, ...plan.parts],
    otherUsers: [...new Set([...(plan.otherUsers ?? []), ...speakers])],
  };
}

async function quotingTracesOf(
  outlines: ConversationPort,
  plan: Plan,
  person: Person,
): Promise<JudgedPart[]> {
  const turnsIn = async (parts: readonly Part[]): Promise<[Part, Turn[]][]> =>
    await Array.fromAsync(parts, async (part) => [part, await turnsOf(outlines, part, person.users)]);
  // The user of a request may be a hash of the person.
  const namesOther = ({ user, hasRequestUser }: Turn): boolean => person.isOther(user) && !hasRequestUser;
  const refused = await turnsIn(plan.refusedTraces ?? []);
  const candidates = refused.map(([part, turns]): [Part, Turn[]] => [part, turns.filter(namesOther)]);
  if (candidates.every(([, turns]) => turns.length === 0)) return [];
  const planned = await turnsIn(partsWithRecords(plan));
  const judgements = await person.judgeTurns(outlines, new Map([...planned, ...candidates]));
  return refused
    .filter(([, turns]) => turns.some((turn) => judgements.get(turn)?.verdict === "erased"))
    .map(([part, turns]) =>
      judgedPart(
        part,
        turns.map((turn) => ({ ...turn, ...(judgements.get(turn) ?? uncompared) })),
      ),
    );
}
