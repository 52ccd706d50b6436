/**
 * The run of the chat store whose answer is not stored yet. Most runs are read after their end, when the answer replaces their
 * batches, so a batch is parsed only when the running answer is asked for.
 *
 * @module
 */

import { asList } from "../../../core/json-values.ts";
import type { Labels } from "../../../core/labels.ts";
import type { Source, StoredMessage } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import type { StoredValue } from "../format-reader.ts";
import { parseJson } from "../values.ts";
import type { ChatNode } from "./chat-node.ts";
import { joinedAnswer } from "./joined-answer.ts";
import { sourceOf } from "./run.ts";
import { Stream } from "./stream.ts";
import { stored, ToldMessages } from "./told-messages.ts";

interface Start {
  readonly node: ChatNode;
  readonly source: Source;
  readonly messageId: string | undefined;
  readonly labels: Labels | undefined;
}

/** Limits count each entry by which a reader grows, so the size of a run grows in steps. */
const sizeStepBytes = 64 * 1024;
const batchBytes = 64;
/** An abridging reader holds no more than this unparsed. */
const abridgedPendingBytesMax = 256 * 1024;

export class OpenRun {
  readonly start: Start;
  /** The sequences of all entries of its batches. */
  readonly batches: bigint[] = [];
  readonly #stream: Stream;
  readonly #pendingBytesMax: number;
  readonly #told = new ToldMessages();
  #pending: { readonly payload: Uint8Array; readonly source: Source }[] = [];
  #pendingBytes = 0;
  /** A reader's size may change only while it takes an entry. */
  #keptBytes = 0;

  constructor(start: Start, abridger: Abridger | undefined) {
    this.start = start;
    this.#stream = new Stream(abridger);
    this.#pendingBytesMax = abridger === undefined ? Infinity : abridgedPendingBytesMax;
  }

  get keptBytes(): number {
    return this.#keptBytes;
  }

  addBatch(value: StoredValue): void {
    const { payload, sequence, alsoIn = [] } = value;
    this.batches.push(...alsoIn, sequence);
    this.#pending.push({ payload: new Uint8Array(payload), source: sourceOf(value) });
    this.#pendingBytes += payload.length + batchBytes;
    if (this.#pendingBytes > this.#pendingBytesMax) this.#fold();
    const bytes = this.#pendingBytes + this.#stream.keptBytes;
    this.#keptBytes = bytes - (bytes % sizeStepBytes);
  }

  /** Returns the whole message: the earlier runs, and this one so far. */
  messages(): readonly StoredMessage[] {
    const { node, labels } = this.start;
    return this.#told.of([this.batches.length], () => {
      this.#fold();
      const messageId = node.messageId ?? this.#stream.messageId ?? this.start.messageId;
      const own = stored(this.#stream.messages({ messageId, labels }));
      return joinedAnswer([node.messages(), own].map((messages) => ({ messages, isFinished: true })));
    });
  }

  #fold(): void {
    for (const { payload, source } of this.#pending)
      this.#stream.addBatch(asList(parseJson(payload)), source);
    this.#pending = [];
    this.#pendingBytes = 0;
  }
}
