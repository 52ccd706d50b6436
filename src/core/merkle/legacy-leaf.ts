import { ByteWriter } from "../byte-writer.ts";
import type { Entry } from "../entry.ts";
import type { Hash, Hasher } from "../hasher.ts";

/** Payloads above this are hashed where they are instead of being copied into the term. */
export const copiedPayloadBytesMax = 16_384;

/**
 * Returns the leaf of an entry in the seed profile: the SHA-256 of the Erlang external term
 * `[context_id, key, payload, sequence, appended_at_ns]`.
 * [Erlang external term format](https://www.erlang.org/doc/apps/erts/erl_ext_dist.html)
 */
export function legacyLeaf(contextId: string, entry: Entry, hasher: Hasher): Hash {
  term.reset().u8(erlangTag.version).u8(erlangTag.list).u32(5);
  term.u8(erlangTag.binary).text(contextId).u8(erlangTag.binary).text(entry.key);
  term.u8(erlangTag.binary).u32(entry.payload.length);
  if (entry.payload.length <= copiedPayloadBytesMax) {
    writeIntegers(term.raw(entry.payload), entry);
    return hasher.sha256(term.view());
  }
  const stream = hasher.stream();
  stream.update(term.view());
  stream.update(entry.payload);
  writeIntegers(term.reset(), entry);
  stream.update(term.view());
  return stream.digest();
}

export const erlangTag = {
  version: 131,
  smallInteger: 97,
  integer: 98,
  nil: 106,
  list: 108,
  binary: 109,
  smallBig: 110,
} as const;

const term = new ByteWriter(1024);

/** Sequence and time of an entry: integers of 64 bits, each as two halves. */
export interface LegacyNumbers {
  readonly sequenceHigh: number;
  readonly sequenceLow: number;
  readonly timeHigh: number;
  readonly timeLow: number;
}

export function legacyNumbers({
  sequence,
  appendedAtNs,
}: Pick<Entry, "sequence" | "appendedAtNs">): LegacyNumbers {
  return {
    sequenceHigh: Math.floor(sequence / 2 ** 32),
    sequenceLow: sequence % 2 ** 32,
    timeHigh: Number(appendedAtNs >> 32n),
    timeLow: Number(appendedAtNs & 0xffff_ffffn),
  };
}

export const termEndBytesMax = 2 * (3 + 8) + 1;
const termEnd = new Uint8Array(termEndBytesMax);

function writeIntegers(writer: ByteWriter, entry: Entry): void {
  writer.raw(termEnd.subarray(0, writeTermEnd(termEnd, 0, legacyNumbers(entry))));
}

/** Writes what follows the payload in a term, and returns the offset after it. */
export function writeTermEnd(target: Uint8Array, offset: number, numbers: LegacyNumbers): number {
  const timeAt = writeInteger(target, offset, numbers.sequenceHigh, numbers.sequenceLow);
  const end = writeInteger(target, timeAt, numbers.timeHigh, numbers.timeLow);
  target[end] = erlangTag.nil;
  return end + 1;
}

/** Writes an integer in the shortest of its three forms, as Erlang does. */
function writeInteger(target: Uint8Array, offset: number, high: number, low: number): number {
  let at = offset;
  if (high === 0 && low < 256) {
    target[at++] = erlangTag.smallInteger;
    target[at++] = low;
  } else if (high === 0 && low < 2 ** 31) {
    target[at++] = erlangTag.integer;
    for (let i = 3; i >= 0; i -= 1) target[at++] = low >>> (8 * i);
  } else {
    const highBytes = byteLength(high);
    target[at++] = erlangTag.smallBig;
    target[at++] = 4 + highBytes;
    target[at++] = 0;
    for (let i = 0; i < 4; i += 1) target[at++] = low >>> (8 * i);
    for (let i = 0; i < highBytes; i += 1) target[at++] = high >>> (8 * i);
  }
  return at;
}

function byteLength(value: number): number {
  return Math.ceil((32 - Math.clz32(value)) / 8);
}
