/**
 * Shortens the contents of spans.
 *
 * @module
 */

import { jsonOf, type Message, type Part } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import type { Side, SpanContents } from "./span-contents.ts";
import type { SpanFacts } from "./span-facts.ts";
import { Values } from "./tool-likeness.ts";

export class ContentsAbridger {
  /** True once something is left out that the whole conversation may show. */
  hasShortened = false;
  readonly #abridger: Abridger;
  /** A repeated item of a history is the same message again. */
  readonly #repeated = new WeakMap<Message, Message>();

  constructor(abridger: Abridger) {
    this.#abridger = abridger;
  }

  /** Notes a message that later spans will have again. `share` returns the conversation's own copy of its short form. */
  expect(message: Message, share: (short: Message) => Message): void {
    this.#repeated.set(message, share(this.#message(message)));
  }

  /** The values of a tool become bytes of JSON. `facts` is missing for a log record. */
  abridged(contents: SpanContents, facts: SpanFacts | undefined): SpanContents {
    const { input, output, otherChoices, history, failures } = contents;
    return {
      ...contents,
      input: {
        ...input,
        messages: this.#messages(input.messages),
        value: this.#input(input.value, facts),
        texts: input.texts?.map((text) => this.#abridger.message(text)),
      },
      output: {
        ...output,
        messages: this.#messages(output.messages),
        ...this.#output(output.value, facts),
        texts: output.texts?.map((text) => this.#abridger.message(text)),
      },
      otherChoices: this.#messages(otherChoices),
      history: this.#messages(history),
      documents: [],
      failures: failures.map(({ message }) => ({ message: this.#abridger.failure(message), stack: "" })),
    };
  }

  #messages(messages: readonly Message[]): Message[] {
    return messages.map((message) => this.#repeated.get(message) ?? this.#message(message));
  }

  #message(message: Message): Message {
    const short = this.#abridger.message(message);
    this.hasShortened ||= lengthOf(short.parts) < lengthOf(message.parts);
    return short;
  }

  /** Only arguments and queries are compared with anything. */
  #input(value: unknown, facts: SpanFacts | undefined): unknown {
    if (value === undefined || value === null) return value;
    if (facts?.kind !== "tool")
      return typeof value === "string" && facts?.kind !== "embedding" ? this.#abridger.text(value) : null;
    const whole = jsonOf(value);
    const short = this.#abridger.arguments(whole);
    this.hasShortened ||= short.length < whole.length;
    return short;
  }

  #output(value: unknown, facts: SpanFacts | undefined): Pick<Side, "value" | "sketch"> {
    if (value === undefined || value === null) return { value };
    if (facts?.kind !== "tool") return { value: null };
    const whole = jsonOf(value);
    const short = this.#abridger.result(whole, facts.isError);
    this.hasShortened ||= short !== whole;
    return short === whole ? { value: whole } : { value: short, sketch: new Values(value).sketch };
  }
}

function lengthOf(parts: readonly Part[]): number {
  return parts.reduce((sum, part) => {
    if (part.kind === "file") return sum;
    return sum + ("text" in part ? part.text : part.kind === "call" ? part.arguments : part.value).length;
  }, 0);
}
