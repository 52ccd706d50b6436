/**
 * Turns a shared value (see `shared-value.ts`) back into the serializer's JSON.
 *
 * @module
 */

import { parseUnrounded } from "../../client/long-numbers.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import { isPiece, type Piece } from "./piece-cache.ts";
import type { Serialized } from "./serialize.ts";
import {
  checkSharedBytes,
  MalformedSharedValueError,
  parseSharedValue,
  type SharedValue,
} from "./shared-value.ts";

type ReadPiece = (key: string) => Promise<Piece | Serialized>;

/** A value whose pieces are read, but not yet put into its lists. */
export interface Resolved {
  /** Of the pieces, each as often as it is named. */
  readonly bytes: number;
  /** Can be called once. */
  expand(): Serialized;
}

/** `place` names the entry in the error for a malformed value. */
export async function resolveLists(place: string, payload: Uint8Array, read: ReadPiece): Promise<Resolved> {
  try {
    const shared = parseSharedValue(unlessThrown(() => parseUnrounded(decodeUtf8(payload))));
    const pieces = new Map<string, Piece>();
    let bytes = 0;
    for (const key of shared.lists.flatMap(({ keys }) => keys)) {
      const piece = pieces.get(key) ?? (await read(key));
      if (!isPiece(piece)) throw notAList(key);
      pieces.set(key, piece);
      bytes += piece.bytes;
      checkSharedBytes(bytes);
    }
    return { bytes, expand: () => expand(place, shared, pieces) };
  } catch (cause) {
    throw withPlace(place, cause);
  }
}

function expand(
  place: string,
  { lists, value }: SharedValue,
  pieces: ReadonlyMap<string, Piece>,
): Serialized {
  try {
    const items = new Map([...pieces].map(([key, { text }]) => [key, itemsOf(key, text)]));
    for (const { keys, rest } of lists) {
      const parts = [...keys.map((key) => items.get(key) ?? []), rest.splice(0)];
      for (const item of parts.flat()) rest.push(item);
    }
    return ["json", encodeUtf8(JSON.stringify(value))];
  } catch (cause) {
    throw withPlace(place, cause);
  }
}

function itemsOf(key: string, text: string): unknown[] {
  const items = unlessThrown<unknown>(() => parseUnrounded(text));
  if (!Array.isArray(items)) throw notAList(key);
  return items;
}

function notAList(key: string): Error {
  return new MalformedSharedValueError(`the entry ${key} is not a JSON list`);
}

function withPlace(place: string, cause: unknown): unknown {
  // A RangeError is from JSON that is nested too deeply.
  if (!(cause instanceof MalformedSharedValueError || cause instanceof RangeError)) return cause;
  return new Error(`${place} cannot be read (${cause.message}): erase it, or call deleteThread`, { cause });
}
