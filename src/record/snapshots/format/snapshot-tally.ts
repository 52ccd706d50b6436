import { ByteWriter } from "../../../core/byte-writer.ts";
import type { Entry } from "../../../core/entry.ts";
import { type Frontier, type Hash, hashBytes, type Hasher } from "../../../core/hasher.ts";
import { emptyFrontier, frontierRoot } from "../../../core/merkle/frontier.ts";
import {
  erlangTag,
  type LegacyNumbers,
  legacyNumbers,
  termEndBytesMax,
  writeTermEnd,
} from "../../../core/merkle/legacy-leaf.ts";
import { PrefixedMessage } from "./prefixed-message.ts";
import { copyBytes, writeU32 } from "./record-wire.ts";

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

  /** Takes the next entry. */
  add(contentHash: Hash, seedLeaf: Hash, lamport: bigint): void {
    if (lamport > this.#lamport) this.#lamport = lamport;
    this.#logWaiting.set(contentHash, hashBytes * this.#waiting);
    this.#seedWaiting.set(seedLeaf, hashBytes * this.#waiting);
    this.#waiting += 1;
    if (this.#waiting === waitingLeavesMax) this.#extend();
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

/** The leaves of one context in the seed profile, from bytes that were not decoded. `legacyLeaf` defines them. */
export class LegacyLeaves {
  /** Every term begins alike, up to its key. */
  readonly #term: PrefixedMessage;

  constructor(contextId: string, hasher: Hasher) {
    const list = new ByteWriter().u8(erlangTag.version).u8(erlangTag.list).u32(5);
    this.#term = new PrefixedMessage(
      list.u8(erlangTag.binary).text(contextId).u8(erlangTag.binary).view(),
      hasher,
    );
  }

  of(key: Uint8Array, payload: Uint8Array, numbers: LegacyNumbers): Hash {
    const term = this.#term.begin(4 + key.length + 1 + 4 + payload.length + termEndBytesMax);
    const keyEnd = copyBytes(term, writeU32(term, this.#term.start, key.length), key, 0, key.length);
    term[keyEnd] = erlangTag.binary;
    const payloadAt = writeU32(term, keyEnd + 1, payload.length);
    term.set(payload, payloadAt);
    return this.#term.digest(writeTermEnd(term, payloadAt + payload.length, numbers));
  }

  ofErased(entry: Pick<Entry, "sequence" | "appendedAtNs">): Hash {
    return this.of(nothing, nothing, legacyNumbers(entry));
  }
}

const nothing = new Uint8Array(0);
