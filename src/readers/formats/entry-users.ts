/**
 * The users that the entries of a stored conversation name, and the user of each of its turns.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";
import { type Message, noUser, type StoredMessage } from "../message.ts";

/** An entry that names a user. */
export interface UserEntry {
  readonly sequence: bigint;
  readonly user: string;
}

export class EntryUsers {
  /** In the order of their sequences. */
  readonly entries: UserEntry[] = [];
  /** All entries of a user share one string. */
  readonly #users = new Map<string, string>();

  get size(): number {
    return this.#users.size;
  }

  add(named: string | undefined, { sequence }: Pick<UserEntry, "sequence">): void {
    if (named === undefined) return;
    const user = this.#users.get(named) ?? named;
    this.#users.set(user, user);
    this.entries.push({ sequence, user });
  }

  [Symbol.iterator](): Iterator<string> {
    return this.#users.keys();
  }
}

/** The sequences of a turn's first and last message. */
interface TurnEntries {
  readonly first: bigint;
  last: bigint;
}

interface NamingContext {
  readonly member: { readonly contextId: string };
  readonly messages: readonly StoredMessage[];
  readonly userEntries?: readonly UserEntry[] | undefined;
}

/** Takes the merged messages of the contexts. Sets their `user` if the entries name several users. A reader may know it already. */
export function withTurnUsers<Said extends StoredMessage & { readonly contextId: string }>(
  messages: Said[],
  contexts: readonly NamingContext[],
  namesUserAtEachStep: boolean,
): Said[] {
  const known = messages.filter(({ user }) => user !== undefined);
  const all = [...contexts.flatMap(({ userEntries = [] }) => userEntries), ...known];
  if (all.every(({ user }) => user === all[0]?.user))
    return known.length === 0 ? messages : messages.map((message) => ({ ...message, user: undefined }));
  // A stream has only the answers, and names the user once for all steps of one.
  const hasQuestions = messages.some(isQuestion);
  const beginsTurn = hasQuestions ? isQuestion : (): boolean => true;
  const byContext = new Map(
    contexts.map(({ member, messages: own, userEntries = [] }) => [
      member.contextId,
      { userEntries, turnUsers: usersOfTurns(turnsOf(own, beginsTurn), userEntries, namesUserAtEachStep) },
    ]),
  );
  const askerOf = ({ contextId, sequence, user }: Said): string =>
    user ?? byContext.get(contextId)?.turnUsers.get(sequence) ?? noUser;
  const askers = new Set(messages.filter(beginsTurn).map(askerOf));
  let [turnUser = noUser] = askers;
  return messages.map((message) => {
    if (hasQuestions ? isQuestion(message) : askerOf(message) !== noUser) turnUser = askerOf(message);
    // An answer may name the person whom it answers, or the agent.
    const { sequence, contextId } = message;
    const [named] = usersBetween(byContext.get(contextId)?.userEntries ?? [], sequence, sequence);
    return {
      ...message,
      user: message.user ?? (named !== undefined && askers.has(named) ? named : turnUser),
    };
  });
}

function turnsOf(
  messages: readonly StoredMessage[],
  beginsTurn: (message: Message) => boolean,
): TurnEntries[] {
  const turns: TurnEntries[] = [];
  for (const message of messages.toSorted((a, b) => Number(a.sequence - b.sequence))) {
    const turn = turns.at(-1);
    if (beginsTurn(message) && turn?.first !== message.sequence)
      turns.push({ first: message.sequence, last: message.sequence });
    else if (turn !== undefined && message.role !== "system") turn.last = message.sequence;
  }
  return turns;
}

/** Returns the user of each turn, by its first sequence. Frameworks name it with the question, or at the turn's start or end. */
function usersOfTurns(
  turns: readonly TurnEntries[],
  entries: readonly UserEntry[],
  namesUserAtEachStep: boolean,
): Map<bigint, string | undefined> {
  const lastNamed = entries.at(-1)?.sequence ?? 0n;
  const isNamedAtEnd =
    (entries[0]?.sequence ?? 0n) > (turns[0]?.first ?? 0n) && lastNamed > (turns.at(-1)?.last ?? 0n);
  return new Map(
    turns.map(({ first, last }, at) => {
      const before = usersBetween(entries, (turns[at - 1]?.last ?? 0n) + 1n, first - 1n);
      const after = usersBetween(entries, last + 1n, (turns[at + 1]?.first ?? lastNamed + 1n) - 1n);
      // The first step may still have the user of the turn before. A single step after the messages may be the next turn's.
      const ofLastStep = namesUserAtEachStep && after.length > 1 ? after[0] : undefined;
      const within = usersBetween(entries, first, first)[0] ?? usersBetween(entries, first, last).at(-1);
      return [first, ofLastStep ?? within ?? (isNamedAtEnd ? after[0] : before.at(-1))];
    }),
  );
}

/** Both ends are included. */
function usersBetween(entries: readonly UserEntry[], first: bigint, last: bigint): string[] {
  const indexOf = (sequence: bigint): number =>
    firstIndexWhere(entries.length, (at) => (entries[at]?.sequence ?? 0n) >= sequence);
  return entries.slice(indexOf(first), indexOf(last + 1n)).map(({ user }) => user);
}

function isQuestion({ role }: Message): boolean {
  return role === "user";
}
