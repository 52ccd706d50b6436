/**
 * Folds hits that only repeat a message. Frameworks store one message in many entries. Plain entries never repeat each other.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import type { QueryText } from "../text/query-text.ts";
import { excerptOf, excerptOfPassages } from "./excerpt.ts";
import { type Findings, findingsOf } from "./findings.ts";
import { gistPassages } from "./gist.ts";
import type { Passage, PassageMessage } from "./passage-writer.ts";
import { type MessageScope, ShownMessages } from "./shown-messages.ts";
import { ShownStreams } from "./shown-streams.ts";

/** One text of a traced message, at the record that brought it. */
export interface Original {
  readonly contextId: string;
  readonly sequence: number;
  readonly text: string;
  /** The query's words that it has. */
  readonly words: readonly string[];
  readonly isInstruction: boolean;
}

interface Attribution {
  readonly original: Original;
  /** True if the passage's own record has brought it. */
  readonly isOwn: boolean;
  /** Tells equal texts of different turns apart. Empty in the other traces, where a copy may be of either. */
  readonly messageId: string;
}

/** `words` are the query's words in the passage. */
export type OriginalOf = (passage: Passage, words: readonly string[]) => Attribution | undefined;

interface Match {
  readonly passage: Passage;
  readonly words: readonly string[];
  /** The form in which the passage is compared with those of other hits. */
  readonly compared: Passage;
  /** Set if another record is known to have brought the text. */
  readonly original?: Original;
}

export interface RepeatOptions {
  /** Gets a copy whose original may still come. */
  readonly postpone?: ((original?: Original) => undefined) | undefined;
  /** For a record of a trace whose conversation was read. */
  readonly originals?: OriginalOf | undefined;
  /** True in the traces of a chat that is also stored, whose entries are the better hits. */
  readonly hasStoredHalf?: boolean;
  /** True if the messages that other records have brought do not match. */
  readonly withoutHistory?: boolean;
}

export class Repeats {
  readonly #query: QueryText;
  readonly #messages = new ShownMessages();
  readonly #streams = new ShownStreams();

  constructor(query: QueryText) {
    this.#query = query;
  }

  /** Tells if each matching passage is from an earlier turn, as far as the entry alone shows. */
  matchesOnlyHistory(entry: Entry): boolean {
    return this.#matchesOf(findingsOf(entry, this.#query)).every(({ passage }) => passage.message.id === "");
  }

  /** Tells if each matching passage holds instructions, which some tracers print without their role. */
  matchesOnlyInstructions(entry: Entry, originalOf: OriginalOf): boolean {
    const matches = this.#matchesOf(findingsOf(entry, this.#query));
    const isInstruction = ({ passage, words }: Match): boolean =>
      originalOf(passage, words)?.original.isInstruction === true;
    return matches.length > 0 && matches.every(isInstruction);
  }

