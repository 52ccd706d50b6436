/**
 * Tells whether another turn has the words of the person who is erased: the person's questions, and the answers to them. People
 * also say the same by chance, so a text that another user has typed or been answered is no sign.
 *
 * @module
 */

import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { decodeUtf8 } from "../../../core/utf8.ts";
import type { ConversationPort } from "../../../readers/conversation.ts";
import { sha256Hex } from "../../../system/sha256.ts";
import { isDistinctive, PhraseFinder, type Wording, wordingOf } from "./phrases.ts";
import { type Texts, visitTurns } from "./turn-texts.ts";
import type { Turn, TurnsByPart } from "./turns.ts";

export type Verdict = "erased" | "doubtful" | "spared";

interface Phrase {
  readonly wording: Wording;
  readonly isQuestion: boolean;
  /** The person's first turn with it. Missing if only a stored chat has it. */
  first?: Pick<Turn, "contextId" | "startNs">;
  /** Another user has typed it, or has got it as an answer. */
  isCommon?: boolean;
  /** Another user has typed it within a longer question. */
  isEchoed?: boolean;
  /** The instructions or a tool's result of that first turn have it. */
  isSupplied?: boolean;
  /** Another user's trace had it before. */
  isOlder?: boolean;
}

/** A message with a phrase of the person. */
interface Match {
  readonly phrase: Phrase;
  readonly isWhole: boolean;
  /** The hash of the message, if it is longer than the phrase. */
  readonly messageKey: string;
  /** True for a whole message in a log record without a trace, which looks the same whether it is new or repeats the history. */
  readonly mayBeHistory?: boolean;
}

/** The matches of one turn. Only all turns together give its verdict. */
interface Finding {
  readonly matches: Match[];
  readonly isCopy: boolean;
  readonly hasUser: boolean;
  readonly hasTexts: boolean;
}

/** Two people hardly type so many equal words by chance. */
const longQuestionWords = 8;

export class PersonsWords {
  /** True if a turn that quotes a phrase, but is not certain to share a history with the person, is only doubtful. */
  readonly isStrict: boolean;
  readonly #phrases = new Map<Wording, Phrase>();
  readonly #finder = new PhraseFinder();
  /** The hashes of all messages in the person's turns. */
  readonly #history = new Set<string>();
  readonly #responseIds = new Set<string>();
  /** The hashes of the answers to other users that have a phrase. */
  readonly #othersAnswers = new Set<string>();

  constructor(isStrict: boolean) {
    this.isStrict = isStrict;
  }

  get isEmpty(): boolean {
    return this.#phrases.size === 0;
  }

  /** Takes a turn of the person, or without one the person's stored chat. */
  add({ questions, answers, supplied, all }: Texts, turn?: Turn): void {
    for (const wording of questions.union(answers)) {
      const phrase = this.#phrases.getOrInsert(wording, { wording, isQuestion: questions.has(wording) });
      this.#finder.add(wording);
      if (turn === undefined || (phrase.first !== undefined && phrase.first.startNs <= turn.startNs))
        continue;
      phrase.first = turn;
      phrase.isSupplied = supplied.values().some((text) => isDistinctive(wording) && text.includes(wording));
    }
    for (const wording of all) this.#history.add(sha256Hex(wording));
    for (const id of turn?.responseIds ?? []) this.#responseIds.add(id);
  }

