/**
 * Unrelated users may have one conversation id, or one trace. This takes their turns out of the plan of a traced conversation.
 *
 * @module
 */

import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import type { ConversationPort } from "../../../readers/conversation.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { feedbackOnTurns } from "../subject/feedback-parts.ts";
import { hasEntry, hasWithheldPart, type Part, type Stay, wholeContextsOf } from "../model/parts.ts";
import type { Plan } from "../model/chat.ts";
import { rangesOf } from "../model/ranges.ts";
import type { Erasure } from "../model/port.ts";
import type { UserSearch } from "../subject/user-search.ts";
import { type JudgedTurn, Person } from "./person.ts";
import type { Turn } from "./turns.ts";

export interface JudgedPart {
  readonly part: Part;
  readonly erased: readonly JudgedTurn[];
  readonly kept: readonly JudgedTurn[];
}

const namedDoubtsMax = 100;

/** The plan keeps its parts unless a turn of another user stays. With `needsWords`, the person's words are read even without one. */
export async function withoutOthersTurns(
  erasure: Erasure,
  plan: Plan,
  person: Person,
  { needsWords = false } = {},
): Promise<Plan> {
  if (hasWithheldPart(plan.parts)) return plan;
  const apart = conversationSegmentOf(plan.id);
  const judged = await erasure.port.read((port) => judgeParts(port, plan, person, needsWords), { apart });
  const othersOf = (turns: readonly Turn[]): string[] => [
    ...new Set(turns.flatMap(({ user }) => (person.isOther(user) ? [user] : []))),
  ];
  const sparedTurns = judged.reduce((sum, { kept }) => sum + othersOf(kept).length, 0);
  const speakers = othersOf(judged.flatMap(({ erased }) => erased.filter(({ hasTexts }) => hasTexts)));
  const named = (plan.otherUsers ?? []).filter((user) => sparedTurns === 0 || !person.isOther(user));
  const otherUsers = [...new Set([...named, ...speakers])];
  if (sparedTurns === 0) return { ...plan, parts: withOthersFirst(plan, judged), otherUsers };

  const parts = erasedParts(judged);
  const feedback = await feedbackOnTurns(erasure, plan.id, parts);
  const doubtfulTurns = doubtsOf(erasure, plan, judged, person);
  return {
    ...plan,
    parts: [...feedback, ...parts],
    otherUsers,
    keepsTraces: true,
    sparedTurns,
    doubtfulTurns,
  };
}

/** Returns none if the conversation names no other user, unless `needsWords`. */
async function judgeParts(
  outlines: ConversationPort,
  plan: Plan,
  person: Person,
  needsWords: boolean,
): Promise<JudgedPart[]> {
  const parts = partsWithRecords(plan);
  // The plan has read the users of its traces already.
  const hasOthers = parts.some(({ users }) => users?.some((user) => person.isOther(user)));
  const unread = parts.filter(({ users }) => users === undefined);
  if (!needsWords && !hasOthers && !person.hasOthersIn(await person.turnsIn(outlines, unread))) return [];
  const turns = await person.turnsIn(outlines, parts);
  if (!needsWords && !person.hasOthersIn(turns) && turns.values().some(hasOnlyHash)) return [];
  return Array.from(await person.judgeTurns(outlines, turns), (judged) => judgedPart(...judged));
}

/** True if another user was only that of a request, and has been taken for a hash of the person. */
function hasOnlyHash(turns: readonly Turn[]): boolean {
  return turns.some(({ user, hasRequestUser }) => hasRequestUser === true && user === undefined);
}

/** Tells if a batch's trace that loses only the spans in `parts` keeps words of the user, as in a root that lists the questions. */
export async function leavesUsersWords(
  { port, user, planned }: UserSearch,
  contextId: string,
  parts: readonly Part[],
): Promise<boolean> {
  const [person, erased] = [new Person([user], []), [...parts, ...(planned.get(contextId) ?? [])]];
  const judged = await port.read(async (outlines) =>
    person.judgeTurns(outlines, await person.turnsIn(outlines, [{ contextId, role: "trace" }])),
  );
  const isLeft = (sequence: bigint): boolean => !erased.some((part) => hasEntry(part, sequence));
  return [...judged.values()]
    .flat()
    .some(({ verdict, sequences }) => verdict === "erased" && sequences.some(isLeft));
}

/** The log records of a context that is planned whole are also planned as copies. */
export function partsWithRecords({ parts }: Plan): Part[] {
  const whole = wholeContextsOf(parts);
  return parts.filter(
    ({ contextId, role, ranges, isErased }) =>
      role !== "feedback" && isErased !== true && (ranges === undefined || !whole.has(contextId)),
  );
}

