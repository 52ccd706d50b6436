/**
 * Recognises the messages of an erased entry in other entries. A chat may have the same words twice, so words alone count only where
 * no other message explains them.
 *
 * @module
 */

import { firstText } from "../../../core/json-values.ts";
import { textOf } from "../../../core/json-view.ts";
import { decodeUtf8 } from "../../../core/utf8.ts";
import type { PlacedMessage } from "../../../readers/conversation.ts";
import type { Span } from "../../../readers/formats/otel/trace.ts";
import { valueIn, valueKeyOf } from "../../../readers/formats/values.ts";
import type { Message, Part } from "../../../readers/message.ts";
import { textKeyOf } from "../late/erased-texts.ts";
import type { ErasedMessage } from "../late/marker.ts";
import { isDistinctive, type Wording, wordingOf } from "../shared-ids/phrases.ts";

/** A code or a number of this length is as rare as a phrase. */
const codeLengthMin = 6;

export class MessageWords {
  readonly erased: readonly PlacedMessage[];
  /** The other messages of the chat. */
  readonly others: readonly PlacedMessage[];
  /** Each has the times of the other messages that equal it, and of the earlier ones that contain it. */
  readonly #rivals = new Map<Wording, { readonly equal: bigint[]; readonly containing: bigint[] }>();
  readonly #position: number;
  /** The last erased question, and then its answers, which may be erased too. */
  readonly #exchange: readonly PlacedMessage[];

  /** `chat` has all messages in their order, and `erased` some of them. */
  constructor(chat: readonly PlacedMessage[], erased: readonly PlacedMessage[]) {
    const own = new Set(erased);
    this.erased = erased;
    this.others = chat.filter((message) => !own.has(message));
    this.#position = chat.findIndex((message) => own.has(message));
    this.#exchange = exchangeAt(
      chat,
      chat.findLastIndex((message) => own.has(message) && message.role === "user"),
    );
    for (const wording of formsOf(erased).flatMap(wordingsOf))
      this.#rivals.set(wording, { equal: [], containing: [] });
    for (const [at, message] of this.others.entries()) {
      const { timeNs = 0n } = message.tracedCopies?.[0] ?? message;
      for (const other of wordingsOf(message)) {
        this.#rivals.get(other)?.equal.push(timeNs);
        for (const [wording, { containing }] of at < this.#position ? this.#rivals : [])
          if (other.includes(wording)) containing.push(timeNs);
      }
    }
  }

  /** Returns the hashes by which a marker recognises the messages in a later call. */
  textKeys(): Pick<ErasedMessage, "texts" | "beside"> {
    const keysOf = (messages: readonly PlacedMessage[]): string[] =>
      formsOf(messages)
        .flatMap(({ parts }) => parts.flatMap(textsOf))
        .filter((text) => isRare(wordingOf(text)))
        .map(textKeyOf);
    const texts = new Set(keysOf(this.erased)).difference(new Set(keysOf(this.others)));
    // Many people ask the same after the same greeting, so only its answer shows whose a question is.
    const isQuestion = keysOf(this.#exchange.slice(0, 1)).some((key) => texts.has(key));
    const ofAnswers = isQuestion ? keysOf(this.#exchange.slice(1)) : [];
    const neighbours = this.others.slice(Math.max(0, this.#position - 1), this.#position + 1);
    return { texts: [...texts], beside: ofAnswers.length > 0 ? ofAnswers : keysOf(neighbours) };
  }

  /** Returns the wordings that cannot be in the bytes by chance, of the erased messages and of `quotes`. */
  distinctiveIn(payload: Uint8Array, quotes: readonly Wording[]): Wording[] {
    const text = ` ${wordingOf(decodeUtf8(payload))} `;
    // In a binary format, a byte of the length may stand before the first word.
    const rare = [...this.#rivals.keys(), ...quotes].filter(isRare);
    return rare.filter((wording) => text.includes(isDistinctive(wording) ? wording : ` ${wording} `));
  }

  /** Tells if a title has the erased words, or a piece of them that no other message has, as one that was cut from a question does. */
  isQuotedByTitle(title: string): boolean {
    const wording = wordingOf(title);
    const quoted = this.#rivals.keys().flatMap((text) => {
      if (text.includes(wording)) return [wording];
      return ` ${wording} `.includes(` ${text} `) ? [text] : [];
    });
    const others = this.others.flatMap(wordingsOf);
    return quoted.some((piece) => isRare(piece) && !others.some((text) => text.includes(piece)));
  }

  isIn(message: Message): boolean {
    return wordingsOf(message).some((wording) => this.#rivals.has(wording));
  }

  isInOrQuotedBy(message: Message): boolean {
    return wordingsOf(message).some((text) => this.#rivals.keys().some((wording) => text.includes(wording)));
  }

  /** `found` is what `distinctiveIn` has returned for the entries of the span. */
  isInSpan({ contents: { input, output, history }, endNs }: Span, found: readonly Wording[]): boolean {
    const sides = [input, output].flatMap(({ messages, value }) =>
      messages.length === 0 && typeof value === "string" ? wordingOf(value) : messages.flatMap(wordingsOf),
    );
    const lists = [sides, history.flatMap(wordingsOf)];
    const before = (times: readonly bigint[]): number => times.filter((timeNs) => timeNs <= endNs).length;
    return this.#rivals.entries().some(([wording, { equal, containing }]) => {
      if (found.includes(wording) && before([...equal, ...containing]) === 0) return true;
      return lists.some((list) => list.filter((each) => each === wording).length > before(equal));
    });
  }
}

function isRare(wording: Wording): boolean {
  return isDistinctive(wording) || (wording.length >= codeLengthMin && /\d/.test(wording));
}

function formsOf(messages: readonly PlacedMessage[]): Message[] {
  return messages.flatMap((message) => [message, ...(message.tracedCopies ?? [])]);
}

function wordingsOf({ parts }: Message): Wording[] {
  return parts
    .flatMap((part) => [...new Set(textsOf(part).map(wordingOf))])
    .filter((wording) => wording !== "");
}

/** A copy may spell a tool's value in another way. */
function textsOf(part: Part): string[] {
  if (part.kind === "text" || part.kind === "reasoning") return [part.text];
  if (part.kind === "file") return [part.base64 ?? part.url ?? ""];
  if (part.kind !== "call" && part.kind !== "result") return [];
  const json = part.kind === "call" ? part.arguments : part.value;
  return [textOf(json), firstText(valueIn(json)) ?? valueKeyOf(json)];
}

function exchangeAt(chat: readonly PlacedMessage[], position: number): PlacedMessage[] {
  if (position < 0) return [];
  const end = chat.findIndex(({ role }, at) => at > position && role === "user");
  return chat
    .slice(position, end < 0 ? undefined : end)
    .filter(
      ({ role, parts }) =>
        role === "user" || (role === "assistant" && parts.some(({ kind }) => kind === "text")),
    );
}
