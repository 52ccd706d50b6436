/**
 * Folds hits that only repeat a message. Frameworks store one message in many entries; a plain entry is never folded.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import { phraseStart } from "../text/phrase.ts";
import type { QueryText } from "../text/query-text.ts";
import { wordsOf } from "../text/words.ts";
import { excerptOf, excerptOfPassages } from "./excerpt.ts";
import type { FrameworkEntry } from "./formats/format.ts";
import { gistPassages } from "./gist.ts";
import type { Passage, PassageMessage } from "./passage-writer.ts";
import { entryTextOf, labelledText } from "./passages.ts";
import { ShownMessages } from "./shown-messages.ts";
import { ShownStreams } from "./shown-streams.ts";
import { partsKeyOf } from "./split-values.ts";

interface Match {
  readonly passage: Passage;
  readonly words: readonly string[];
}

export class Repeats {
  readonly #query: QueryText;
  readonly #words: ReadonlySet<string>;
  readonly #splitValues = new Set<string>();
  readonly #messages = new ShownMessages();
  readonly #streams = new ShownStreams();

  constructor(query: QueryText) {
    this.#query = query;
    this.#words = new Set(query.words);
  }

  /** Returns the excerpt of a hit, or undefined if it only repeats messages of hits that were taken before. */
  take(contextId: string, entry: Entry, lengthMax: number): string | undefined {
    const partsKey = partsKeyOf(entry);
    if (partsKey !== undefined) {
      const value = `${contextId}\0${partsKey}`;
      if (this.#splitValues.has(value)) return undefined;
      this.#splitValues.add(value);
    }
    const { passages, source } = entryTextOf(entry);
    const matches = source === undefined ? [] : passages.flatMap((passage) => this.#matchOf(passage) ?? []);
    if (source !== undefined && matches.length === 0)
      return this.#takeGist(contextId, entry, source, lengthMax);
    const inMessages = matches.filter(({ passage }) => passage.message.mayRepeat);
    if (source === undefined || inMessages.length === 0) return excerptOf(entry, this.#query, lengthMax);

    const scope = scopeOf(contextId, source);
    const unseen = inMessages.filter(
      ({ passage }) =>
        source.stream !== undefined || !this.#messages.has(scope, passage, source.conversation),
    );
    const own = matches.filter(({ passage }) => !passage.message.mayRepeat && passage.kind !== "header");
    if (source.framework === "ai-sdk") {
      const texts = unseen.map(({ passage }) => passage.text);
      if (!this.#streams.take(contextId, entry.sequence, source.stream, texts)) return undefined;
    } else if (unseen.length === 0 && own.length === 0) return undefined;

    const message = bestMessage(unseen);
    const shown = passages.filter((passage) => passage.message === message);
    if (source.stream === undefined)
      for (const passage of shown) this.#messages.add(scope, passage, source.conversation);
    if (own.length > 0 || source.isToolCall === true) return excerptOf(entry, this.#query, lengthMax);
    return excerptOfPassages(shown, this.#query, lengthMax);
  }

  /** An entry that was found by meaning stands for the messages of its gist. */
  #takeGist(contextId: string, entry: Entry, source: FrameworkEntry, lengthMax: number): string | undefined {
    const scope = scopeOf(contextId, source);
    const gist = gistPassages(entryTextOf(entry));
    const texts = gist.filter(({ text }) => text !== "");
    const isShown = (passage: Passage): boolean =>
      passage.message.mayRepeat && this.#messages.has(scope, passage, source.conversation);
    if (texts.length > 0 && texts.every(isShown)) return undefined;
    for (const passage of texts) this.#messages.add(scope, passage, source.conversation);
    return excerptOfPassages(gist, undefined, lengthMax);
  }

  #matchOf(passage: Passage): Match | undefined {
    const text = labelledText(passage);
    const { phrases } = this.#query;
    if (phrases.length > 0 && !phrases.some((phrase) => phraseStart(text, phrase) >= 0)) return undefined;
    const words = wordsOf(text).filter((word) => this.#words.has(word));
    return words.length > 0 || phrases.length > 0 ? { passage, words } : undefined;
  }
}

/** Each trace is a context of its own, so copies are looked for in all traces with the same prefix. */
function scopeOf(contextId: string, { framework }: FrameworkEntry): string {
  return framework === "telemetry" ? contextId.replace(/(?<=traces\/)[\da-f]{32}$/, "") : contextId;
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
