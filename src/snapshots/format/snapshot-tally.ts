import { ByteWriter } from "../../core/byte-writer.ts";
import type { Entry } from "../../core/entry.ts";
import { type Frontier, type Hash, hashBytes, type Hasher } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import { emptyFrontier, frontierRoot } from "../../proofs/merkle/frontier.ts";
import { erlangTag, writeErlangInteger } from "../../proofs/merkle/legacy-leaf.ts";

/** Leaves that wait until they are put into the trees together: whole levels cost less than single nodes. */
const waitingLeavesMax = 4096;

/** What the end of a snapshot says about all of its entries. Holds no entry, and one hash per level of a tree. */
export class SnapshotTally {
  readonly #hasher: Hasher;
  #log: Frontier = emptyFrontier;
  #seed: Frontier = emptyFrontier;
  readonly #logWaiting = new Uint8Array(hashBytes * waitingLeavesMax);
  readonly #seedWaiting = new Uint8Array(hashBytes * waitingLeavesMax);
  #waiting = 0;
  #lamport = 0n;

  constructor(hasher: Hasher) {
    this.#hasher = hasher;
  }

  get count(): number {
    return this.#log.size + this.#waiting;
  }

  /** The largest Lamport time so far. */
  get lamport(): bigint {
    return this.#lamport;
  }

  /** Takes the next entries: their packed content hashes, their packed leaves in the seed profile, their largest Lamport time. */
  add(contentHashes: Uint8Array, seedLeaves: Uint8Array, lamport: bigint): void {
    if (lamport > this.#lamport) this.#lamport = lamport;
    for (let at = 0; at < contentHashes.length;) {
      const room = hashBytes * (waitingLeavesMax - this.#waiting);
      const end = Math.min(contentHashes.length, at + room);
      const offset = hashBytes * this.#waiting;
      this.#logWaiting.set(contentHashes.subarray(at, end), offset);
      this.#seedWaiting.set(seedLeaves.subarray(at, end), offset);
      this.#waiting += (end - at) / hashBytes;
      if (this.#waiting === waitingLeavesMax) this.#extend();
      at = end;
    }
  }

  /** Returns the root in the rfc6962 profile. */
  root(): Hash {
    this.#extend();
    return frontierRoot(this.#log, "rfc6962", this.#hasher);
  }

  seedRoot(): Hash {
    this.#extend();
    return frontierRoot(this.#seed, "seed", this.#hasher);
  }

  #extend(): void {
    const bytes = hashBytes * this.#waiting;
    this.#waiting = 0;
    this.#log = this.#hasher.extend(this.#log, this.#logWaiting.subarray(0, bytes), "rfc6962");
    this.#seed = this.#hasher.extend(this.#seed, this.#seedWaiting.subarray(0, bytes), "seed");
  }
}

/** What a leaf covers beside the context id. Text is UTF-8, integers of 64 bits are two halves. */
interface LegacyLeafFields {
  /** An array that is not written to; it costs less if it is the one of the entry before. */
  readonly key: Uint8Array;
  readonly payload: Uint8Array;
  readonly sequenceHigh: number;
  readonly sequenceLow: number;
  readonly timeHigh: number;
  readonly timeLow: number;
}

/** The leaves of many entries of one context in the seed profile, hashed together. `legacyLeaf` defines them. */
export class LegacyLeaves {
  readonly #hasher: Hasher;
  /** What every term begins with: up to its key. */
  readonly #prefix: Uint8Array;
  /** What the last term began with: up to its payload. Most entries have the key of the one before. */
  #beginning: { readonly key: Uint8Array; readonly bytes: Uint8Array } | undefined;
  #terms = new ByteWriter(64 * 1024);
  /** Where each term ends. */
  #ends: number[] = [];

  constructor(contextId: string, hasher: Hasher) {
    this.#hasher = hasher;
    const list = new ByteWriter().u8(erlangTag.version).u8(erlangTag.list).u32(5);
    this.#prefix = list.u8(erlangTag.binary).text(contextId).u8(erlangTag.binary).copy();
  }

  add(fields: LegacyLeafFields): void {
    const { key, payload } = fields;
    this.#terms.raw(this.#beginningWith(key)).u32(payload.length).raw(payload);
    writeErlangInteger(this.#terms, fields.sequenceHigh, fields.sequenceLow);
    writeErlangInteger(this.#terms, fields.timeHigh, fields.timeLow);
    this.#ends.push(this.#terms.u8(erlangTag.nil).length);
  }

  addErased({ sequence, appendedAtNs }: Pick<Entry, "sequence" | "appendedAtNs">): void {
    const [sequenceHigh, sequenceLow] = [Math.floor(sequence / 2 ** 32), sequence % 2 ** 32];
    const [timeHigh, timeLow] = [Number(appendedAtNs >> 32n), Number(BigInt.asUintN(32, appendedAtNs))];
    this.add({ key: nothing, payload: nothing, sequenceHigh, sequenceLow, timeHigh, timeLow });
  }

  #beginningWith(key: Uint8Array): Uint8Array {
    if (this.#beginning?.key === key) return this.#beginning.bytes;
    const bytes = new ByteWriter().raw(this.#prefix).u32(key.length).raw(key).u8(erlangTag.binary).copy();
    this.#beginning = { key, bytes };
    return bytes;
  }

  /** Returns the packed leaves of the entries added since the last call. */
  take(): Uint8Array {
    const terms = this.#terms.view();
    let start = 0;
    const messages = this.#ends.map((end) => {
      const term = terms.subarray(start, end);
      start = end;
      return term;
    });
    const leaves = this.#hasher.sha256Many(messages);
    this.#ends = [];
    // What a single large entry took is not kept for the small ones after it.
    if (terms.length > 2 * limits.snapshotBlockBytes) this.#terms = new ByteWriter(64 * 1024);
    else this.#terms.reset();
    return leaves;
  }
}

const nothing = new Uint8Array(0);
