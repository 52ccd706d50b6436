/**
 * A summary is an entry of the access context that lists which earlier records still matter, so that a start reads those and the records
 * after it. It grants nothing itself: a token that it leaves out is unknown. Released versions read by key, and never see it.
 *
 * @module
 */

import { createHash } from "node:crypto";
import type { Entry } from "../../core/entry.ts";
import type { OwnContextReader, ReadOptions } from "../own-contexts/own-context.ts";
import { readSummary, type RecordOrigin } from "./records.ts";

/** Records that are at most this far apart are read together. */
const gapMax = 8;
const rangeMax = 1000;

/** Returns a text that tells these entries from those of any other history. */
export function digestOf(entries: readonly RecordOrigin["entry"][]): string {
  const hash = createHash("sha256");
  for (const { sequence, id, appendedAtNs } of entries) hash.update(`${sequence} ${appendedAtNs} ${id}\n`);
  return hash.digest("hex");
}

/**
 * Returns the records that the newest summary lists, and the position after the entries that it covers. Returns undefined if the context
 * must be read from its start. Clients may have written the entries up to `untrustedThrough`. Rejects with LedgerError.
 */
export async function summarized(
  reader: OwnContextReader,
  untrustedThrough: number,
  options: ReadOptions,
): Promise<{ readonly entries: readonly Entry[]; readonly position: Uint8Array } | undefined> {
  const [entry] = (await reader.newest("summary", options)).entries;
  const summary = entry !== undefined && entry.sequence > untrustedThrough ? readSummary(entry) : undefined;
  // A clock that was ahead has left out tokens that are still valid.
  if (summary === undefined || summary.atMs > Date.now()) return undefined;
  const entries = await entriesAt(reader, summary.kept, options);
  const last = await reader.range(summary.through, 1, options);
  // After a fork the sequences may be those of other entries.
  const isOfThisHistory = digestOf([...entries, ...last.entries]) === summary.digest;
  return isOfThisHistory ? { entries, position: last.resumeToken } : undefined;
}

/** Takes ascending sequences. Returns fewer entries if the context ends before. */
async function entriesAt(
  reader: OwnContextReader,
  sequences: readonly number[],
  options: ReadOptions,
): Promise<Entry[]> {
  const found: Entry[] = [];
  for (let first = sequences[0]; first !== undefined; first = sequences[found.length]) {
    let last = first;
    for (const next of sequences.slice(found.length, found.length + rangeMax)) {
      if (next - last > gapMax || next - first >= rangeMax) break;
      last = next;
    }
    const before = found.length;
    for (const entry of (await reader.range(first, last - first + 1, options)).entries)
      if (entry.sequence === sequences[found.length]) found.push(entry);
    if (found.length === before) break;
  }
  return found;
}
