/**
 * The person whom an erasure takes from a conversation id that others use too.
 *
 * @module
 */

import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import type { ConversationPort } from "../../../readers/conversation.ts";
import type { Part } from "../model/parts.ts";
import { PersonsWords, type Verdict } from "./persons-words.ts";
import { type StoredChat, textsOfStoredChat, textsOfTurns } from "./turn-texts.ts";
import { type Turn, type TurnsByPart, turnsOf } from "./turns.ts";

export interface JudgedTurn extends Turn {
  readonly verdict: Verdict;
  /** True for a turn of the person. The others' verdicts depend on it, so it is erased after them. */
  readonly isPersons: boolean;
  readonly hasTexts: boolean;
  /** False if it is spared, or doubtful only because it names no user. */
  readonly mayQuote: boolean;
}

/** Keeps the person's words from one plan of a chat to the next, when their entries are erased. */
export class Person {
  /** The request's user, and the users of a stored chat that is erased whole. */
  readonly users: ReadonlySet<string>;
  /** True once the words have been read. */
  isCompared = false;
  readonly #storedChats: readonly StoredChat[];
  readonly #words: PersonsWords;
  /** By trace and sequence: the turns of traces that have several, as last read. */
  readonly #batchTurns = new Map<string, Map<bigint, Turn>>();

  /** With `isStrict`, only a shared history ties another turn to the person. */
  constructor(users: Iterable<string>, storedChats: readonly StoredChat[], { isStrict = false } = {}) {
    this.users = new Set(users);
    this.#storedChats = storedChats;
    this.#words = new PersonsWords(isStrict);
  }

  /** Returns the same person before any comparison, for turns that must not change the verdicts on others. */
  afresh(): Person {
    return new Person(this.users, this.#storedChats, this.#words);
  }

  get hasWords(): boolean {
    return !this.#words.isEmpty;
  }

  isOther(user: string | undefined): user is string {
    return user !== undefined && !this.users.has(user);
  }

  hasOthersIn(turns: TurnsByPart): boolean {
    return turns.values().some((ofPart) => ofPart.some(({ user }) => this.isOther(user)));
  }

  /** Divides the records of the parts among their users. */
  async turnsIn(outlines: ConversationPort, parts: Iterable<Part>): Promise<TurnsByPart> {
    const read = new Map<Part, Turn[]>();
    for (const part of parts)
      read.set(part, this.#dividedAsBefore(part, await turnsOf(outlines, part, this.users)));
    // The user of a request may be a hash of the person. It is another person only where requests alone name users.
    const named = new Set(
      [...read.values()].flat().flatMap((turn) => (turn.hasRequestUser ? [] : (turn.user ?? []))),
    );
    const cleared = (turn: Turn): Turn =>
      named.size > 0 && this.isOther(turn.user) && !named.has(turn.user)
        ? { ...turn, user: undefined }
        : turn;
    return new Map(Array.from(read, ([part, ofPart]) => [part, ofPart.map(cleared)]));
  }

  async judgeTurns(outlines: ConversationPort, turns: TurnsByPart): Promise<Map<Part, JudgedTurn[]>> {
    const words = this.#words;
    for (const chat of this.isCompared ? [] : this.#storedChats)
      words.add(await textsOfStoredChat(outlines, chat, { withWelcome: false }));
    // The person's turns include those without a user that the others repeat.
    const hasTexts = new Map<Turn, boolean>();
    const isPersons = ({ user }: Turn): boolean => user !== undefined && this.users.has(user);
    for (const isWanted of [isPersons, ({ user }: Turn) => user === undefined])
      for await (const [turn, texts] of textsOfTurns(outlines, turns, isWanted))
        if (isPersons(turn) || (!turn.isCommon && words.repeats(texts))) {
          words.add(texts, turn);
          hasTexts.set(turn, texts.all.size > 0);
        }
    this.isCompared = true;
    const findings = await words.compare(
      outlines,
      turns,
      textsOfTurns(outlines, turns, (turn) => !hasTexts.has(turn)),
    );
    const judged = (turn: Turn): JudgedTurn => {
      const finding = findings.get(turn);
      const found = finding === undefined ? "erased" : words.verdictOf(finding);
      return {
        ...turn,
        verdict: found === "spared" && turn.user === undefined ? "doubtful" : found,
        isPersons: finding === undefined,
        hasTexts: finding?.hasTexts ?? hasTexts.get(turn) === true,
        mayQuote: found !== "spared",
      };
    };
    return new Map(Array.from(turns, ([part, ofPart]) => [part, ofPart.map(judged)]));
  }

  /** Takes a stored chat that does not name the person, after the turns of the traced conversations. */
  async judgeStored(outlines: ConversationPort, plan: StoredChat, namesUsers: boolean): Promise<Verdict> {
    const texts = await textsOfStoredChat(outlines, plan, { withWelcome: true });
    const verdict = this.#words.verdictOfStored(texts);
    if (namesUsers || verdict === "erased") return verdict;
    return this.#words.repeats(texts) ? "erased" : "doubtful";
  }

  /** A batch that has lost a user's turn looks as if its spans without a user were a remaining user's. They stay apart. */
  #dividedAsBefore({ contextId }: Part, read: Turn[]): Turn[] {
    if (tracePrefixOf(contextId) === undefined) return read;
    const earlier = this.#batchTurns.getOrInsert(contextId, new Map());
    const turns = read.flatMap((turn) => {
      const groups = Map.groupBy(turn.sequences, (sequence) => earlier.get(sequence));
      if (!this.isOther(turn.user) || groups.size - Number(groups.has(undefined)) < 2) return [turn];
      // New records form a turn of their own.
      return Array.from(groups, ([source = turn, sequences]) => ({ ...source, sequences }));
    });
    if (turns.length > 1)
      for (const turn of turns) for (const sequence of turn.sequences) earlier.set(sequence, turn);
    return turns;
  }
}
