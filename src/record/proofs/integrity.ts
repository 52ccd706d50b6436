/**
 * What the ledger can prove, as its callers see it. Every failure is a LedgerError.
 *
 * @module
 */

import type { LedgerError } from "../../core/errors.ts";
import type { Hash, ProfileName } from "../../core/hasher.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { ConsistencyProof } from "../../core/merkle/consistency-proof.ts";
import type { InclusionProof } from "../../core/merkle/inclusion-proof.ts";

/** A context's log, or the node's log of logs. */
export type LogName = { readonly kind: "context"; readonly contextId: string } | { readonly kind: "node" };

export interface TreeHead {
  readonly size: number;
  readonly root: Hash;
}

/** The index of the leaf is the entry's sequence - 1. */
export type Inclusion = InclusionProof;
export type Consistency = ConsistencyProof;

export interface SignedCheckpoint extends TreeHead {
  readonly origin: string;
  /** A signed note. [C2SP tlog-checkpoint](https://c2sp.org/tlog-checkpoint) */
  readonly note: string;
}

/** All that an evidence file is made of. */
export interface Evidence {
  /** In the tree of the checkpoint. */
  readonly inclusion: Inclusion;
  /** The bytes that, after a 0x00, hash to the leaf. */
  readonly record: Uint8Array;
  readonly checkpoint: SignedCheckpoint;
}

/** A context's newest leaf in the log of logs. */
export interface ContextEvidence extends Evidence {
  readonly generation: number;
  /** What the leaf says of the context. */
  readonly head: TreeHead;
}

/** Whose checkpoint witnesses have cosigned in evidence: that of the log of logs, that of the context, or none. */
export type Cosigned = "log" | "context" | "none";

/** An evidence file, and the policy that it meets. */
export interface CosignedEvidence {
  readonly evidence: string;
  readonly policy: string;
}

export interface ExtractSeal {
  /** A signed note, under the origin of this node's log of logs. */
  readonly note: string;
  /** The verifier keys of that log. */
  readonly keys: readonly string[];
}

/** What a verification tells on its way; `result` comes last. */
export type VerifyStep =
  | { readonly kind: "progress"; readonly verified: number; readonly total: number }
  /** `sequence` is 0 if it is the tree above the entries. */
  | { readonly kind: "damage"; readonly sequence: number; readonly detail: string }
  | { readonly kind: "result"; readonly head: TreeHead; readonly damaged: number };

export interface Tile {
  readonly bytes: Uint8Array;
  /** True if it has all 256 elements and so never changes. */
  readonly isFull: boolean;
}

/** Sizes and sequences are as clients send them; those that a log does not have answer OUT_OF_RANGE. */
export interface Integrity {
  /** `size` undefined means the newest. */
  treeHead(log: LogName, size: bigint | undefined, profile: ProfileName, holder?: Holder): Promise<TreeHead>;
  inclusion(
    contextId: string,
    sequence: bigint,
    size: bigint | undefined,
    profile: ProfileName,
    holder?: Holder,
  ): Promise<Inclusion>;
  /** Proves an entry in the tree of a checkpoint made now. */
  evidence(contextId: string, sequence: bigint): Promise<Evidence>;
  /**
   * `known` is a signed checkpoint that the client has of the log. If this node signed it and has another history, that
   * is said instead, and nothing of the log is signed any more under its origin.
   */
  consistency(
    log: LogName,
    firstSize: bigint,
    secondSize: bigint | undefined,
    known?: string,
  ): Promise<Consistency>;
  /** Signs the newest state; what is signed is on disk before. */
  checkpoint(log: LogName): Promise<SignedCheckpoint>;
  contextEvidence(contextId: string): Promise<ContextEvidence>;
  /** Proves an entry below a cosigned checkpoint; with `none` below one of the log of logs that is made now. */
  cosignedEvidence(
    contextId: string,
    sequence: bigint,
    cosigned: Cosigned,
    holder?: Holder,
  ): Promise<CosignedEvidence>;
  /** Signs the reading of an extract that this server has selected. Never call it with a client's text. */
  sealExtract(reading: string): Promise<ExtractSeal>;
  /** Hashes everything anew, at most one page in memory. Ends early when `signal` fires. */
  verify(log: LogName, signal: AbortSignal | undefined, holder?: Holder): AsyncGenerator<VerifyStep, void>;
  /** The origin of a log and every key that ever signed, newest first, as signed-note verifier keys. */
  verifierKeys(log: LogName): Promise<{ readonly origin: string; readonly keys: readonly string[] }>;
  /**
   * Returns hashes of a tile, packed: `width` of them from the beginning of tile `index` on `level`. NOT_FOUND beyond the
   * size that was signed last. [C2SP tlog-tiles](https://c2sp.org/tlog-tiles)
   */
  tile(log: LogName, tile: { level: number; index: number; width: number }): Promise<Tile>;
  /** Returns the entry bundle of `width` records, each with its u16 length in front. NOT_FOUND like `tile`. */
  entryBundle(log: LogName, bundle: { index: number; width: number }): Promise<Tile>;
}

/** Signs checkpoints with the keys of this node. */
export interface CheckpointSigner {
  /** Set while `sign` refuses every new state. */
  readonly refusal?: LedgerError | undefined;
  /** What origins begin with: `<log name>/<node name>`. */
  readonly logName: string;
  /**
   * Returns the signed note of a checkpoint body, with one signature per active key, newest first; the name of each key is
   * the origin. Rejects with LedgerError if no key can be read.
   */
  sign(origin: string, body: string): Promise<string>;
  /** Returns every key that ever signed under `origin`, newest first, as verifier keys. */
  verifierKeys(origin: string): Promise<readonly string[]>;
  /** Tells whether one of these keys signed a note under `origin`. Throws INVALID_ARGUMENT if it is none. */
  hasSigned(origin: string, note: string): boolean;
  /** Learns that the ledger has not, or not any more, what was signed here. */
  contradicted(): void;
}

/** What the verification of a data directory tells on its way. */
export type DataStep =
  /** `total` is the number of entries and head records, 0 as long as it is not known. */
  | { readonly kind: "progress"; readonly verified: number; readonly total: number }
  /** One context, or the log of logs, is done. */
  | { readonly kind: "log"; readonly log: DataLog; readonly size: number; readonly root: Hash }
  /** `sequence` is 0 if it is no single entry. */
  | { readonly kind: "damage"; readonly log: DataLog; readonly sequence: number; readonly detail: string }
  | {
      readonly kind: "result";
      readonly contexts: number;
      readonly entries: number;
      readonly damaged: number;
    };

/** What a finding is about: a log, or the file itself. */
export type DataLog = LogName | { readonly kind: "file" };

/** What can be done to the keys of a data directory. */
export type KeyChange = "make" | "rotate" | "retire" | "restored";

/** The origin of a log and the keys it is signed with, newest first, as signed-note verifier keys. */
export interface LogKeys {
  readonly origin: string;
  readonly keys: readonly string[];
}

export interface ChangedKeys {
  /** What happened; `unchanged` if it was as asked before. */
  readonly outcome: "made" | "rotated" | "retired" | "restored" | "unchanged";
  /** Of the log of logs; undefined as long as the node has no name, which it gets from its first server. */
  readonly log: LogKeys | undefined;
}
