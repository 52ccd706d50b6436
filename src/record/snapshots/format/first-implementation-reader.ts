/**
 * Snapshots of the first implementation, versions 1 and 2: an Erlang external term, perhaps packed.
 *
 * ```
 * 131 · term                                    or 131 · 80 · u32 length of the term · zlib stream of it
 * term    = map of version, context_id, entries, sequence and, in version 2, merkle_root
 * entries = list of maps of id, key, payload, sequence, appended_at_ns, metadata, lamport_clock, content_hash
 * ```
 *
 * The root of version 2 covers context_id, and key, payload, sequence and appended_at_ns of every entry.
 * It does not cover id, metadata and lamport_clock: nothing shows whether these are as they were.
 *
 * @module
 */

import { ByteWriter } from "../../../core/byte-writer.ts";
import { encodeEntry } from "../../../core/entry-wire.ts";
import { entryBytes, leafInput } from "../../../core/entry.ts";
import { asError, type LedgerError, quote } from "../../../core/errors.ts";
import { hex } from "../../../core/hex.ts";
import { limits } from "../../../core/limits.ts";
import type { Inflate } from "../../../core/ports.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { legacyLeaf } from "../../../core/merkle/legacy-leaf.ts";
import { ErlangTerm, outerMap } from "./erlang-term.ts";
import { readFirstImplementationEntry } from "./first-implementation-entry.ts";
import type { LoadReaderOptions, LoadSummary } from "./load-reader.ts";
import { createSeenIds, type SeenIds } from "./seen-ids.ts";
import { EntryCopier, type LoadedEntry } from "./snapshot-entry.ts";
import { damagedSnapshot, snapshotError, snapshotRootMismatch, truncatedSnapshot } from "./snapshot-error.ts";
import { SnapshotTally } from "./snapshot-tally.ts";

/** The first byte of every Erlang external term. */
export const erlangTermTag = 131;

type FirstImplementationReaderOptions = Omit<LoadReaderOptions, "zstd">;

type Batches<Result> = Generator<readonly LoadedEntry[], Result, undefined>;

/** Holds the snapshot, at most 64 MiB packed and unpacked, until it is whole. */
export class FirstImplementationReader {
  header: Pick<OuterMap, "contextId"> | undefined;
  readonly #options: FirstImplementationReaderOptions;
  #held = new ByteWriter(64 * 1024);

  constructor(options: FirstImplementationReaderOptions) {
    this.#options = options;
  }

  *push(chunk: Uint8Array): Batches<void> {
    const bytes = this.#held.length + chunk.length;
    if (bytes > limits.answerBytesMax) throw oversizedFirstSnapshot("packed", bytes);
    this.#held.raw(chunk);
    yield [];
  }