  /** Returns the excerpt of a hit, or undefined if it only repeats earlier hits in its scope. */
  take(
    scope: MessageScope,
    entry: Entry,
    lengthMax: number,
    { postpone, originals, hasStoredHalf = false, withoutHistory = false }: RepeatOptions = {},
  ): string | undefined {
    const findings = findingsOf(entry, this.#query);
    const { passages, source } = findings.text;
    if (source === undefined) return this.#takePlain(scope, findings, lengthMax);
    const all = withOriginals(this.#matchesOf(findings), originals);
    if (all.length === 0) return this.#takeGist(scope, findings, lengthMax);
    const isHistory = ({ compared, original }: Match): boolean =>
      original !== undefined ||
      (source.copies === "unnamed" && compared.message.mayRepeat && compared.message.id === "");
    const matches = withoutHistory ? all.filter((match) => !isHistory(match)) : all;
    if (matches.length === 0) return undefined;
    const inMessages = matches.filter(({ compared }) => compared.message.mayRepeat);
    if (inMessages.length === 0) return excerptOf(entry, this.#query, lengthMax);

    const unseen = inMessages.filter(
      ({ compared }) => source.stream !== undefined || !this.#messages.has(scope, compared),
    );
    const own = matches.filter(({ compared }) => !compared.message.mayRepeat && compared.kind !== "header");
    if (source.isStreamed) {
      if (postpone !== undefined && source.copies === "all") return postpone();
      const texts = unseen.map(({ passage }) => passage.text);
      const isNew = this.#streams.take(scope.id, entry.sequence, source.stream, texts, source);
      // Later versions of the message have these texts too.
      if (!isNew && source.stream === undefined)
        for (const { compared } of unseen) this.#messages.add(scope, compared);
      if (!isNew) return undefined;
    } else if (unseen.length === 0 && own.length === 0) return undefined;

    const message = bestMessage(unseen);
    const best = unseen.filter(({ passage }) => passage.message === message);
    // The entry that brought the message is the better hit, since `why` explains an entry's own message.
    const isCopy = (match: Match): boolean => hasStoredHalf || source.copies === "all" || isHistory(match);
    if (postpone !== undefined && own.length === 0 && best.every(isCopy)) return postpone(best[0]?.original);
    const shown = passages.filter((passage) => passage.message === message);
    const forms = new Map(matches.map(({ passage, compared }) => [passage, compared]));
    if (source.stream === undefined)
      for (const passage of shown) this.#messages.add(scope, forms.get(passage) ?? passage);
    if (own.length > 0 || source.isToolCall === true) return excerptOf(entry, this.#query, lengthMax);
    return excerptOfPassages(shown, findings, lengthMax);
  }

  /** Only the traces of its chat can repeat a plain entry. */
  #takePlain(scope: MessageScope, findings: Findings, lengthMax: number): string | undefined {
    const message = { id: String(findings.entry.sequence), mayRepeat: true };
    const matches = scope.half === undefined ? [] : this.#matchesOf(findings);
    const passages = matches.map(({ passage }) => ({ ...passage, message }));
    if (passages.length > 0 && passages.every((passage) => this.#messages.has(scope, passage)))
      return undefined;
    for (const passage of passages) this.#messages.add(scope, passage);
    return excerptOf(findings.entry, this.#query, lengthMax);
  }

  /** An entry that was found by meaning stands for the messages of its gist. */
  #takeGist(scope: MessageScope, findings: Findings, lengthMax: number): string | undefined {
    const gist = gistPassages(findings.text);
    const texts = gist.filter(({ text }) => text !== "");
    const isShown = (passage: Passage): boolean =>
      passage.message.mayRepeat && this.#messages.has(scope, passage);
    if (texts.length > 0 && texts.every(isShown)) return undefined;
    for (const passage of texts) this.#messages.add(scope, passage);
    return excerptOfPassages(gist, undefined, lengthMax);
  }

  #matchesOf(findings: Findings): Match[] {
    return findings
      .matchingPassages()
      .map((passage) => ({ passage, words: findings.of(passage)?.words ?? [], compared: passage }));
  }
}

/** Lets each passage stand for the message that it holds. A wrapped text is left out if the record also has it as it was said. */
function withOriginals(matches: readonly Match[], originalOf: OriginalOf | undefined): readonly Match[] {
  if (originalOf === undefined) return matches;
  const texts = new Set(matches.map(({ passage }) => passage.text));
  return matches.flatMap((match): Match[] => {
    const attribution = originalOf(match.passage, match.words);
    if (attribution === undefined) return [match];
    const { original, isOwn, messageId } = attribution;
    if (original.text !== match.passage.text && texts.has(original.text)) return [];
    const message = { id: messageId, mayRepeat: true };
    const compared = { ...match.passage, text: original.text, message };
    return [isOwn ? { ...match, compared } : { ...match, compared, original }];
  });
}

/** Returns the message with the most different query words; of equal ones the last, which the entry has added. */
function bestMessage(matches: readonly Match[]): PassageMessage | undefined {
  let [best, bestCount]: [PassageMessage | undefined, number] = [undefined, 0];
  for (const [message, own] of Map.groupBy(matches, ({ passage }) => passage.message)) {
    const { size } = new Set(own.flatMap(({ words }) => words));
    if (size >= bestCount) [best, bestCount] = [message, size];
  }
  return best;
}
