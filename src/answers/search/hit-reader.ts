/**
 * The reads of one search. They pass the caller's rights like any Get.
 *
 * @module
 */

import { LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { decodeStored } from "../../record/ledger/data-loss.ts";
import { getDefaults, type GetRequest, type LedgerApi } from "../../record/ledger/ledger-api.ts";
import { fieldValues } from "../../indexes/search/documents/fields.ts";
import { isPart } from "../../core/split-values.ts";
import type { ReadEntry } from "./search-port.ts";

type Range = Partial<Pick<GetRequest, "key" | "afterSequence" | "beforeSequence" | "newestFirst">>;

/** Entries after the last part of a split value, among which the entry that names the value is looked for. */
const partListDistanceMax = 256;

/** Damaged entries and contexts without a leader become gaps. Methods reject with any other LedgerError. */
export class HitReader {
  readonly gaps = new Set<string>();
  readonly #ledger: Pick<LedgerApi, "get">;
  readonly #hold: (bytes: number) => void;
  readonly #signal: AbortSignal;
  readonly #unavailable = new Set<string>();
  #heldBytes = 0;
  #readBytes = 0;

  constructor(ledger: Pick<LedgerApi, "get">, hold: (bytes: number) => void, signal: AbortSignal) {
    this.#ledger = ledger;
    this.#hold = hold;
    this.#signal = signal;
  }

  get hasReadEnough(): boolean {
    return this.#readBytes >= limits.searchReadBytesMax;
  }

  countRead(bytes: number): void {
    this.#readBytes += bytes;
  }

  /** Gives back the bytes of all earlier reads. */
  release(): void {
    this.#hold(-this.#heldBytes);
    this.#heldBytes = 0;
  }

  async at(contextId: string, sequence: number): Promise<ReadEntry | undefined> {
    const [read] = await this.#read(contextId, { afterSequence: BigInt(sequence - 1) }, 1);
    return read?.entry.sequence === sequence ? read : undefined;
  }

  /** Returns the newest entry with the key of this one; undefined if there is no later one. */
  async newestAfter(contextId: string, { entry }: ReadEntry): Promise<ReadEntry | undefined> {
    const range = { key: entry.key, afterSequence: BigInt(entry.sequence), newestFirst: true };
    const [newest] = await this.#read(contextId, range, 1);
    return newest;
  }

  /** Returns up to `count` entries next to a sequence, the nearest first. */
  beside(contextId: string, sequence: number, side: "before" | "after", count: number): Promise<ReadEntry[]> {
    const range: Range =
      side === "after"
        ? { afterSequence: BigInt(sequence) }
        : { beforeSequence: BigInt(sequence), newestFirst: true };
    return this.#read(contextId, range, count);
  }

  /** Returns the entry that names the value of a part, and any other entry itself; undefined for a part of an unfinished value. */
  async valueOf(contextId: string, read: ReadEntry): Promise<ReadEntry | undefined> {
    if (!isPart(read.entry)) return read;
    const { key } = read.entry;
    const [lastPart = read] = await this.#read(contextId, { key, newestFirst: true }, 1);
    const end = lastPart.entry.sequence + partListDistanceMax;
    for (let after = lastPart.entry.sequence, count = 1; after < end && !this.hasReadEnough; count = 64) {
      const later = await this.beside(contextId, after, "after", count);
      const list = later.find(({ entry }) => fieldValues(entry, "json.partsKey").includes(key));
      if (list !== undefined) return list;
      after = later.at(-1)?.entry.sequence ?? end;
    }
    return undefined;
  }

  async #read(contextId: string, range: Range, limit: number): Promise<ReadEntry[]> {
    if (this.#unavailable.has(contextId)) return [];
    const hold = (bytes: number): void => {
      this.#heldBytes += bytes;
      this.#hold(bytes);
    };
    const request = { ...getDefaults, contextId, ...range, limit, maxBytes: limits.entryWireBytesMax, hold };
    try {
      const { entries } = await this.#ledger.get(request, this.#signal);
      for (const { wire } of entries) this.#readBytes += wire.length;
      return entries.map((stored) => ({ entry: decodeStored(stored), stored }));
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      if (error.code === "DATA_LOSS") this.gaps.add(`context ${quote(contextId)} has damaged entries`);
      else if (error.code === "UNAVAILABLE" && error.facts.reason !== "OVERLOADED") {
        this.#unavailable.add(contextId);
        this.gaps.add(`context ${quote(contextId)} cannot be read now: ${error.message}`);
      } else throw error;
      return [];
    }
  }
}
