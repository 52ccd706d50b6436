/**
 * The parts of one value that `put` has split, as they are read.
 *
 * @module
 */

import { partListType, partsKeyPrefix } from "../../client/split-value.ts";
import { joinBytes } from "../../core/join-bytes.ts";
import { asObject, firstText } from "../../core/json-values.ts";
import { typeName } from "../../core/readable-payload.ts";
import type { Sample } from "./format.ts";
import { JsonShortener, type Loss } from "./json-shortener.ts";
import { parseJson } from "./values.ts";

export interface ShortValue {
  /** Undefined unless the value is a JSON object or array. */
  readonly json: Uint8Array | undefined;
  readonly loss: Loss;
}

/** Enough to tell the format and the user of a value. */
export const outlineBytes = 256 * 1024;

export function isPartEntry({ key, metadata }: Sample): boolean {
  return key.startsWith(partsKeyPrefix) && metadata["part"] !== undefined;
}

/** Returns undefined for an entry whose payload is its value. */
export function partListIn({ metadata, payload }: Sample): { partsKey: string; bytes: unknown } | undefined {
  if (metadata[typeName] !== partListType) return undefined;
  const { partsKey, bytes } = asObject(parseJson(payload));
  return { partsKey: firstText(partsKey) ?? "", bytes };
}

export class SplitValue {
  readonly sequences: bigint[] = [];
  #bytes = 0;
  #parts: Uint8Array[] = [];
  #shortener: JsonShortener | undefined;

  /** Of all parts so far. */
  get bytes(): number {
    return this.#bytes;
  }

  get keptBytes(): number {
    return this.#shortener?.keptBytes ?? this.#bytes;
  }

  add(sequence: bigint, payload: Uint8Array): void {
    this.sequences.push(sequence);
    this.#bytes += payload.length;
    // A payload is a view of the whole answer that it came in.
    if (this.#shortener === undefined) this.#parts.push(payload.slice());
    else this.#shortener.add(payload);
  }

  /** Gives up the whole value, for one of about `budget` bytes. */
  shorten(budget: number): void {
    this.#shortener ??= this.#shortenerOfParts(budget);
    this.#parts = [];
  }

  /** Returns undefined after `shorten`. */
  whole(): Uint8Array | undefined {
    if (this.#shortener !== undefined) return undefined;
    if (this.#parts.length !== 1) this.#parts = [joinBytes(this.#parts)];
    return this.#parts[0];
  }

  /** Takes a value that lacks its last parts too. After `shorten`, the budget of that call counts. */
  short(budget: number): ShortValue {
    const shortener = this.#shortener ?? this.#shortenerOfParts(budget);
    return { json: shortener.isBroken ? undefined : shortener.result(), loss: shortener.loss };
  }

  #shortenerOfParts(budget: number): JsonShortener {
    const shortener = new JsonShortener(budget);
    for (const part of this.#parts) shortener.add(part);
    return shortener;
  }
}
