/**
 * What the clients of a trial have sent and were told. Hashes are in base64.
 *
 * @module
 */

import type { Answer, FinalCopy, Seen } from "../trials/check/history.ts";
import type { WatchLog } from "../trials/record/watch-log.ts";

/** The servers share all data, so findings do not tell them apart. */
export const anyServer = "a server";

/** One entry or one batch, with all its attempts. */
export interface Append {
  readonly contextId: string;
  readonly payloads: readonly string[];
  readonly sentMs: number;
  /** Each has an item for every payload. */
  readonly answers: (readonly Answer[])[];
  /** Its only attempt was told that nothing was written. */
  isRefused: boolean;
}

/** A read of an entry that another server had acknowledged. */
export interface Read {
  readonly contextId: string;
  readonly wanted: Seen;
  readonly hash: string | undefined;
}

/** What a follower of the order over all contexts has seen since the order's id last changed. */
export interface FollowedOrder {
  readonly entries: { readonly contextId: string; readonly sequence: number }[];
  resets: number;
}

/** A checkpoint with a valid signature. The log of logs has the empty id. */
export interface Signed {
  readonly contextId: string;
  readonly origin: string;
  readonly size: number;
  readonly root: string;
}

export interface Proof {
  readonly contextId: string;
  /** Why it does not verify. */
  readonly flaw: string | undefined;
}

export interface FailedCall {
  readonly contextId: string;
  readonly reason: string;
  readonly message: string;
}

export class History {
  readonly appends: Append[] = [];
  readonly reads: Read[] = [];
  readonly watches: WatchLog[] = [];
  /** In the order in which they were asked for. */
  readonly checkpoints: Signed[] = [];
  readonly proofs: Proof[] = [];
  readonly failures: FailedCall[] = [];
  /** Each context at the end. */
  readonly stored = new Map<string, FinalCopy>();
  order: FollowedOrder | undefined;
  /** What `verify --store` has said if it has failed. */
  damage: string | undefined;
}
