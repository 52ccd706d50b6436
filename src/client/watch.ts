/**
 * A watch that outlives its connections: when one breaks, the next continues after the last entry
 * that was delivered, so the caller sees every entry once and in order.
 *
 * @module
 */

import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { type LedgerEntry, ledgerEntry } from "./entry.ts";
import { reconnecting, type Watching } from "./lively-stream.ts";
import { beginsAgainAfter, isBehind } from "./replaced-history.ts";
import type { RetryPolicy } from "./retry.ts";
import { encodeResumeToken } from "../core/cursor.ts";
import { hashBytes } from "../core/hasher.ts";
import {
  type Entry,
  type WatchEvent,
  WatchEventSchema,
  type WatchRequestSchema,
} from "../gen/converge/context/v1/context_pb.ts";

export interface WatchOptions {
  /** Only entries with this key. */
  readonly key?: string;
  /** Exclusive: the last sequence the caller has. 0, the default, is the beginning; "now" only new entries. */
  readonly after?: bigint | "now";
  /** A cursor from an earlier answer or entry; takes the place of `after`. */
  readonly resumeToken?: Uint8Array;
  /** How often a quiet server sends a sign of life. After three times this long without one the client reconnects. */
  readonly heartbeatMs?: number;
  /** Ends the watch, which then throws the signal's reason. */
  readonly signal?: AbortSignal;
  /** Asks for proofs, and looks at every event before anything of it is delivered. */
  readonly verifier?: WatchVerifier;
}

/** Decides whether what a watch brings can be true. What it throws ends the watch. */
export interface WatchVerifier {
  /** A connection is about to be opened. */
  connecting(): void;
  event(event: WatchEvent): Promise<void>;
}

/** What a watch delivers. */
export type WatchItem =
  | { readonly kind: "entry"; readonly entry: LedgerEntry }
  /** Everything that existed when the watch began was delivered. Once in a watch. */
  | { readonly kind: "caught-up"; readonly latestSequence: bigint }
  /** Entries are not available any more; `nextSequence` is the first that follows. */
  | { readonly kind: "gap"; readonly nextSequence: bigint }
  /** The history was replaced; what follows comes after `sequence`, the last entry both have. */
  | { readonly kind: "reset"; readonly sequence: bigint };

type WatchRequestInit = MessageInitShape<typeof WatchRequestSchema>;

/** Opens one connection. */
export type OpenWatch = (request: WatchRequestInit, signal: AbortSignal) => AsyncIterable<WatchEvent>;

/** What a watch needs to notice that another history has taken the place of the one it knows. */
export interface WatchHistory {
  /** Returns the resume token after an entry; undefined if there is no such. */
  readonly tokenAt: (sequence: bigint, signal: AbortSignal | undefined) => Promise<Uint8Array | undefined>;
  /** Told that entries after `sequence` have lost their place. */
  readonly onReset: (sequence: bigint) => void;
}

const onlyNew = 2n ** 64n - 1n;

/**
 * Yields entries and control events until the signal is aborted or the server refuses. A cursor of a history that is gone is no
 * reason to end: what is there now follows a reset.
 */
