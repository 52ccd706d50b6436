import { hashBytes } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import type { StoredEntry } from "../ledger/store-port.ts";

/** As many bytes as any row has. */
const blankBytes = new Uint8Array(limits.entryWireBytesMax);

export function toLengths([sequence, bytes]: readonly unknown[]): StoredEntry {
  return { sequence: Number(sequence), contentHash: blank(hashBytes), wire: blank(Number(bytes)) };
}

/** Returns an array of a length that has no memory of its own. */
export function blank(length: number): Uint8Array {
  return length <= blankBytes.length ? blankBytes.subarray(0, length) : new Uint8Array(length);
}
