import { verifiedHash } from "../../client/verified-history.ts";
import { recordedErasure } from "../../core/erasure.ts";
import { Unrecorded } from "../../core/unrecorded.ts";
import { type Hasher, hashBytes } from "../../core/hasher.ts";
import { BarLine, countLine } from "../progress.ts";
import type { Session } from "../session.ts";
import type { DiskTree } from "./disk-tree.ts";
import type { Folder } from "./folder.ts";
import { csvHeader, entryLines } from "./lines.ts";
import { mismatch } from "./mismatch.ts";

/** What the parts of an export work with. */
export interface Job {
  readonly session: Session;
  readonly hasher: Hasher;
  readonly folder: Folder;
  readonly contextId: string;
}

/** Writes the first `size` entries and adds them to `tree`. Returns how many of them are erased. */
export async function writeEntries(job: Job, size: number, tree: DiskTree): Promise<number> {
  const { session, hasher, folder, contextId } = job;
  await using jsonFile = await folder.create("entries.jsonl");
  await using csvFile = await folder.create("entries.csv");
  await using bar = new BarLine(session.io.stderr);
  await csvFile.add(csvHeader);
  const unrecorded = new Unrecorded();
  let erased = 0;
  for await (const entry of session.client.get(contextId, { limit: size, signal: session.signal })) {
    const sequence = tree.size + 1;
    if (entry.sequence !== BigInt(sequence) || entry.contentHash.length !== hashBytes)
      throw mismatch("entries", `the server sent something else in the place of entry ${sequence}`);
    if (entry.erased === undefined) {
      tree.add(verifiedHash(contextId, entry, hasher));
      const { key, payload, metadata } = entry;
      const erasure = recordedErasure({ key, payload, sequence, metadata: Object.entries(metadata) });
      if (erasure !== undefined) unrecorded.cover(erasure);
    } else {
      tree.add(entry.contentHash);
      unrecorded.add(sequence);
      erased += 1;
    }
    const { json, csv } = entryLines(entry);
    await jsonFile.add(json);
    await csvFile.add(csv);
    await bar.draw((seconds) => countLine({ done: sequence, total: size, seconds }));
  }
  if (tree.size !== size)
    throw mismatch("entries", `the server has signed ${size} entries, and sent ${tree.size}`);
  if (unrecorded.first !== undefined)
    throw mismatch(
      "erasure",
      `entry ${unrecorded.first} is erased, and none of the ${size} signed entries records that`,
      "if it was erased during the export, export again",
    );
  await jsonFile.end();
  await csvFile.end();
  return erased;
}
