/**
 * Keeps the contents of the spans and log records of one conversation, without the history that each of them repeats.
 *
 * @module
 */

import type { Message } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import { ContentsAbridger } from "./abridged-contents.ts";
import type { MemberText } from "./member-texts.ts";
import { copyOfData, hashOfData, isSameData, sizeOfData } from "./plain-data.ts";
import { RepeatedItems } from "./repeated-items.ts";
import { type Chunks, messagesIn, SharedMessages } from "./shared-messages.ts";
import type { SpanContents } from "./span-contents.ts";
import { SpanLabelReader } from "./span-labels.ts";
import type { RecordHead } from "./trace-reader.ts";

/** May build the lists of messages anew with each call, so the results for all spans must not be kept. */
export type ReadContents = () => SpanContents;

type ListName = "input" | "output" | "history" | "inputTexts" | "outputTexts";

/** The first records stay as they are parsed. That is faster for a short conversation, which needs the contents of few. */
export const unpackedLimit = { bytes: 384 * 1024 };

export class SharedContents {
  readonly messages = new SharedMessages();
  readonly items = new RepeatedItems((message) => this.#repeated(message));
  readonly labels = new SpanLabelReader();
  readonly abridger: ContentsAbridger | undefined;
  /** The log records that repeat a message, by all that they say besides their span and their time. */
  readonly repeatedLogs = new Map<string, { readonly head: RecordHead; readonly message: Message }>();
  readonly #rests = new Map<number, SpanContents>();
  readonly #packsSpans: boolean;
  #unpackedRoom: number;
  #ownBytes = 0;

  constructor(abridger?: Abridger, packsSpans = false) {
    this.#packsSpans = packsSpans;
    this.abridger = abridger && new ContentsAbridger(abridger);
    // A whole message would not equal its abridged copy.
    this.#unpackedRoom = abridger === undefined ? unpackedLimit.bytes : 0;
  }

  get keptBytes(): number {
    return this.#ownBytes + this.messages.keptBytes + this.items.keptBytes + this.labels.keptBytes;
  }

  /** Tells if a record of this size may stay unpacked, and counts it then. */
  takesUnpacked(bytes: number, isSpan: boolean): boolean {
    this.#unpackedRoom -= bytes;
    // Packed log records may be joined, which changes the places of their messages.
    if (this.#unpackedRoom < 0 || (isSpan && this.#packsSpans)) return false;
    this.#ownBytes += bytes;
    return true;
  }

  packed(contents: SpanContents): ReadContents {
    const { input, output, history } = contents;
    const rest = {
      ...contents,
      input: { ...input, messages: [], texts: undefined },
      output: { ...output, messages: [], texts: undefined },
      history: [],
    };
    return unpacking(this.#sharedRest(rest), {
      input: this.messages.chunksOf(input.messages),
      output: this.messages.chunksOf(output.messages),
      history: this.messages.chunksOf(history),
      inputTexts: this.messages.chunksOf(input.texts ?? []),
      outputTexts: this.messages.chunksOf(output.texts ?? []),
    });
  }

  #repeated(message: Message): Message {
    if (this.abridger === undefined) return this.messages.share(message);
    this.abridger.expect(message, (short) => this.messages.share(short));
    return message;
  }

  /** Most spans have nothing but messages, and two layers of one tool call have the same values. */
  #sharedRest(rest: SpanContents): SpanContents {
    const hash = hashOfData(rest);
    const known = this.#rests.get(hash);
    if (known !== undefined && isSameData(known, rest)) return known;
    const copy = copyOfData(rest);
    this.#rests.set(hash, copy);
    this.#ownBytes += sizeOfData(rest);
    return copy;
  }
}

/** A function of its own, so that the closure has nothing of the parsed record. */
function unpacking(rest: SpanContents, lists: Record<ListName, Chunks>): ReadContents {
  if (Object.values(lists).every(({ length }) => length === 0)) return () => rest;
  const { input: inputChunks, ...others } = lists;
  // Most uses need no history, and joining a long one for each would take a tenth of a reading.
  const input = {
    ...rest.input,
    texts: textsIn(lists.inputTexts),
    get messages() {
      return messagesIn(inputChunks);
    },
  };
  const read: ReadContents = () => ({
    ...rest,
    input,
    output: { ...rest.output, messages: messagesIn(others.output), texts: textsIn(others.outputTexts) },
    history: messagesIn(others.history),
  });
  // A list of one chunk is that chunk, so keeping it takes no memory.
  return Object.values(others).every(({ length }) => length <= 1) ? keeping(read()) : read;
}

function keeping(contents: SpanContents): ReadContents {
  return () => contents;
}

/** A shared message keeps all its members. */
function textsIn(chunks: Chunks): readonly MemberText[] | undefined {
  return chunks.length === 0 ? undefined : (messagesIn(chunks) as readonly MemberText[]);
}
