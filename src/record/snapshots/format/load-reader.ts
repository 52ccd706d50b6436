import { refused } from "../../../core/reasons.ts";
import { quote } from "../../../core/errors.ts";
import type { Hash, Hasher } from "../../../core/hasher.ts";
import { hex, unhex } from "../../../core/hex.ts";
import { limits } from "../../../core/limits.ts";
import type { Inflate, ZstdDecoder } from "../../../core/ports.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { erlangTermTag, FirstImplementationReader } from "./first-implementation-reader.ts";
import type { LoadedEntry } from "./snapshot-entry.ts";
import { snapshotRootMismatch } from "./snapshot-error.ts";
import type { SnapshotSummary } from "./snapshot-format.ts";
import { SnapshotReader } from "./snapshot-reader.ts";

export interface LoadReaderOptions {
  readonly hasher: Hasher;
  readonly zstd: ZstdDecoder;
  readonly inflate: Inflate;
  /** Entries come with the ids and hashes that they have in this context; by default in their own. */
  readonly into?: string | undefined;
  /** Accept version 1, which has no root. */
  readonly allowUnverified: boolean;
}

type Roots = Pick<SnapshotSummary, "count" | "root" | "seedRoot">;

/** What all entries of a snapshot amount to. */
export interface LoadSummary extends Roots {
  /** True if the snapshot had no root that its entries could be compared with. */
  readonly unverified: boolean;
  /** False if there were more ids than are remembered: the caller has to look for repeated ones itself. */
  readonly hasAllIds: boolean;
}

/** Entries come in batches, some empty, that take a few milliseconds each; each generator must be iterated to its end. */
export interface LoadReader {
  /** The context that the snapshot is of; known before the first entry. */
  readonly contextId: string;
  /** True once the first byte shows that the snapshot is held in memory until its end. */
  readonly isHeld: boolean;
  push(chunk: Uint8Array): Generator<readonly LoadedEntry[], void, undefined>;
  /** Yields the entries that were held until the end, and returns once everything has been verified. */
  finish(): Generator<readonly LoadedEntry[], LoadSummary, undefined>;
}

/**
 * Reads a snapshot of any version; which one shows in its first byte. Throws INVALID_ARGUMENT; after that
 * the reader must not be used. Nothing may become visible before `finish` has returned.
 */
export function createLoadReader(options: LoadReaderOptions): LoadReader {
  const { hasher, zstd, into } = options;
  let reader: FirstImplementationReader | SnapshotReader | undefined;
  return {
    get contextId() {
      return reader?.header?.contextId ?? "";
    },
    get isHeld() {
      return reader instanceof FirstImplementationReader;
    },
    *push(chunk) {
      if (chunk.length === 0) return;
      if (chunk[0] === erlangTermTag) reader ??= new FirstImplementationReader(options);
      reader ??= new SnapshotReader({ hasher, zstd, into });
      yield* reader.push(chunk);
    },
    *finish() {
      if (reader instanceof FirstImplementationReader) return yield* reader.finish();
      reader ??= new SnapshotReader({ hasher, zstd, into });
      // The entries have all come before.
      yield [];
      return { ...reader.finish(), unverified: false, hasAllIds: reader.hasAllIds };
    },
  };
}

/** A root that a caller got from a source it trusts; a root counts only with its number of entries. */
interface ExpectedRoot {
  readonly count: number;
  readonly root: Hash;
}

/** Parses the field expected_root, `<entries>:<64 hexadecimal digits>`. Throws INVALID_ARGUMENT. */
export function parseExpectedRoot(text: string): ExpectedRoot {
  const [, digits = "", hash = ""] = /^(0|[1-9]\d{0,15}):([0-9a-f]{64})$/.exec(text) ?? [];
  const root = unhex(hash);
  const count = Number(digits);
  if (digits === "" || root === undefined || count > limits.sequenceMax) {
    throw refused("EXPECTED_ROOT_INVALID", `expected_root ${quote(text)} is not a count and a root`, {
      field: "expected_root",
      value: text.slice(0, 128),
    });
  }
  return { count, root };
}

/** Throws INVALID_ARGUMENT unless one of the snapshot's two roots is the expected one. */
export function checkExpectedRoot(expected: ExpectedRoot, { count, root, seedRoot }: Roots): void {
  const isSame = sameBytes(expected.root, root) || sameBytes(expected.root, seedRoot);
  if (isSame && expected.count === count) return;
  throw snapshotRootMismatch("expected_root", {
    said: `${expected.count}:${hex(expected.root)}`,
    computed: `${count}:${hex(root)} (rfc6962) and ${count}:${hex(seedRoot)} (seed)`,
  });
}
