import { stopWords } from "../../../../src/indexes/search/text/stop-words.ts";
import { SeededRandom } from "../../../../test/sim/harness/seeded-random.ts";

export const entryBytes = 330;
const contentWords = 50_000;
const functionWords = (
  "the of and to a in is that it for I you was on with as be at this have we not are but from or by they " +
  "an so if my there what will can all were when your has"
).split(" ");
const endings = ["", "", "", "", "n", "r", "t", "s", "s", "ed", "ing", "ly"];

export interface Message {
  readonly role: string;
  readonly id: string;
  readonly content: string;
}

/**
 * Writes messages and questions, the same in every run. Words follow Zipf's law: the commonest are English function words,
 * and the others are made of syllables, with English endings.
 */
export class Corpus {
  readonly #random = new SeededRandom(1);
  readonly #vocabulary: readonly string[];
  #messages = 0;

  constructor() {
    const words = new Set(functionWords);
    while (words.size < functionWords.length + contentWords) {
      const word = this.#newWord(words.size);
      if (!stopWords.has(word)) words.add(word);
    }
    this.#vocabulary = [...words];
  }

  /** Returns a message with a unique id, whose JSON has {@link entryBytes}. */
  message(): Message {
    const role = this.#random.fraction() < 0.5 ? "user" : "assistant";
    const id = `msg_${Bun.hash(String(this.#messages++)).toString(16).padStart(16, "0")}`;
    const length = entryBytes - JSON.stringify({ role, id, content: "" }).length;
    let content = "";
    for (;;) {
      const word = this.#word(0) + (this.#random.fraction() < 0.08 ? ". " : " ");
      // A word that was cut would be a new one.
      if (content.length + word.length > length) return { role, id, content: content.padEnd(length, ".") };
      content += word;
    }
  }

  /** Returns 3 to 6 different words, drawn as often as they occur in messages. None is a stop word. */
  question(): readonly string[] {
    const count = 3 + this.#random.below(4);
    const words = new Set<string>();
    while (words.size < count) words.add(this.#word(functionWords.length));
    return [...words];
  }

  #word(firstRank: number): string {
    const [low, high] = [firstRank + 1, this.#vocabulary.length + 1];
    return this.#vocabulary[Math.floor(low * (high / low) ** this.#random.fraction()) - 1] ?? "";
  }

  /** Rarer words are longer. */
  #newWord(rank: number): string {
    const pick = (choices: ArrayLike<string>): string => choices[this.#random.below(choices.length)] ?? "";
    const length = Math.max(2, Math.round(Math.log10(rank) * (0.5 + 0.3 * this.#random.fraction())));
    return Array.from({ length }, () => pick("bcdfghklmnprstvw") + pick("aeiou")).join("") + pick(endings);
  }
}
