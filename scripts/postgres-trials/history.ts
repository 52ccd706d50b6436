/**
 * What the clients of a trial have sent and were told. Hashes are in base64.
 *
 * @module
 */

export interface Place {
  readonly sequence: number;
  readonly hash: string;
}

export interface Stored extends Place {
  /** No two appends have the same. */
  readonly payload: string;
}

/** One entry or one batch, with all its attempts. */
export interface Append {
  readonly contextId: string;
  readonly payloads: readonly string[];
  readonly sentMs: number;
  /** Each has a place for every payload. */
  readonly answers: { readonly atMs: number; readonly places: readonly Place[] }[];
  /** Its only attempt was told that nothing was written. */
  isRefused: boolean;
}

/** A read of an entry that another server had acknowledged. */
export interface Read {
  readonly contextId: string;
  readonly wanted: Place;
  readonly hash: string | undefined;
}

export interface Watch {
  readonly contextId: string;
  /** Without those that a reset has taken back. */
  readonly entries: Place[];
  resets: number;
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
  readonly watches: Watch[] = [];
  /** In the order in which they were asked for. */
  readonly checkpoints: Signed[] = [];
  readonly proofs: Proof[] = [];
  readonly failures: FailedCall[] = [];
  /** The entries of each context at the end. */
  readonly stored = new Map<string, readonly Stored[]>();
  order: FollowedOrder | undefined;
  /** What `verify --store` has said if it has failed. */
  damage: string | undefined;
}
