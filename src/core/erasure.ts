/**
 * Erasure as it is stored. An *erasure record* is an entry that says which earlier entries of its context are erased. Each of them
 * becomes a *tombstone*: a row with the same sequence, times and content hash, and without id, key, payload and metadata.
 *
 * @module
 */

import { ByteWriter } from "./byte-writer.ts";
import type { Hasher } from "./hasher.ts";
import { hex } from "./hex.ts";
import { encodeUtf8 } from "./utf8.ts";

/** The key of erasure records. Clients may use it too, so it does not make an entry one. */
export const erasureKey = "converge-ledger/erasure";
/** The key under which tombstones are stored. No other entry can have it. */
export const tombstoneKey = "";

const erasedIdHeader = encodeUtf8("converge-ledger/erased-id/v1\n");

/** Returns what an entry that was found by `id` is found by once it is erased, so that a retry does not append it again. */
export function erasedId(id: string, hasher: Pick<Hasher, "sha256">): string {
  return hex(
    hasher.sha256(new ByteWriter(192).raw(erasedIdHeader).raw(encodeUtf8(id)).view()).subarray(0, 16),
  );
}
