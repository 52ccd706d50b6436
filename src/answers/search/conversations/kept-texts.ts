/**
 * The texts of the conversations that recent searches have read, for all callers. Each use confirms the footprint, so it gets nothing
 * that is erased or that the caller may not read.
 *
 * @module
 */

import type { NameTable } from "../../../core/attribute-names.ts";
import { gauge } from "../../../core/memory-gauge.ts";
import { shares } from "../../../core/memory-shares.ts";
import type { Clock } from "../../../core/ports.ts";
import type { Footprint } from "./footprint.ts";
import { bytesOfTexts, type MessageTexts } from "./message-texts.ts";

export interface TextReading {
  readonly footprint: Footprint;
  readonly names: NameTable | undefined;
  /** Undefined if the reading has ended at its bound of bytes. */
  readonly messages: readonly MessageTexts[] | undefined;
}

interface Kept {
  readonly reading: TextReading;
  readonly bytes: number;
  readonly cancelExpiry: () => void;
}

const lifeMs = 600_000;
/** Of their share, while the process is near its memory limit. */
const partNearLimit = 1 / 8;

export class KeptTexts {
  readonly #clock: Pick<Clock, "after">;
  /** By main context, the longest unused first. */
  readonly #kept = new Map<string, Kept>();
  #bytes = 0;
  #erasures = 0;

  constructor(clock: Pick<Clock, "after">) {
    this.#clock = clock;
  }

  get(id: string): TextReading | undefined {
    const kept = this.#kept.get(id);
    if (kept === undefined) return undefined;
    this.#kept.delete(id);
    this.#kept.set(id, kept);
    return kept.reading;
  }

  /** Call it before a reading. The returned function keeps the result, unless something was erased meanwhile. */
  keeperOf(id: string): (reading: TextReading) => void {
    const erasures = this.#erasures;
    return (reading) => {
      if (erasures === this.#erasures && reading.footprint.isSound) this.#add(structuredClone(id), reading);
    };
  }

  /** Drops each conversation that has one of the contexts; all for undefined. */
  forget(contextIds: readonly string[] | undefined): void {
    this.#erasures += 1;
    const erased = contextIds && new Set(contextIds);
    for (const [id, { reading }] of this.#kept)
      if (erased === undefined || reading.footprint.hasAny(erased)) this.#remove(id);
  }

  #add(id: string, reading: TextReading): void {
    const { messages = [], footprint } = reading;
    const bytes = messages.reduce((sum, message) => sum + bytesOfTexts(message), footprint.bytes);
    const othersBytesMax = shares.searchedTextsBytes * (gauge.hasSpareRoom() ? 1 : partNearLimit) - bytes;
    this.#remove(id);
    if (othersBytesMax < 0) return;
    for (const oldest of this.#kept.keys()) {
      if (this.#bytes <= othersBytesMax) break;
      this.#remove(oldest);
    }
    this.#kept.set(id, { reading, bytes, cancelExpiry: this.#clock.after(lifeMs, () => this.#remove(id)) });
    this.#bytes += bytes;
  }

  #remove(id: string): void {
    const kept = this.#kept.get(id);
    if (kept === undefined) return;
    this.#kept.delete(id);
    this.#bytes -= kept.bytes;
    kept.cancelExpiry();
  }
}
