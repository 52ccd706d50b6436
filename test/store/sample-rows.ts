import { createHash } from "node:crypto";
import type {
  Commit,
  Head,
  NewRow,
  NewSubtree,
  Store,
  Tombstone,
} from "../../src/record/ledger/store-port.ts";
import { tombstoneId } from "../../src/record/store/erasure-tables.ts";

/** The entry file of the Worker that writes the ledger file. */
export const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);

/** A page from the beginning of a log, without the log. */
export const wholeLog = { after: 0, through: 2 ** 50, entriesMax: 512, bytesMax: 2 ** 20 };

export interface RowOptions {
  readonly key?: string;
  readonly id?: string;
  /** A wire of this size does not compress. */
  readonly wireBytes?: number;
}

/** Returns a row whose bytes are told by its log and sequence. */
export function sampleRow(log: number, sequence: number, options: RowOptions = {}): NewRow {
  const seed = (log * 31 + sequence) % 251;
  return {
    log,
    sequence,
    key: options.key ?? "facts",
    findableId: options.id,
    contentHash: new Uint8Array(32).fill(seed),
    wire:
      options.wireBytes === undefined
        ? new Uint8Array(16).fill(seed)
        : noise(log * 7919 + (sequence % noiseBytes) * options.wireBytes, options.wireBytes).fill(seed, 0, 1),
  };
}

/** More than the window of zstd at level 1. */
const noiseBytes = 2 ** 20;
let noiseCycle: Uint8Array | undefined;

function noise(offset: number, length: number): Uint8Array {
  noiseCycle ??= createHash("shake128", { outputLength: noiseBytes }).digest();
  const bytes = new Uint8Array(length);
  for (let at = 0, start = offset % noiseBytes; at < length; at += noiseBytes - start, start = 0)
    bytes.set(noiseCycle.subarray(start, start + length - at), at);
  return bytes;
}

/** Returns rows `first` to `last` of a log. */
export function sampleRows(log: number, first: number, last: number, options: RowOptions = {}): NewRow[] {
  return Array.from({ length: last - first + 1 }, (_, index) => sampleRow(log, first + index, options));
}

/** Returns the true root of 256 rows of `sampleRow`, which a merge computes too. */
export function sampleSubtree(log: number, index: number): NewSubtree {
  const sha256 = (...parts: Uint8Array[]): Uint8Array =>
    new Uint8Array(createHash("sha256").update(Buffer.concat(parts)).digest());
  const rootOf = (first: number, count: number): Uint8Array =>
    count === 1
      ? sampleRow(log, first).contentHash
      : sha256(Uint8Array.of(1), rootOf(first, count / 2), rootOf(first + count / 2, count / 2));
  return { log, level: 1, index, root: rootOf(256 * index + 1, 256) };
}

/** Returns the tombstone of a row of `sampleRow`. */
export function sampleTombstone(log: number, sequence: number, id?: string): Tombstone {
  const { contentHash } = sampleRow(log, sequence);
  const findableId = id && Buffer.from(tombstoneId(id)).toString();
  return { sequence, contentHash, wire: new Uint8Array(40).fill(255), findableId, freedBytes: 16 };
}

/** Returns the pending erasures as CONTEXT@SEQUENCE. */
export async function pendingOf(store: Store): Promise<string[]> {
  const pending = await store.pendingErasures({ log: 0, sequence: 0 }, 100);
  return pending.map(({ contextId, sequence }) => `${contextId}@${sequence}`);
}

export function sampleHead(log: number, latest: number): Head {
  return {
    log,
    latest,
    lamport: BigInt(latest) * 2n,
    appendedAtNs: 1_700_000_000_000_000_000n + BigInt(latest),
    bytes: latest * 16,
    createdAtNs: 1_700_000_000_000_000_000n,
  };
}

/** Returns the commit that moves a context from `from` to `latest` entries of the same log. */
export function sampleAppend(contextId: string, from: Head | undefined, log: number, latest: number): Commit {
  return {
    rows: sampleRows(log, (from?.latest ?? 0) + 1, latest),
    heads: [{ contextId, from, to: sampleHead(log, latest) }],
  };
}

/** Returns the commits that put the first rows of a context into the table `block`, as a load does. */
export function sampleLoad(contextId: string, rows: readonly NewRow[]): Commit[] {
  const to = sampleHead(rows[0]?.log ?? 0, rows.length);
  return [
    { rows, heads: [] },
    { rows: [], heads: [{ contextId, from: undefined, to }] },
  ];
}

/** Appends `count` entries to a context and returns its new head. Throws unless it was committed. */
export async function append(
  store: Store,
  contextId: string,
  count: number,
  options: RowOptions = {},
): Promise<Head> {
  const from = await store.head(contextId);
  const log = from?.log ?? store.newLog();
  const to = sampleHead(log, (from?.latest ?? 0) + count);
  const rows = sampleRows(log, (from?.latest ?? 0) + 1, to.latest, options);
  const outcome = await store.commit({ rows, heads: [{ contextId, from, to }] });
  if (outcome.kind !== "committed") throw new Error(`commit: ${outcome.kind}`);
  return to;
}

/** Returns the sequences of a log, page by page. */
export async function sequencesOf(store: Store, log: number): Promise<number[]> {
  const sequences: number[] = [];
  for (;;) {
    const after = sequences.at(-1) ?? 0;
    const page = await store.read({ ...wholeLog, log, after });
    if (page.length === 0) return sequences;
    sequences.push(...page.map(({ sequence }) => sequence));
  }
}
