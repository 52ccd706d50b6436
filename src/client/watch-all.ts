/**
 * A watch of many contexts that outlives its connections: when one breaks, the next continues after the last item that was
 * delivered.
 *
 * @module
 */

import type { Client } from "@connectrpc/connect";
import type { ContextShare } from "../core/context-share.ts";
import type { FollowContextsResponse, LedgerService } from "../gen/converge/ledger/v1/ledger_pb.ts";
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
  /** Only this share of the contexts, such as `{ index: 0, count: 4 }`. */
  readonly share?: ContextShare | undefined;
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
export type WatchAllCalls = Pick<Client<typeof LedgerService>, "followContexts">;

/**
 * Returns the items of all contexts below a prefix until the signal is aborted or the server refuses.
 * Throws TypeError for what is no cursor.
 */
export function watchAll(
  calls: WatchAllCalls,
  options: WatchAllOptions,
  policy: RetryPolicy,
): AsyncGenerator<WatchAllItem, never> {
  const items = follow(calls, options, policy, new WatchAllReader(options));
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
  { prefix = "", key = "", share, heartbeatMs = 15_000, signal }: WatchAllOptions,
  policy: RetryPolicy,
  reader: WatchAllReader,
): AsyncGenerator<ReadItem, never> {
  const watching: Watching<FollowContextsResponse, ReadItem> = {
    open: (both) =>
      calls.followContexts({ prefix, key, share, heartbeatMs, ...reader.request }, { signal: both }),
    *read(message) {
      for (const item of reader.read(message)) {
        signal?.throwIfAborted();
        yield item;
      }
    },
    heartbeatMs,
    signal,
  };
  return yield* reconnecting(watching, policy);
}