/** Spans without a text, above nothing but erased turns, are the frame of these. */
export function judgedPart(part: Part, turns: readonly JudgedTurn[]): JudgedPart {
  const kept = turns.filter(({ verdict }) => verdict !== "erased");
  const isFrame = kept.every(({ isCommon, hasTexts }) => isCommon && !hasTexts);
  if (isFrame) return { part, erased: turns, kept: [] };
  return { part, erased: turns.filter(({ verdict }) => verdict === "erased"), kept };
}

/** As `erasedParts`, for a conversation that goes whole. Only the traces that lead to nothing else change their places. */
function withOthersFirst({ parts }: Plan, judged: readonly JudgedPart[]): readonly Part[] {
  const others = new Set(
    judged
      .filter(({ part }) => part.role === "trace" && part.leadsToRest !== true)
      .filter(({ erased }) => erased.length > 0 && !erased.some(({ isPersons }) => isPersons))
      .map(({ part }) => part),
  );
  if (others.size === 0) return parts;
  const firstTrace = parts.findIndex(({ role }) => role === "trace");
  const rest = parts.slice(firstTrace).filter((part) => !others.has(part));
  return [
    ...parts.slice(0, firstTrace),
    ...others,
    ...rest.map((part, at) => (at === 0 ? { ...part, leadsToRest: true } : part)),
  ];
}

/** A repetition needs the person's turns to judge the others, so they come last. */
export function erasedParts(judged: readonly JudgedPart[]): Part[] {
  const byOwner = (a: JudgedTurn, b: JudgedTurn): number => Number(a.isPersons) - Number(b.isPersons);
  const [others, own, mixed]: [Part[], Part[], Part[]] = [[], [], []];
  for (const { part, erased, kept } of judged) {
    if (erased.length === 0) continue;
    const isTrace = tracePrefixOf(part.contextId) !== undefined;
    const isPersons = erased.some((turn) => turn.isPersons);
    if (isTrace && kept.length === 0) {
      (isPersons ? own : others).push({ ...part, role: "trace", leadsToRest: false });
      continue;
    }
    const common = kept.filter((turn) => turn.user === undefined && (turn.hasTexts || !turn.isCommon));
    (isPersons ? mixed : others).push({
      contextId: part.contextId,
      ...(isTrace ? { ...part, otherUsers: [], commonSpans: common.length + (part.commonSpans ?? 0) } : {}),
      role: isTrace ? "trace" : "logs",
      responseIds: erased.flatMap(({ responseIds }) => responseIds),
      ranges: rangesOf(new Set(erased.toSorted(byOwner).flatMap(({ sequences }) => sequences))),
    });
  }
  // Those that name the user lead to the conversation.
  const persons = [...mixed, ...own].toSorted(
    (a, b) => Number(a.userAt !== undefined) - Number(b.userAt !== undefined),
  );
  const isBoundary = (at: number): boolean => at === 0 || at === persons.length - 1;
  return [...others, ...persons.map((part, at) => ({ ...part, leadsToRest: isBoundary(at) }))];
}

function doubtsOf(erasure: Erasure, plan: Plan, judged: readonly JudgedPart[], person: Person): Stay[] {
  const { id } = plan;
  const stays = judged.flatMap(({ part: { contextId }, erased, kept }): Stay[] => {
    const doubtful = kept.filter(({ verdict }) => verdict === "doubtful");
    const isTrace = tracePrefixOf(contextId) !== undefined;
    const hasUser = doubtful.some(({ user }) => user !== undefined);
    // The part counts the spans without a user in a trace that loses turns.
    if (doubtful.length === 0 || (isTrace && erased.length > 0 && !hasUser)) return [];
    const why = hasUser
      ? `has another user's turn with words that the user has written too, perhaps by chance`
      : `has records that name no user, and other users have the id ${id} too`;
    const sequences = new Set(doubtful.flatMap((turn) => turn.sequences));
    return [{ contextId, why, ...(!isTrace && { usersEntries: { keys: new Set<string>(), sequences } }) }];
  });
  const hasUnchecked = !person.hasWords && judged.some(({ kept }) => kept.some(({ hasTexts }) => hasTexts));
  if (hasUnchecked && judged.some(({ erased }) => erased.length > 0))
    erasure.notices.add(
      `the other users' turns in ${id} stay unchecked, because the user's own have no recorded messages`,
    );
  return namedDoubts(erasure, plan, stays);
}

/** Returns the first of the doubtful traces, and counts the rest in a notice. */
export function namedDoubts({ notices }: Erasure, { id }: Plan, stays: readonly Stay[]): Stay[] {
  if (stays.length > namedDoubtsMax)
    notices.add(`only ${namedDoubtsMax} of ${stays.length} doubtful traces of ${id} are named; more stay`);
  return stays.slice(0, namedDoubtsMax);
}