export function watch(
  open: OpenWatch,
  contextId: string,
  options: WatchOptions,
  policy: RetryPolicy,
  history?: WatchHistory,
): AsyncGenerator<WatchItem, never> {
  const { signal, key = "", heartbeatMs = 15_000, verifier } = options;
  const fixed = { contextId, key, heartbeatMs, controlEvents: true, proofs: verifier !== undefined };
  let cursor: Cursor = {
    sequence: options.after === "now" ? onlyNew : BigInt(options.after ?? 0n),
    token: options.resumeToken,
  };
  let caughtUp = false;
  const read = async (event: WatchEvent): Promise<WatchItem[]> => {
    await verifier?.event(event);
    cursor = advance(cursor, event, key !== "");
    if (event.control.case === "caughtUp" && verifier === undefined) void learnToken();
    const item = itemOf(event, contextId);
    if (item?.kind === "reset") history?.onReset(item.sequence);
    if (item === undefined || (item.kind === "caught-up" && caughtUp)) return [];
    caughtUp ||= item.kind === "caught-up";
    return [item];
  };
  const watching: Watching<WatchEvent, WatchItem> = {
    open: (both) => {
      verifier?.connecting();
      return open({ ...fixed, ...cursorFields(cursor) }, both);
    },
    read,
    recover: async (failure, wasConnected) => {
      // What a caller gives as a bare number at first may be a slip.
      const isKnown = wasConnected || cursor.token !== undefined;
      const sequence = isKnown ? beginsAgainAfter(failure) : undefined;
      return sequence === undefined ? [] : await read(resetEvent(sequence));
    },
    mayPass: isBehind,
    heartbeatMs,
    signal,
  };
  return reconnecting(watching, policy);

  /**
   * Makes sure that the next connection is not taken for one that knows the history: the number of an entry alone does not show
   * that another has taken its place. Never rejects: without the token it goes on by the number.
   */
  async function learnToken(): Promise<void> {
    const { sequence, token } = cursor;
    if (token !== undefined || sequence === 0n) return;
    const learnt = await history?.tokenAt(sequence, signal).catch(() => undefined);
    if (cursor.sequence === sequence && cursor.token === undefined) cursor = { sequence, token: learnt };
  }
}

function resetEvent(sequence: bigint): WatchEvent {
  return create(WatchEventSchema, { control: { case: "reset", value: { sequence } } });
}

/** Where the next connection continues: after the entry of `token` if there is one, else after `sequence`. */
interface Cursor {
  readonly sequence: bigint;
  readonly token: Uint8Array | undefined;
}

function cursorFields({ sequence, token }: Cursor): WatchRequestInit {
  return token === undefined ? { fromSequence: sequence } : { resumeToken: token };
}

function advance(cursor: Cursor, event: WatchEvent, filtered: boolean): Cursor {
  if (event.entry !== undefined) {
    checkOrder(cursor, event.entry, filtered);
    return {
      sequence: event.entry.sequence,
      token: encodeResumeToken(Number(event.entry.sequence), event.entry.contentHash),
    };
  }
  switch (event.control.case) {
    case "caughtUp":
      // Without an entry yet, this is what "now" meant: the next connection must not begin later.
      return cursor.token === undefined
        ? { sequence: event.control.value.latestSequence, token: undefined }
        : cursor;
    case "gap":
      return { sequence: event.control.value.nextSequence - 1n, token: undefined };
    case "reset":
      return { sequence: event.control.value.sequence, token: undefined };
    case "skipped": {
      const { through, contentHashes } = event.control.value;
      return {
        sequence: through,
        token: encodeResumeToken(Number(through), contentHashes.subarray(-hashBytes)),
      };
    }
    case "heartbeat":
    case "frontier":
    case undefined:
      return cursor;
  }
}

/** Throws OUT_OF_RANGE if entries were left out or repeated, whoever on the way did it. */
function checkOrder(cursor: Cursor, entry: Entry, filtered: boolean): void {
  if (cursor.sequence === onlyNew || (cursor.sequence === 0n && cursor.token !== undefined)) return;
  const expected = cursor.sequence + 1n;
  if (entry.sequence === expected || (filtered && entry.sequence > expected)) return;
  throw new ConnectError(`expected entry ${expected}, but ${entry.sequence} arrived`, Code.OutOfRange);
}

function itemOf(event: WatchEvent, contextId: string): WatchItem | undefined {
  if (event.entry !== undefined) return { kind: "entry", entry: ledgerEntry(event.entry, contextId) };
  switch (event.control.case) {
    case "caughtUp":
      return { kind: "caught-up", latestSequence: event.control.value.latestSequence };
    case "gap":
      return { kind: "gap", nextSequence: event.control.value.nextSequence };
    case "reset":
      return { kind: "reset", sequence: event.control.value.sequence };
    case "heartbeat":
    case "frontier":
    case "skipped":
    case undefined:
      return undefined;
  }
}
