/**
 * The seal of an extract: a signed note with the hash of its reading. Its text has two lines, so it cannot pass for a checkpoint.
 *
 * @module
 */

import type { SingleHasher } from "../hasher.ts";
import { hex } from "../hex.ts";
import { encodeUtf8 } from "../utf8.ts";

export function extractSealText(reading: string, hasher: SingleHasher): string {
  return `converge-ledger/extract-seal/v1\n${hex(hasher.sha256(encodeUtf8(reading)))}\n`;
}
