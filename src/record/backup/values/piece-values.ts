/**
 * The shared values of a backup are the chunks of large spans. Each has a number, and lies in the first piece that needs it. So a piece
 * refers only to its own values and to those of earlier pieces.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import {
  type File,
  type Piece,
  type SharedPayload,
  type ValueRange,
  ValueRangeSchema,
} from "../../../gen/converge/backup/v1/files_pb.ts";
import { nodeLogId } from "../../ledger/store-port.ts";

/** A run reads so much of the earlier backup to find repeats. A value that lies further back is stored once more. */
const recentBytes = 32 * 1024 * 1024;

export function entryKey(contextId: string, sequence: number | bigint): string {
  return `${sequence} ${contextId}`;
}

export function payloadKey({ contextId, sequence }: SharedPayload): string {
  return entryKey(contextId, sequence);
}

export function endOf({ first, count }: ValueRange): bigint {
  return first + count;
}

export function* numbersIn(ranges: readonly ValueRange[]): Generator<number, void> {
  for (const range of ranges)
    for (let number = Number(range.first), end = Number(endOf(range)); number < end; number += 1)
      yield number;
}

/** Returns the least range with all values that the piece has or refers to; undefined if there are none. */
export function valueBounds({ payloads, valueNumbers }: Piece): ValueRange | undefined {
  let [first, end] = [Infinity, 0];
  const include = (from: bigint, count: bigint): void => {
    [first, end] = [Math.min(first, Number(from)), Math.max(end, Number(from + count))];
  };
  for (const number of valueNumbers) include(number, 1n);
  for (const { ranges } of payloads) for (const range of ranges) include(range.first, range.count);
  return end === 0
    ? undefined
    : create(ValueRangeSchema, { first: BigInt(first), count: BigInt(end - first) });
}

export function hasValues({ values }: File): boolean {
  return values !== undefined;
}

/** Returns the pieces in which a run looks for repeats: the newest with values, or else the newest of any context. */
export function recentPieces(pieces: readonly File[]): File[] {
  const ofContexts = pieces.filter(({ first }) => first?.contextId !== nodeLogId);
  const files = ofContexts.some(hasValues) ? ofContexts.filter(hasValues) : ofContexts;
  let bytes = 0;
  const tooOld = files.findLastIndex((file) => (bytes += file.unpackedBytes || file.bytes) > recentBytes);
  return files.slice(tooOld + 1);
}