  /** True if the person's turns have each of its own messages, as they have those of a turn before the person signed in. */
  repeats({ questions, answers }: Texts): boolean {
    const own = questions.union(answers);
    return own.size > 0 && own.values().every((wording) => this.#history.has(sha256Hex(wording)));
  }

  /** Takes the texts of other turns, after all of the person's. */
  async compare(
    outlines: ConversationPort,
    turns: TurnsByPart,
    texts: AsyncIterable<[Turn, Texts]>,
  ): Promise<Map<Turn, Finding>> {
    const findings = new Map<Turn, Finding>();
    for await (const [turn, own] of texts) findings.set(turn, this.#findingIn(turn, own));
    // Whole records cost the most, and the messages have decided most turns of a group chat.
    const open = new Map(
      findings.entries().filter(([, each]) => !this.isEmpty && this.verdictOf(each) !== "erased"),
    );
    for (const [part, ofPart] of turns)
      // A record may have a phrase outside its messages, as in metadata or an unknown dialect.
      await visitTurns(
        outlines,
        part,
        ofPart.filter((turn) => open.has(turn)),
        (turn, { payload }) => {
          const { matches = [] } = open.get(turn) ?? {};
          const known = new Set(matches.map(({ phrase }) => phrase));
          for (const phrase of new Set(this.#phrasesIn(wordingOf(decodeUtf8(payload)))).difference(known)) {
            this.#noteAge(phrase, turn);
            matches.push({ phrase, isWhole: false, messageKey: "" });
          }
        },
      );
    return findings;
  }

  /** Takes a finding, after all turns have been compared. */
  verdictOf({ matches, isCopy, hasUser }: Finding): Verdict {
    const telling = matches.filter(({ messageKey }) => !this.#othersAnswers.has(messageKey));
    const own = telling.map(({ phrase }) => phrase).filter(isPersonsOwn);
    const hasExchange = own.some(({ isQuestion }) => isQuestion) && own.some(({ isQuestion }) => !isQuestion);
    const verdict = hasExchange ? "erased" : gravestOf(telling.map((match) => this.#verdictOfMatch(match)));
    // A visitor without a name may have typed the same.
    if (verdict === "erased" ? hasUser : !isCopy) return verdict;
    return this.isStrict ? "doubtful" : "erased";
  }

  /** Takes another's stored chat, after all turns. Only a whole question of the person costs it all its messages. */
  verdictOfStored({ all }: Texts): Verdict {
    const phrases = [...all].flatMap((message) => this.#phrasesIn(message)).filter(isPersonsOwn);
    return gravestOf(
      phrases.map(({ wording, isQuestion }) =>
        isQuestion && isDistinctive(wording) && all.has(wording) ? "erased" : "doubtful",
      ),
    );
  }

  #findingIn(turn: Turn, texts: Texts): Finding {
    const { questions, answers, listed, all } = texts;
    const matches: Match[] = [];
    const isSingleRecord = tracePrefixOf(turn.contextId) === undefined;
    for (const message of all) {
      const isOwn = questions.has(message) || answers.has(message);
      for (const phrase of this.#phrasesIn(message)) {
        const isWhole = phrase.wording === message;
        const messageKey = isWhole ? "" : sha256Hex(message);
        this.#noteAge(phrase, turn);
        // A turn without a user may be the person's own.
        if (isOwn && turn.user === undefined && !isDistinctive(phrase.wording)) continue;
        matches.push({ phrase, isWhole, messageKey, mayBeHistory: isWhole && isSingleRecord });
        if (!isOwn || turn.user === undefined) continue;
        if (isWhole) phrase.isCommon = true;
        else if (answers.has(message)) this.#othersAnswers.add(messageKey);
        else if (!listed.has(phrase.wording)) phrase.isEchoed = true;
      }
    }
    const hasResponse = turn.responseIds.some((id) => this.#responseIds.has(id));
    const isCopy = hasResponse && questions.values().some(isDistinctive) && this.repeats(texts);
    return { matches, isCopy, hasUser: turn.user !== undefined, hasTexts: all.size > 0 };
  }

  #verdictOfMatch({ phrase, isWhole, mayBeHistory = false }: Match): Verdict {
    const { wording, isQuestion, first, isCommon, isEchoed, isSupplied, isOlder } = phrase;
    const isLong = isQuestion && wording.split(" ", longQuestionWords).length === longQuestionWords;
    const isTelling = isLong || (mayBeHistory && isDistinctive(wording));
    if (isCommon) return isTelling && !isSupplied && !isOlder ? "doubtful" : "spared";
    if (isSupplied) return isWhole ? "doubtful" : "spared";
    // The senders' clocks may be wrong.
    if (isOlder) return isWhole || isLong ? "doubtful" : "spared";
    // An answer that no turn has produced may be a fixed text of the application.
    if (!isQuestion && first === undefined) return "doubtful";
    if (isWhole && isDistinctive(wording)) return "erased";
    return this.isStrict || (isEchoed && !isWhole) ? "doubtful" : "erased";
  }

  #phrasesIn(text: Wording): Phrase[] {
    return [...this.#finder.phrasesIn(text).add(text)].flatMap((wording) => this.#phrases.get(wording) ?? []);
  }

  /** A batch has its questions before its turns, and a span without a user may have received the person's. */
  #noteAge(phrase: Phrase, { contextId, user, endNs }: Turn): void {
    const { first } = phrase;
    if (first === undefined || user === undefined || contextId === first.contextId) return;
    phrase.isOlder ||= endNs < first.startNs;
  }
}

function isPersonsOwn({ isCommon, isSupplied, isOlder }: Phrase): boolean {
  return !(isCommon || isSupplied || isOlder);
}

function gravestOf(verdicts: readonly Verdict[]): Verdict {
  return (["erased", "doubtful"] as const).find((verdict) => verdicts.includes(verdict)) ?? "spared";
}
