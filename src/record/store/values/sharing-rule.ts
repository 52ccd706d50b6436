/**
 * Decides which entries get the shared form, for both stores. It only weighs disk space: either form gives the same bytes back.
 *
 * @module
 */

import { limits } from "../../../core/limits.ts";
import { chunksOf } from "./chunks.ts";
import { type SharedForm, sharedFormOf } from "./value-tree.ts";

/** Each record of a model call repeats the history. Plain appends are not searched for repeats, and so pay nothing. */
export const sharingKeys: readonly string[] = ["span", "log"];

/** About what the shared form adds: the lists of one entry, and for each new chunk its rows and its poorer compression. */
const cost = { entry: 1024, chunk: 384 };
/** This share of an entry is spent on repeats that may come. That is enough for the long chunks of a photo, but not for text. */
const stake = 1 / 8;
/** Fewer stored bytes, as those of short chats, gain too little for the time. */
export const sharingBytesMin = 4096;
/** Remembers about 1 GB of text. Slots that were never used take no memory. */
const recentSlots = 2 ** 20;

export class SharingRule {
  /** The CRC of each recent chunk, in the slot of its low bits. */
  #recent: Uint32Array | undefined;

  /** Returns undefined if the bytes are better stored by themselves, where they take `storedBytes`. */
  formOf(bytes: Uint8Array, storedBytes: number): SharedForm | undefined {
    if (storedBytes < sharingBytesMin || bytes.length > limits.entryWireBytesMax) return undefined;
    const chunks = chunksOf(bytes);
    const { repeatedShare, newChunks } = this.#note(chunks);
    const isWorthIt = storedBytes * (repeatedShare + stake) >= cost.entry + cost.chunk * newChunks;
    return isWorthIt && chunks.length > 1 ? sharedFormOf(chunks) : undefined;
  }

  /** Counts each chunk once, because compression finds the repeats among them too. */
  #note(chunks: readonly Uint8Array[]): { repeatedShare: number; newChunks: number } {
    const recent = (this.#recent ??= new Uint32Array(recentSlots));
    let [allBytes, repeatedBytes, newChunks] = [0, 0, 0];
    for (const [checksum, length] of new Map(chunks.map((chunk) => [Bun.hash.crc32(chunk), chunk.length]))) {
      allBytes += length;
      if (recent[checksum % recentSlots] === checksum) repeatedBytes += length;
      else newChunks += 1;
      recent[checksum % recentSlots] = checksum;
    }
    return { repeatedShare: repeatedBytes / allBytes, newChunks };
  }
}
