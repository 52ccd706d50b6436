/**
 * Finds the people whose histories repeat each other's messages. Words that several of them have said, or that a prompt had before
 * anybody said them, show nothing: those are greetings, canned answers and examples.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import type { Span } from "../trace.ts";
import { answerOf, neighboursMax } from "../turns/model-calls.ts";
import { contains, openRequestOf, wordsOf } from "../turns/wording.ts";

/** A question or an answer. */
interface Saying<Party> {
  readonly party: Party;
  readonly message: Message;
  /** The span that has it first. */
  readonly span: Span;
  /** The other parties whose histories have it. */
  readonly repeaters: Set<Party>;
  /** True if it is so long that other words do not contain it by chance. */
  readonly isDistinctive: boolean;
}

const distinctiveLengthMin = { question: 12, answer: 24 };
/** A greeting with its canned answer is less. A distinctive question is enough, and so is a quotation. */
const linkingWeight = 3;

export class Repeats<Party> {
  /** By their words. Those that show nothing have undefined. */
  readonly #sayings = new Map<string, Saying<Party> | undefined>();
  /** The latest distinctive ones. */
  #recent: Saying<Party>[] = [];
  readonly #quoted = new Set<Saying<Party>>();

  /** Takes the spans in the order of their starts. */
  add(span: Span, party: Party): void {
    const input = span.contents.input.messages;
    const request = openRequestOf(input);
    for (const message of input) {
      const words = wordsOf(message);
      if (words === "") continue;
      const isNew = !this.#sayings.has(words);
      if (isNew) this.#findQuotations(message, party, message === request);
      if (message === request) continue;
      const saying = this.#sayings.get(words);
      if (isNew) this.#sayings.set(words, undefined);
      else if (saying !== undefined && saying.party !== party) saying.repeaters.add(party);
    }
    this.#say(request, party, span);
    this.#say(answerOf(span), party, span);
  }

  /** Yields pairs of parties that take part in one chat. */
  *links(): Generator<readonly [Party, Party], void> {
    const weights = new Map<Party, Map<Party, number>>();
    for (const saying of this.#sayings.values()) {
      if (saying === undefined) continue;
      const { party, message, repeaters, isDistinctive } = saying;
      const isEnough = this.#quoted.has(saying) || (isDistinctive && message.role === "user");
      const own = weights.get(party) ?? new Map<Party, number>();
      weights.set(party, own);
      for (const other of repeaters) own.set(other, (own.get(other) ?? 0) + (isEnough ? linkingWeight : 1));
    }
    for (const [party, own] of weights)
      for (const [other, weight] of own) if (weight >= linkingWeight) yield [party, other];
  }

  #say(message: Message | undefined, party: Party, span: Span): void {
    const words = wordsOf(message);
    if (message === undefined || words === "") return;
    if (this.#sayings.has(words)) {
      if (this.#sayings.get(words)?.party !== party) this.#sayings.set(words, undefined);
      return;
    }
    const isDistinctive =
      words.length >= distinctiveLengthMin[message.role === "user" ? "question" : "answer"];
    const saying = { party, message, span, repeaters: new Set<Party>(), isDistinctive };
    this.#sayings.set(words, saying);
    if (isDistinctive) this.#recent = [...this.#recent.slice(1 - 2 * neighboursMax), saying];
  }

  /** A history may put the speaker's name before a message, or be one text. A new question may contain another by chance. */
  #findQuotations(whole: Message, party: Party, isRequest: boolean): void {
    for (const saying of this.#recent) {
      const { message, span } = saying;
      const mayQuote = message.role !== "user" || (whole.role === "user" && !isRequest);
      if (saying.party === party || !mayQuote || !contains(whole, message)) continue;
      // An answer may be taken from the instructions or from documents.
      if (span.contents.input.messages.some((other) => other.role !== "user" && contains(other, message)))
        continue;
      saying.repeaters.add(party);
      this.#quoted.add(saying);
    }
  }
}
