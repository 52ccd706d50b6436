/**
 * Makes evidence of an entry and of all entries that led to it.
 *
 * @module
 */

import { type Cause, causesOf, referenceText } from "../core/causes.ts";
import { recordOf } from "../core/entry.ts";
import { quote } from "../core/errors.ts";
import type { Hash, Hasher } from "../core/hasher.ts";
import { limits } from "../core/limits.ts";
import { refused } from "../core/reasons.ts";
import { sameBytes } from "../core/same-bytes.ts";
import { type Claim, formatChain, type UnprovenCause } from "../core/tlog/chain-file.ts";
import { linkOf } from "../core/tlog/open-chain.ts";
import { inLanes } from "../system/in-lanes.ts";
import type { EntryReference } from "./causes.ts";
import { callsMax, ChainReader, type ReadEntry } from "./chain-reader.ts";
import { provenChain, type ProvenChain, treeOf } from "./chain.ts";
import type { LedgerClient } from "./ledger-client.ts";
import type { Source } from "./make-evidence.ts";
import { type Run, runPaths } from "./run-paths.ts";
import { type ProveOptions, twoStepEvidence } from "./when-cosigned.ts";
import type { LinkedEntry } from "./why.ts";

export interface ProveChainOptions extends ProveOptions {
  /** 1 to 10,000 links from the entry: 10,000 unless given. */
  readonly depth?: number | undefined;
  /** 1 to 10,000 entries, with the first: 10,000 unless given. */
  readonly limit?: number | undefined;
}

export interface MadeChain {
  /** The file. */
  readonly text: string;
  /** Verified with the keys that the server names. Look at `complete`. */
  readonly chain: ProvenChain;
}

type ChainClient = Pick<LedgerClient, "why" | "get" | "integrity">;

interface Members {
  /** The subject first. Erasure records are among them. */
  readonly entries: readonly ReadEntry[];
  readonly erased: readonly (ReadEntry & { readonly recordSequence: number })[];
  readonly unproven: readonly UnprovenCause[];
}

/** Returns evidence of a chain, which `verifyChain` checks offline. A cause that cannot be proven is listed in `chain.unproven`. */
export async function proveChain(
  client: ChainClient,
  entry: EntryReference,
  options: ProveChainOptions,
): Promise<MadeChain> {
  const { hasher, depth = limits.walkDepthMax, limit = limits.walkEntriesMax } = options;
  const source = { client, signal: options.signal ?? new AbortController().signal };
  const walk = await client.why(entry, { depth, limit, signal: source.signal });
  const reader = new ChainReader(client, source.signal);
  await reader.read(walk.entries.flatMap(placesToRead));
  const subject = subjectOf(walk.entries[0], reader);
  const { entries, erased, unproven } = await membersOf(subject, walk.entries, reader);

  // The tree that has a context's newest entry has the others too.
  const newest = new Map<string, number>();
  for (const { contextId, sequence } of entries)
    newest.set(contextId, Math.max(sequence, newest.get(contextId) ?? 0));
  // Evidence in two steps also without witnesses, so that one key of each node verifies all contexts.
  const made = await inLanes([...newest], callsMax, ([contextId, sequence]) =>
    twoStepEvidence(source, { contextId, sequence: BigInt(sequence) }, options),
  );
  const contexts = made.map(({ proven }) => proven);
  const sizes = new Map(contexts.map(treeOf).map(({ contextId, size }) => [contextId, size]));
  const pathOf = await pathsOf(source, [...entries, ...erased], sizes, hasher);

  const file = {
    subject,
    evidence: made.map(({ text }) => text),
    entries: entries.map((read) => ({
      record: recordOf(read.contextId, read, hasher),
      payload: read.payload,
      hashes: pathOf(read),
    })),
    erased: erased.map((read) => ({ ...read, hashes: pathOf(read) })),
    unproven,
  };
  return { text: formatChain(file), chain: provenChain(file, contexts, hasher) };
}

function placesToRead({
  context: contextId,
  sequence,
  state,
  erased,
}: LinkedEntry): { contextId: string; sequence: number }[] {
  if (state !== "stored" && state !== "erased") return [];
  const sequences = erased === undefined ? [Number(sequence)] : [Number(sequence), erased.record];
  return sequences.map((each) => ({ contextId, sequence: each }));
}

function subjectOf(first: LinkedEntry | undefined, reader: ChainReader): ReadEntry {
  const subject = first && reader.at({ contextId: first.context, sequence: Number(first.sequence) });
  if (subject === undefined) throw new Error("the server did not return the entry; nothing was written");
  if (subject.erased === undefined) return subject;
  throw refused("ENTRY_ERASED", `${quote(referenceText(subject))} was erased, and its causes with it`, {
    remedy: `prove its erasure record, entry ${subject.erased.recordSequence}`,
  });
}

/** Follows the links of the entries as they were read: one may have been erased since the walk. */
async function membersOf(
  subject: ReadEntry,
  walked: readonly LinkedEntry[],
  reader: ChainReader,
): Promise<Members> {
  const states = new Map(
    walked.map(({ hash, context, sequence, state }) => [`${hash} ${context}@${sequence}`, state]),
  );
  const claimOf = (cause: Cause): Claim => {
    const state = states.get(linkOf(cause)) ?? "beyond-bound";
    return state === "stored" || state === "erased" ? "unavailable" : state;
  };
  const entries = new Set([subject]);
  const records = new Set<ReadEntry>();
  const erased: Members["erased"][number][] = [];
  const unproven: UnprovenCause[] = [];
  const seen = new Set<string>();
  for (const effect of entries)
    for (const cause of causesOf(effect)) {
      if (seen.has(linkOf(cause))) continue;
      seen.add(linkOf(cause));
      const found = states.has(linkOf(cause)) ? reader.at(cause) : undefined;
      const read = found && sameBytes(found.contentHash, cause.contentHash) ? found : undefined;
      const record = read?.erased && (await reader.erasureRecord(read, read.erased));
      if (read !== undefined && read.erased === undefined) entries.add(read);
      else if (read !== undefined && record !== undefined) {
        erased.push({ ...read, recordSequence: record.sequence });
        records.add(record);
      } else unproven.push({ ...cause, claim: claimOf(cause) });
    }
  return { entries: [...new Set([...entries, ...records])], erased, unproven };
}

async function pathsOf(
  { client, signal }: Source,
  entries: readonly ReadEntry[],
  sizes: ReadonlyMap<string, number>,
  hasher: Hasher,
): Promise<(entry: ReadEntry) => readonly Hash[]> {
  const runs = new Map(entries.map(({ run, contextId }) => [run, contextId]));
  const paths = new Map<Run, (sequence: number) => Hash[]>();
  await inLanes([...runs], callsMax, async ([run, contextId]) => {
    const size = sizes.get(contextId) ?? 0;
    const ask = async (sequence: number): Promise<readonly Hash[]> => {
      const request = { sequence: BigInt(sequence), treeSize: BigInt(size) };
      return (await client.integrity.proveInclusion(contextId, request, { signal })).proof?.hashes ?? [];
    };
    paths.set(run, await runPaths(run, size, hasher, ask));
  });
  return ({ run, sequence }) => paths.get(run)?.(sequence) ?? [];
}
