/**
 * Reads the entries of a chain in runs of adjacent ones, and keeps the hashes of each run for the proofs.
 *
 * @module
 */

import { type EntryReference, referenceText } from "../core/causes.ts";
import type { Entry, ErasedMark } from "../core/entry.ts";
import { accountsFor, erasureKey, recordedErasure } from "../core/erasure.ts";
import type { Hash } from "../core/hasher.ts";
import { limits } from "../core/limits.ts";
import { checkChainBound } from "../core/tlog/chain-file.ts";
import { inLanes } from "../system/in-lanes.ts";
import { type LedgerEntry, storedFields } from "./entry.ts";
import type { LedgerClient } from "./ledger-client.ts";
import type { Run } from "./run-paths.ts";

export interface ReadEntry extends Entry {
  readonly contextId: string;
  readonly contentHash: Hash;
  readonly run: Run;
}

/** Reading this many unrelated entries between two of the chain is cheaper than further calls. */
const gapMax = 8;
export const callsMax = 8;

export class ChainReader {
  readonly #client: Pick<LedgerClient, "get">;
  readonly #signal: AbortSignal;
  readonly #entries = new Map<string, ReadEntry>();
  #payloadBytes = 0;

  constructor(client: Pick<LedgerClient, "get">, signal: AbortSignal) {
    this.#client = client;
    this.#signal = signal;
  }

  /** Returns an entry that was read. */
  at(reference: EntryReference): ReadEntry | undefined {
    return this.#entries.get(referenceText(reference));
  }

  async read(references: readonly EntryReference[]): Promise<void> {
    await inLanes(runsOf(references), callsMax, async ({ contextId, first, last, wanted }) => {
      const run = { first, leaves: [] as Hash[] };
      const range = { after: BigInt(first - 1), limit: last - first + 1, signal: this.#signal };
      for await (const entry of this.#client.get(contextId, range)) {
        // A view would keep the whole page in memory.
        run.leaves.push(new Uint8Array(entry.contentHash));
        if (wanted.has(Number(entry.sequence))) this.#keep(contextId, entry, run);
      }
    });
  }

  /** Returns the entry that records an erasure; undefined if the context has none. */
  async erasureRecord(
    { contextId, sequence }: EntryReference,
    mark: ErasedMark,
  ): Promise<ReadEntry | undefined> {
    const known = this.at({ contextId, sequence: Number(mark.recordSequence) });
    if (known !== undefined && accountsFor(recordedErasure(known), sequence, mark)) return known;
    // A record that was re-appended after a fork is elsewhere than the entry says.
    const range = { after: BigInt(sequence), key: erasureKey, signal: this.#signal };
    for await (const entry of this.#client.get(contextId, range)) {
      if (!accountsFor(recordedErasure(storedFields(entry)), sequence, mark)) continue;
      const first = Number(entry.sequence);
      return (
        this.at({ contextId, sequence: first }) ??
        this.#keep(contextId, entry, { first, leaves: [entry.contentHash] })
      );
    }
    return undefined;
  }

  #keep(contextId: string, entry: LedgerEntry, run: Run): ReadEntry {
    this.#payloadBytes += entry.payload.length;
    // The file has them in base64.
    checkChainBound((this.#payloadBytes * 4) / 3, limits.chainBytesMax, "bytes");
    const [payload, contentHash] = [new Uint8Array(entry.payload), new Uint8Array(entry.contentHash)];
    const read = { ...storedFields(entry), payload, contextId, contentHash, run };
    this.#entries.set(referenceText(read), read);
    return read;
  }
}

interface WantedRun {
  readonly contextId: string;
  readonly first: number;
  last: number;
  readonly wanted: Set<number>;
}

function runsOf(references: readonly EntryReference[]): WantedRun[] {
  const runs: WantedRun[] = [];
  const newest = new Map<string, WantedRun>();
  for (const { contextId, sequence } of [...references].sort((a, b) => a.sequence - b.sequence)) {
    let run = newest.get(contextId);
    if (run === undefined || sequence - run.last > gapMax + 1) {
      run = { contextId, first: sequence, last: sequence, wanted: new Set() };
      runs.push(run);
      newest.set(contextId, run);
    }
    run.last = sequence;
    run.wanted.add(sequence);
  }
  return runs;
}
