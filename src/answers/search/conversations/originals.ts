/**
 * The messages of a traced conversation that match a query, each with the record that brought it. A record alone does not tell its
 * own messages from its history: tracers repeat that as lists, as states, in prompts, and in objects that Python has printed.
 *
 * @module
 */

import { spanKindOf } from "../../../readers/formats/otel/span-kind.ts";
import { telemetryRecordOf } from "../../../readers/formats/otel/telemetry-record.ts";
import type { Entry } from "../../../core/entry.ts";
import type { Original, OriginalOf } from "../../../indexes/search/documents/repeats.ts";
import type { QueryText } from "../../../indexes/search/text/query-text.ts";
import { queryTermsOf, TextMatch } from "../../../indexes/search/text/text-match.ts";
import { newWordCursor, visitWordsUntil } from "../../../indexes/search/text/words.ts";
import type { MessageTexts } from "./message-texts.ts";

type Pause = () => Promise<void> | undefined;

/** Characters that are split into words between two pauses. */
const stepLength = 2048;
/** Characters that are searched for wrapped texts in one record. Past them, a message may be shown twice. */
const comparedLengthMax = 4 * 2 ** 20;
/** A search costs at least as much as so many characters. */
const comparisonCost = 256;
/** A wrapped text is recognised by its beginning. */
const soughtLengthMax = 200;
/** The latest matching texts that are looked for in a prompt. */
const quotesMax = 16;
/** Such spans also keep messages in attributes that only their framework knows. */
const kindsWithHistory: ReadonlySet<string> = new Set(["llm", "agent", "chain"]);

export class Originals {
  /** The characters that it keeps. */
  readonly length: number;
  readonly #byText: ReadonlyMap<string, readonly Original[]>;
  readonly #byBeginning: ReadonlyMap<string, readonly Original[]>;

  private constructor(originals: readonly Original[]) {
    this.length = originals.reduce((sum, { text }) => sum + text.length + soughtLengthMax, 0);
    this.#byText = Map.groupBy(originals, ({ text }) => text);
    this.#byBeginning = Map.groupBy(originals, ({ text }) => bare(text.trim().slice(0, soughtLengthMax)));
  }

  static async among(messages: readonly MessageTexts[], query: QueryText, pause: Pause): Promise<Originals> {
    const originals: Original[] = [];
    for (const { contextId, sequence, isPrompt, isInstruction, passages } of messages) {
      for (const text of passages) {
        const added = isPrompt ? withoutQuotes(text, originals) : text;
        const words = await matchedWords(added, query, pause);
        if (words !== undefined) originals.push({ contextId, sequence, text, words, isInstruction });
      }
    }
    return new Originals(originals);
  }

  /** Returns a look-up for the matching passages of one record. */
  of(contextId: string, entry: Entry): OriginalOf {
    const record = telemetryRecordOf(entry);
    const hasHistory = record !== undefined && kindsWithHistory.has(spanKindOf(record));
    const isOfTrace = (original: Original): boolean => original.contextId === contextId;
    // A logged message has the place of its span.
    const isOwn = (original: Original): boolean =>
      isOfTrace(original) && (entry.key === "log" || original.sequence === entry.sequence);
    let room = comparedLengthMax;
    return ({ label, text, message }, words) => {
      if (!message.mayRepeat && (!hasHistory || label === "error")) return undefined;
      let held = this.#byText.get(text);
      if (held === undefined) {
        room -= (text.length + comparisonCost) * this.#byBeginning.size;
        held = room < 0 ? [] : this.#wrappedIn(text, words);
      }
      const said = held.filter(({ isInstruction }) => !isInstruction);
      if (said.length > 0) held = said;
      const original = held.find(isOwn) ?? held.find(isOfTrace) ?? held[0];
      return (
        original && { original, isOwn: isOwn(original), messageId: isOfTrace(original) ? contextId : "" }
      );
    };
  }

  /** Returns the originals within a longer text, those with the most words first; none if they lack one of its words. */
  #wrappedIn(text: string, words: readonly string[]): Original[] {
    if (this.#byBeginning.size === 0) return [];
    const whole = bare(text);
    const wrapped = [...this.#byBeginning].flatMap(([beginning, all]) =>
      whole.includes(beginning) ? all : [],
    );
    const explained = new Set(wrapped.flatMap((original) => original.words));
    if (!words.every((word) => explained.has(word))) return [];
    return wrapped.sort((a, b) => b.words.length - a.words.length);
  }
}

/** An application's prompt brings only what it adds to the chat. */
function withoutQuotes(prompt: string, earlier: readonly Original[]): string {
  const quotes = earlier.slice(-quotesMax).map(({ text }) => text);
  return quotes.sort((a, b) => b.length - a.length).reduce((rest, quote) => rest.replace(quote, " "), prompt);
}

/** Returns undefined if the text does not match. */
export async function matchedWords(
  text: string,
  query: QueryText,
  pause: Pause,
): Promise<string[] | undefined> {
  const match = new TextMatch(query, text, 0);
  const { skippedInitials } = queryTermsOf(query);
  for (const cursor = newWordCursor(skippedInitials); cursor.at < text.length; await pause())
    visitWordsUntil(text, cursor, Math.min(text.length, cursor.at + stepLength), match.visit);
  const isMatch = query.phrases.length > 0 ? match.phraseStart >= 0 : match.words.size > 0;
  return isMatch ? [...match.words] : undefined;
}

/** Returns a text without the spaces and escapes that differ between its printed forms. */
function bare(text: string): string {
  return text.replaceAll(/\\+[nrt]?|\s+/g, "");
}
