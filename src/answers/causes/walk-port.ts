/**
 * The request and the answer of a walk along causes or effects, for all protocols. proto/converge/ledger/v1/causes.proto explains
 * the fields.
 *
 * @module
 */

import type { Cause, EntryReference } from "../../core/causes.ts";
import type { Entry, ErasedMark } from "../../core/entry.ts";

export interface WalkRequest extends EntryReference {
  readonly effects: boolean;
  readonly inferred?: boolean;
  /** 0 means the default, here and in `limit`. */
  readonly depth: number;
  readonly limit: number;
  /** Counts the bytes of entries in memory, like `GetInput.hold`. */
  readonly hold: (bytes: number) => void;
}

export type LinkState = "stored" | "erased" | "forbidden" | "missing" | "differs" | "unavailable";

export interface EntrySummary extends Pick<Entry, "key" | "appendedAtNs" | "lamport"> {
  readonly by: string;
  readonly excerpt: string;
  readonly erased: ErasedMark | undefined;
  readonly role?: string;
  readonly messageTimeNs?: bigint;
  readonly text?: string;
}

export interface LinkedEntry extends Cause {
  readonly state: LinkState;
  readonly depth: number;
  /** Positions in `WalkResult.entries`. */
  readonly links: readonly number[];
  readonly inferred: readonly number[];
  readonly more: boolean;
  /** Undefined for a cause that could not be read, or is another entry now. */
  readonly summary: EntrySummary | undefined;
}

export interface WalkResult {
  readonly entries: readonly LinkedEntry[];
  readonly depth: number;
  readonly limit: number;
  readonly gaps: readonly string[];
}