  *finish(): Batches<LoadSummary> {
    const term = termOf(this.#held.view(), this.#options.inflate);
    // What was packed is needed no more.
    this.#held = new ByteWriter(0);
    yield [];
    const outer = yield* readOuterMap(term);
    if (outer.version === 1 && !this.#options.allowUnverified) {
      const message = "Snapshot is version 1, which has no root: nothing shows that its entries are right";
      const remedy = "set allow_unverified if you trust where it comes from";
      const facts = { reason: "SNAPSHOT_UNVERIFIED", field: "allow_unverified", value: 1, remedy };
      throw snapshotError(message, facts);
    }
    this.header = outer;
    const tally = new SnapshotTally(this.#options.hasher);
    const ids = createSeenIds(this.#options.hasher);
    yield* this.#entries(term, outer, tally, ids);
    const seedRoot = tally.seedRoot();
    if (outer.root !== undefined && !sameBytes(outer.root, seedRoot)) {
      const said = hex(outer.root);
      throw snapshotRootMismatch("snapshot", { profile: "seed", said, computed: hex(seedRoot) });
    }
    const unverified = outer.root === undefined;
    return { count: tally.count, root: tally.root(), seedRoot, unverified, hasAllIds: ids.isComplete };
  }

  /** Yields the entries in batches, each verified against the hash it was stored with. */
  *#entries(term: ErlangTerm, outer: OuterMap, tally: SnapshotTally, ids: SeenIds): Batches<void> {
    const { contextId, contextIdBytes } = outer;
    const { hasher } = this.#options;
    let batch: LoadedEntry[] = [];
    let batchBytes = 0;
    term.at = outer.entriesAt;
    const copier = EntryCopier.between(contextId, this.#options.into, hasher);
    for (let sequence = 1; sequence <= outer.count; sequence += 1) {
      term.subject = `entry ${sequence}`;
      const { entry, idBytes, storedHash } = readFirstImplementationEntry(term, { sequence, contextIdBytes });
      if (!ids.add(idBytes, 0, idBytes.length)) throw term.damaged("has the id of an entry before it");
      const hashed = leafInput(contextId, entry, hasher);
      const contentHash = hasher.sha256Many([hashed]);
      const leaf = legacyLeaf(contextId, entry, hasher);
      tally.add(contentHash, leaf, entry.lamport);
      if (storedHash !== undefined && !sameBytes(storedHash, leaf))
        throw term.damaged(`has the content_hash of another entry, ${hex(storedHash.subarray(0, 32))}`);
      const { key, appendedAtNs, lamport } = entry;
      const copy = copier?.copy(sequence, hashed);
      const named = {
        id: copy?.id ?? entry.id,
        contentHash: copy ? hasher.sha256Many([copy.leaf]) : contentHash,
      };
      const wire = encodeEntry({ ...entry, id: named.id });
      batch.push({ sequence, key, appendedAtNs, lamport, wire, bytes: entryBytes(entry), ...named });
      batchBytes += entry.payload.length;
      if (batch.length < limits.snapshotTurnEntries && batchBytes < limits.snapshotBlockBytes) continue;
      yield batch;
      batch = [];
      batchBytes = 0;
    }
    term.subject = outerMap;
    if (outer.count > 0) term.endOfList("entries");
    if (batch.length > 0) yield batch;
  }
}

/** Returns the term of a snapshot, unpacked. */
function termOf(blob: Uint8Array, inflate: Inflate): ErlangTerm {
  if (blob[1] !== packedTag) {
    return new ErlangTerm(blob, 1, (part) => truncatedSnapshot(blob.length, part));
  }
  if (blob.length < packedHeaderBytes) throw truncatedSnapshot(blob.length, "its header");
  const termBytes = new DataView(blob.buffer, blob.byteOffset).getUint32(2);
  if (termBytes > limits.answerBytesMax) throw oversizedFirstSnapshot("unpacked", termBytes);
  let term: Uint8Array;
  try {
    term = inflate(blob.subarray(packedHeaderBytes), termBytes);
  } catch (error) {
    const reason = asError(error).message;
    throw damagedSnapshot(`it cannot be unpacked: ${reason}`, { cause: error });
  }
  return new ErlangTerm(term, 0, (part) => damagedSnapshot(`its term ends in ${part}`));
}

const packedTag = 80;
const packedHeaderBytes = 6;

interface OuterMap {
  readonly version: 1 | 2;
  readonly contextId: string;
  readonly contextIdBytes: number;
  readonly count: number;
  /** Where the first entry begins. */
  readonly entriesAt: number;
  /** Of the seed profile; version 1 has none. */
  readonly root: Uint8Array | undefined;
}

/** Reads everything but the entries. The fields come in any order, so the version may be the last. */
function* readOuterMap(term: ErlangTerm): Batches<OuterMap> {
  const places = yield* placesOf(term);
  const version = readVersion(term, places);
  for (const name of places.keys()) {
    if (!fieldsOf[version].includes(name))
      throw term.damaged(`has the field ${quote(name)}, which version ${version} has not`);
  }
  const id = moveTo(term, places, "context_id").binary("context_id");
  if (id.length > limits.contextIdBytesMax)
    throw term.damaged(`has a context_id of ${id.length} bytes, over ${limits.contextIdBytesMax}`);
  const root = version === 2 ? readRoot(term, places) : undefined;
  const sequence = moveTo(term, places, "sequence").integer("sequence");
  const count = moveTo(term, places, "entries").elements("entries");
  const entriesAt = term.at;
  if (sequence !== BigInt(count)) throw term.damaged(`has sequence ${sequence} and ${count} entries`);
  const contextId = term.text("context_id", id);
  return { version, contextId, contextIdBytes: id.length, count, entriesAt, root };
}

const fieldsOf: Readonly<Record<1 | 2, readonly string[]>> = {
  1: ["version", "context_id", "entries", "sequence"],
  2: ["version", "context_id", "entries", "sequence", "merkle_root"],
};
/** Fields of the outer map that are looked at before its version is known. */
const fieldsMax = 64;

/** Returns where each value of the outer map begins, having checked that it is the only thing there is. */
function* placesOf(term: ErlangTerm): Batches<Map<string, number>> {
  const pairs = term.pairs("snapshot");
  if (pairs > fieldsMax) throw term.damaged(`has ${pairs} fields`);
  const places = new Map<string, number>();
  for (let left = pairs; left > 0; left -= 1) {
    const name = term.atom("name of a field");
    if (places.has(name)) throw term.damaged(`has ${quote(name)} twice`);
    places.set(name, term.at);
    for (const _ of term.skip()) yield [];
  }
  if (!term.isAtEnd) throw damagedSnapshot(`it continues after the end of its term at byte ${term.at}`);
  return places;
}

/** Returns the term, whose next value is then that of the field. */
function moveTo(term: ErlangTerm, places: ReadonlyMap<string, number>, name: string): ErlangTerm {
  const at = places.get(name);
  if (at === undefined) throw term.damaged(`has no ${name}`);
  term.at = at;
  return term;
}

function readVersion(term: ErlangTerm, places: ReadonlyMap<string, number>): 1 | 2 {
  const version = moveTo(term, places, "version").integer("version");
  if (version === 1n) return 1;
  if (version === 2n) return 2;
  const only = "and only versions 1 and 2 can be loaded";
  throw snapshotError(`Snapshot is an Erlang external term of version ${version}, ${only}`, {
    reason: "SNAPSHOT_VERSION_UNSUPPORTED",
    value: version,
    limit: 2,
    remedy: "take the snapshot with a server that writes version 3",
  });
}

function readRoot(term: ErlangTerm, places: ReadonlyMap<string, number>): Uint8Array {
  if (!places.has("merkle_root")) throw rootMissing();
  moveTo(term, places, "merkle_root");
  if (term.skipNil()) throw rootMissing();
  const root = term.binary("merkle_root");
  if (root.length !== 32) throw term.damaged(`has a merkle_root of ${root.length} bytes, not 32`);
  return root;
}

function rootMissing(): LedgerError {
  const message = "Snapshot is version 2 and has no merkle_root: nothing shows that its entries are right";
  const remedy = "do not trust this snapshot; take or transfer it again";
  return snapshotError(message, { reason: "SNAPSHOT_ROOT_MISSING", remedy });
}

function oversizedFirstSnapshot(what: "packed" | "unpacked", value: number): LedgerError {
  const limit = limits.answerBytesMax;
  const said = `Snapshot is version 1 or 2 and has at least ${value} bytes ${what}`;
  const remedy = "read the entries with the first implementation and append them here";
  return snapshotError(`${said}, at most ${limit} are allowed`, {
    reason: "SNAPSHOT_LIMIT",
    value,
    limit,
    remedy,
  });
}
