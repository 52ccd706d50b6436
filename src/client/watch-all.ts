/**
 * A watch of many contexts that outlives its connections: when one breaks, the next continues after the last item that was
 * delivered.
 *
 * @module
 */

import { type Client, Code, ConnectError } from "@connectrpc/connect";
import type {
  FollowContextsResponse,
  LedgerService,
  WatchContextsResponse,
} from "../gen/converge/ledger/v1/ledger_pb.ts";
import { reconnecting, type Watching } from "./lively-stream.ts";
import type { RetryPolicy } from "./retry.ts";
import {
  type ErasedNotice,
  type ReadItem,
  type WatchAllItem,
  type WatchAllProgress,
  WatchAllReader,
} from "./watch-all-reader.ts";

export type { ErasedNotice, WatchAllEvent, WatchAllItem, WatchAllProgress } from "./watch-all-reader.ts";

export interface WatchAllOptions {
  /** Only contexts whose ids begin with it; all unless given. */
  readonly prefix?: string;
  /** Only entries with this key. */
  readonly key?: string;
  /** With `key`: is called and awaited for entries that have lost their keys by erasure. */
  readonly onErased?: (notice: ErasedNotice) => unknown;
  /** The cursor of an item of an earlier watch of the same prefix, or "now" for only new entries; the beginning unless given. */
  readonly after?: string;
  /** How often a quiet server sends a sign of life. After three times this long without one the client reconnects. */
  readonly heartbeatMs?: number;
  /**
   * Is called with a newer cursor when there is no item to carry it: at the beginning, and with a sign of life after entries that the
   * watch leaves out. All earlier items have been taken by then.
   */
  readonly onProgress?: WatchAllProgress;
  /** Ends the watch, which then throws the signal's reason. */
  readonly signal?: AbortSignal;
}

/** The calls that a watch makes. */
export type WatchAllCalls = Pick<Client<typeof LedgerService>, "followContexts" | "watchContexts">;

type Message = FollowContextsResponse | WatchContextsResponse;

/**
 * Returns the items of all contexts below a prefix until the signal is aborted or the server refuses. `servers` is how many addresses
 * there are: some may be those of older servers, which do not know the call. Throws TypeError for what is no cursor.
 */
export function watchAll(
  calls: WatchAllCalls,
  options: WatchAllOptions,
  policy: RetryPolicy,
  servers: number,
): AsyncGenerator<WatchAllItem, never> {
  const items = follow(calls, options, policy, servers, new WatchAllReader(options));
  // Without the callback, the reader returns no such items.
  return options.onErased === undefined
    ? (items as AsyncGenerator<WatchAllItem, never>)
    : withoutErased(items, options);
}

async function* withoutErased(
  items: AsyncGenerator<ReadItem, never>,
  { onErased, onProgress }: WatchAllOptions,
): AsyncGenerator<WatchAllItem, never> {
  for await (const item of items) {
    if (item.kind === "erased") {
      await onErased?.(item);
      onProgress?.(item.cursor);
    } else yield item;
  }
  throw new Error("a watch ends only by throwing");
}

async function* follow(
  calls: WatchAllCalls,
  { prefix = "", key = "", heartbeatMs = 15_000, signal }: WatchAllOptions,
  policy: RetryPolicy,
  servers: number,
  reader: WatchAllReader,
): AsyncGenerator<ReadItem, never> {
  const watching: Watching<Message, ReadItem> = {
    open: (both) => open(calls, { prefix, key, heartbeatMs, ...reader.request }, servers, both),
    *read(message) {
      for (const item of reader.read(message)) {
        signal?.throwIfAborted();
        yield item;
      }
    },
    // While a cluster is updated, an older node may answer in the place of the one that served it.
    mayPass: ({ code }, wasConnected, attempts) =>
      code === "UNIMPLEMENTED" && (wasConnected || attempts < servers),
    heartbeatMs,
    signal,
  };
  try {
    return yield* reconnecting(watching, policy);
  } catch (error) {
    throw explained(error, reader.request.after !== "");
  }
}

/** Opens one connection: FollowContexts, or WatchContexts where only that is served and the reader has a position for each context. */
async function* open(
  calls: WatchAllCalls,
  request: WatchAllReader["request"] & { prefix: string; key: string; heartbeatMs: number },
  servers: number,
  signal: AbortSignal,
): AsyncGenerator<Message, void> {
  try {
    return yield* calls.followContexts(request, { signal });
  } catch (error) {
    if (request.after !== "" || !isUnimplemented(error)) throw error;
  }
  // Each refusal moves on to the next address, so one attempt could miss the only server that has the call every time.
  for (let attempt = 1; ; attempt += 1) {
    try {
      return yield* calls.watchContexts(request, { signal });
    } catch (error) {
      if (attempt >= servers || !isUnimplemented(error)) throw error;
    }
  }
}

function isUnimplemented(error: unknown): boolean {
  return error instanceof ConnectError && error.code === Code.Unimplemented;
}

function explained(error: unknown, hasOrderCursor: boolean): unknown {
  if (!isUnimplemented(error)) return error;
  // What servers of version 0.1.0 answer, others answer too.
  const text = hasOrderCursor
    ? "the server cannot continue after this cursor: it is of an older version than the server that made the cursor, or no ledger; update it, or check the address"
    : "the server cannot follow many contexts with one call: it is of an older version, or no ledger; update it, check the address, or watch the contexts one by one";
  return new ConnectError(text, Code.Unimplemented);
}
