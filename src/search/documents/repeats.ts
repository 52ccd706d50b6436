/**
 * Folds hits that only repeat a message. Frameworks store one message in many entries; a plain entry is never folded.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import type { QueryText } from "../text/query-text.ts";
import { excerptOf, excerptOfPassages } from "./excerpt.ts";
import { type Findings, findingsOf } from "./findings.ts";
import { gistPassages } from "./gist.ts";
import type { Passage, PassageMessage } from "./passage-writer.ts";
import { ShownMessages } from "./shown-messages.ts";
import { ShownStreams } from "./shown-streams.ts";

interface Match {
  readonly passage: Passage;
  readonly words: readonly string[];
}

export class Repeats {
  readonly #query: QueryText;
  readonly #messages = new ShownMessages();
  readonly #streams = new ShownStreams();

  constructor(query: QueryText) {
    this.#query = query;
  }

  /** Returns the excerpt of a hit, or undefined if it only repeats earlier hits in its `scope`: its context or traced conversation. */
  take(scope: string, entry: Entry, lengthMax: number, postpone?: () => undefined): string | undefined {
    const findings = findingsOf(entry, this.#query);
    const { passages, source } = findings.text;
    const matches =
      source === undefined ? [] : passages.flatMap((passage) => this.#matchOf(findings, passage) ?? []);
    if (source !== undefined && matches.length === 0) return this.#takeGist(scope, findings, lengthMax);
    const inMessages = matches.filter(({ passage }) => passage.message.mayRepeat);
    if (source === undefined || inMessages.length === 0) return excerptOf(entry, this.#query, lengthMax);

    const unseen = inMessages.filter(
      ({ passage }) => source.stream !== undefined || !this.#messages.has(scope, passage),
    );
    const own = matches.filter(({ passage }) => !passage.message.mayRepeat && passage.kind !== "header");
    if (source.isStreamed) {
      const texts = unseen.map(({ passage }) => passage.text);
      if (!this.#streams.take(scope, entry.sequence, source.stream, texts)) return undefined;
    } else if (unseen.length === 0 && own.length === 0) return undefined;

    const message = bestMessage(unseen);
    // The entry that brought the message is the better hit, since `why` explains an entry's own message.
    const isCopy = source.copies === "all" || (source.copies === "unnamed" && message?.id === "");
    if (postpone !== undefined && own.length === 0 && isCopy) return postpone();
    const shown = passages.filter((passage) => passage.message === message);
    if (source.stream === undefined) for (const passage of shown) this.#messages.add(scope, passage);
    if (own.length > 0 || source.isToolCall === true) return excerptOf(entry, this.#query, lengthMax);
    return excerptOfPassages(shown, findings, lengthMax);
  }

  /** An entry that was found by meaning stands for the messages of its gist. */
  #takeGist(scope: string, findings: Findings, lengthMax: number): string | undefined {
    const gist = gistPassages(findings.text);
    const texts = gist.filter(({ text }) => text !== "");
    const isShown = (passage: Passage): boolean =>
      passage.message.mayRepeat && this.#messages.has(scope, passage);
    if (texts.length > 0 && texts.every(isShown)) return undefined;
    for (const passage of texts) this.#messages.add(scope, passage);
    return excerptOfPassages(gist, undefined, lengthMax);
  }

  #matchOf(findings: Findings, passage: Passage): Match | undefined {
    const match = findings.of(passage);
    if (match === undefined || (this.#query.phrases.length > 0 && match.phraseStart < 0)) return undefined;
    return { passage, words: match.words };
  }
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
