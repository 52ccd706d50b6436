/**
 * Keeps each message of a conversation's spans once. Lists of them are cut into chunks at messages that their hash chooses, so a
 * history shares its chunks with the next one, also if its beginning is trimmed or its instructions change.
 *
 * @module
 */

import type { Message } from "../../message.ts";
import { copyOfData, hashOfData, isSameData, sizeOfData } from "./plain-data.ts";

export type Chunks = readonly (readonly Message[])[];

interface Known {
  readonly message: Message;
  readonly hash: number;
  /** The message that came after it last time, which saves the hash of a repeated one. */
  next?: Known;
}

const chunkLengthMean = 32;
const chunkLengthMax = 128;
const referenceBytes = 8;
const noChunks: Chunks = [];
const noMessages: readonly Message[] = [];

/** Of two values with one hash, only the later is shared from then on. */
export class SharedMessages {
  keptBytes = 0;
  readonly #messages = new Map<number, Known>();
  readonly #chunks = new Map<number, readonly Message[]>();
  readonly #lists = new Map<number, Chunks>();
  #last: Known | undefined;

  /** Returns the kept message that equals this one, if there is one. */
  find(message: Message): Message | undefined {
    const known = this.#expected(message) ?? this.#withHash(message, hashOfData(message));
    return known && this.#follow(known).message;
  }

  /** Returns the kept message that equals this one, and keeps it if there is none. */
  share(message: Message): Message {
    return this.#kept(message).message;
  }

  chunksOf(messages: readonly Message[]): Chunks {
    if (messages.length === 0) return noChunks;
    const chunks: (readonly Message[])[] = [];
    let chunk: Message[] = [];
    let [chunkHash, listHash] = [0, 0];
    let left = messages.length;
    for (const given of messages) {
      left -= 1;
      const { message, hash } = this.#follow(this.#expected(given) ?? this.#kept(given));
      chunk.push(message);
      chunkHash = joinedHash(chunkHash, hash);
      const isBoundary = (hash >>> 16) % chunkLengthMean === 0 && chunk.length > chunkLengthMean / 4;
      if (!isBoundary && chunk.length < chunkLengthMax && left > 0) continue;
      chunks.push(this.#sharedList(this.#chunks, chunkHash, chunk));
      listHash = joinedHash(listHash, chunkHash);
      [chunk, chunkHash] = [[], 0];
    }
    return this.#sharedList(this.#lists, listHash, chunks);
  }

  #expected(message: Message): Known | undefined {
    const next = this.#last?.next;
    return isSameData(next?.message, message) ? next : undefined;
  }

  #withHash(message: Message, hash: number): Known | undefined {
    const known = this.#messages.get(hash);
    return isSameData(known?.message, message) ? known : undefined;
  }

  #kept(message: Message): Known {
    const hash = hashOfData(message);
    const known = this.#withHash(message, hash);
    if (known !== undefined) return known;
    const added = { message: copyOfData(message), hash };
    this.#messages.set(hash, added);
    this.keptBytes += sizeOfData(message);
    return added;
  }

  #follow(known: Known): Known {
    if (this.#last !== undefined) this.#last.next = known;
    this.#last = known;
    return known;
  }

  #sharedList<Item>(
    lists: Map<number, readonly Item[]>,
    hash: number,
    items: readonly Item[],
  ): readonly Item[] {
    const known = lists.get(hash);
    if (known?.length === items.length && known.every((item, at) => item === items[at])) return known;
    lists.set(hash, items);
    this.keptBytes += items.length * referenceBytes;
    return items;
  }
}

export function messagesIn(chunks: Chunks): readonly Message[] {
  return chunks.length > 1 ? noMessages.concat(...chunks) : (chunks[0] ?? noMessages);
}

function joinedHash(before: number, next: number): number {
  return (Math.imul(before, 31) + next) | 0;
}
