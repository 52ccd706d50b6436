/**
 * The request by which a log asks a witness to cosign. [C2SP tlog-witness](https://c2sp.org/tlog-witness)
 *
 * @module
 */

import { base64, unbase64 } from "../base64.ts";
import { type Hash, hashBytes } from "../hasher.ts";
import { type Checkpoint, parseDecimal } from "./checkpoint.ts";

export interface AddCheckpoint {
  /** What the witness is believed to have cosigned last. */
  readonly oldSize: number;
  /** The consistency proof from there. */
  readonly hashes: readonly Hash[];
  /** A signed note. */
  readonly note: string;
}

/** Of the answer that tells the size which the witness has. */
export const sizeType = "text/x.tlog.size";
const hashesMax = 63;

export function formatAddCheckpoint({ oldSize, hashes, note }: AddCheckpoint): string {
  return `old ${oldSize}\n${hashes.map((hash) => `${base64(hash)}\n`).join("")}\n${note}`;
}

/** Returns the request, or what is wrong with it. */
export function parseAddCheckpoint(text: string): AddCheckpoint | string {
  const blank = text.indexOf("\n\n");
  if (blank < 0) return "the request has no empty line before its checkpoint; lines end with \\n alone";
  const [first = "", ...lines] = text.slice(0, blank).split("\n");
  const oldSize = first.startsWith("old ") ? parseDecimal(first.slice(4)) : undefined;
  if (oldSize === undefined) return "line 1 is not `old` and a size";
  if (lines.length > hashesMax) return `the proof has ${lines.length} hashes, more than ${hashesMax}`;
  const hashes: Hash[] = [];
  for (const line of lines) {
    const hash = unbase64(line);
    if (hash?.length !== hashBytes) return `line ${hashes.length + 2} is not base64 of 32 bytes`;
    hashes.push(hash);
  }
  return { oldSize, hashes, note: text.slice(blank + 2) };
}

/** Reads the text of a checkpoint of any log: unlike ours it may have spaces in its origin, and further lines. */
export function parseAnyCheckpoint(text: string): Checkpoint | undefined {
  const [origin = "", sizeText = "", rootText = "", ...further] = text.split("\n");
  const [size, root] = [parseDecimal(sizeText), unbase64(rootText)];
  const isWhole = origin !== "" && further.indexOf("") === further.length - 1;
  return isWhole && size !== undefined && root?.length === hashBytes ? { origin, size, root } : undefined;
}
