import { encodeEntry } from "../../core/entry-wire.ts";
import { limits } from "../../core/limits.ts";
import type { FoundEntry, ReadEntry } from "./search-port.ts";

/** Keeps an answer small: entries come whole while there is room, and otherwise as their excerpts. */
export class AnswerRoom {
  #bytes = 0;

  /** An entry that is shortened already stays so. */
  fit({ entry, stored, isShortened = false }: ReadEntry & Partial<FoundEntry>, excerpt: string): FoundEntry {
    const { length } = stored.wire;
    if (length <= limits.searchEntryBytesMax && this.#bytes + length <= limits.searchAnswerBytesMax) {
      this.#bytes += length;
      return { entry, stored, excerpt, isShortened };
    }
    const short = { ...entry, payload: new Uint8Array(0), metadata: [] };
    const contentHash = stored.contentHash.slice();
    const row = { sequence: stored.sequence, contentHash, wire: encodeEntry(short) };
    return { entry: short, stored: row, excerpt, isShortened: true };
  }
}
