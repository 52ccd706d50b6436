/**
 * A trace that seems to belong to another use of a conversation's id may still be a later turn of the person's group chat.
 *
 * @module
 */

import type { ConversationPort } from "../../../readers/conversation.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { feedbackOnTurns } from "../subject/feedback-parts.ts";
import { hasWithheldPart, type Stay } from "../model/parts.ts";
import type { Plan } from "../model/chat.ts";
import type { Erasure } from "../model/port.ts";
import type { JudgedTurn, Person } from "./person.ts";
import { erasedParts, type JudgedPart, judgedPart, namedDoubts, partsWithRecords } from "./sparing.ts";
import type { Turn } from "./turns.ts";

const doubtfulTrace = "seems to be from another use of the id, but has words that the user has written too";

/**
 * Adds the turns of other users in the refused traces that have the person's words. They go first, while those words are stored.
 * `person` must not judge other turns, whose verdicts these would change.
 */
export async function withRefusedQuotes(erasure: Erasure, plan: Plan, person: Person): Promise<Plan> {
  if (plan.refusedTraces === undefined || hasWithheldPart(plan.parts)) return plan;
  const apart = conversationSegmentOf(plan.id);
  const judged = await erasure.port.read((outlines) => judgeRefused(outlines, plan, person), { apart });
  const doubts = judged
    .filter(({ kept }) => kept.some(({ verdict }) => verdict === "doubtful"))
    .map(({ part: { contextId } }): Stay => ({ contextId, why: doubtfulTrace }));
  const withDoubts: Plan = { ...plan, doubtfulRefused: namedDoubts(erasure, plan, doubts) };
  const quoting = judged.filter(({ erased }) => erased.length > 0);
  if (quoting.length === 0) return withDoubts;
  const parts = erasedParts(quoting);
  // The plan has its notices on feedback. Unless it spares turns, it also has all feedback without an anchor.
  const rated = plan.sparedTurns === undefined ? parts.map((part) => ({ ...part, responseIds: [] })) : parts;
  const feedback = await feedbackOnTurns({ ...erasure, notices: new Set() }, plan.id, rated);
  const speakers = quoting.flatMap(({ erased }) => erased.flatMap(({ user }) => user ?? []));
  return {
    ...withDoubts,
    parts: [...feedback, ...parts, ...plan.parts],
    otherUsers: [...new Set([...(plan.otherUsers ?? []), ...speakers])],
    quotingTraces: { contextIds: new Set(quoting.map(({ part }) => part.contextId)), person },
  };
}

/** Takes a later plan. Only the traces that the first one has chosen are compared again. */
export function withRemainingQuotes(
  erasure: Erasure,
  plan: Plan,
  { contextIds, person }: NonNullable<Plan["quotingTraces"]>,
): Promise<Plan> {
  const refusedTraces = plan.refusedTraces?.filter(({ contextId }) => contextIds.has(contextId));
  return withRefusedQuotes(erasure, { ...plan, refusedTraces }, person);
}

/** Returns the traces with a turn that is not spared. */
async function judgeRefused(outlines: ConversationPort, plan: Plan, person: Person): Promise<JudgedPart[]> {
  const refused = new Set(plan.refusedTraces);
  if (refused.size === 0) return [];
  const turns = await person.turnsIn(outlines, [...partsWithRecords(plan), ...refused]);
  const namesOther = ({ user }: Turn): boolean => person.isOther(user);
  const named = new Map(
    Array.from(turns, ([part, all]) => [part, refused.has(part) ? all.filter(namesOther) : all]),
  );
  const ofOthers = await person.judgeTurns(outlines, named);
  // The other use may name its user only in its stored chat, so a turn without a user is at most doubtful.
  const hasNameless = refused.values().some((part) => turns.get(part)?.every(namesOther) === false);
  const ofAll = hasNameless ? await person.afresh().judgeTurns(outlines, turns) : undefined;
  return [...refused].flatMap((part) => {
    const nameless = (ofAll?.get(part) ?? [])
      .filter((turn) => !namesOther(turn))
      .map((turn): JudgedTurn => {
        return { ...turn, verdict: turn.mayQuote ? "doubtful" : "spared", hasTexts: true };
      });
    const all = [...(ofOthers.get(part) ?? []), ...nameless];
    return all.some(({ verdict }) => verdict !== "spared") ? judgedPart(part, all) : [];
  });
}
