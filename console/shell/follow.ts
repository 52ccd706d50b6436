/**
 * Follows a context without using up the browser's connections: over HTTP/1.1 all windows together have six for a host.
 *
 * @module
 */

import { pause } from "../../src/client/pause.ts";
import type { WatchItem, WatchOptions } from "../../src/client/watch.ts";
import { encodeResumeToken } from "../../src/core/cursor.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { ledger } from "./server.ts";

interface FollowOptions {
  /** Exclusive: the last sequence that the page has. */
  readonly after: bigint | "now";
  readonly signal: AbortSignal;
}

/** Streams that all windows of one origin keep open. */
const streamsMax = 3;
const pollMs = 1000;
const heartbeatMs = 5000;

/** Like `ledger.watch`. A window that gets no stream of its own asks once a second. */
export async function* followContext(
  contextId: string,
  options: FollowOptions,
): AsyncGenerator<WatchItem, void> {
  const release = await takeStream();
  try {
    yield* release === undefined
      ? poll(contextId, options)
      : ledger.watch(contextId, { ...options, heartbeatMs });
  } finally {
    release?.();
  }
}

/** Returns how to give the stream back; undefined if none is free, or if windows cannot agree because the page is not secure. */
async function takeStream(): Promise<(() => void) | undefined> {
  const [page] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  if (/^h[23]/.test(page?.nextHopProtocol ?? "")) return () => {};
  if (!isSecureContext) return undefined;
  for (let slot = 0; slot < streamsMax; slot += 1) {
    const taken = Promise.withResolvers<boolean>();
    const released = Promise.withResolvers<void>();
    navigator.locks
      .request(`converge-ledger stream ${slot}`, { ifAvailable: true }, (lock) => {
        taken.resolve(lock !== null);
        return lock === null ? undefined : released.promise;
      })
      .catch(() => taken.resolve(false));
    if (await taken.promise) return released.resolve;
  }
  return undefined;
}

/** Opens a watch again and again, and closes it as soon as it has caught up. */
async function* poll(contextId: string, { after, signal }: FollowOptions): AsyncGenerator<WatchItem, never> {
  let cursor: WatchOptions = { after };
  for (let isFirst = true; ; isFirst = false) {
    for await (const item of ledger.watch(contextId, { ...cursor, heartbeatMs, signal })) {
      if (item.kind === "entry") cursor = cursorAfter(item.entry);
      else if (item.kind === "reset") cursor = { after: item.sequence };
      if (item.kind !== "caught-up" || isFirst) yield item;
      if (item.kind !== "caught-up") continue;
      if (cursor.after === "now") cursor = { after: item.latestSequence };
      break;
    }
    // Only a token lets the server notice that a restore has replaced the history.
    if (typeof cursor.after === "bigint" && cursor.after > 0n)
      for await (const entry of ledger.get(contextId, { after: cursor.after - 1n, limit: 1, signal }))
        cursor = cursorAfter(entry);
    await pause(pollMs, signal);
  }
}

function cursorAfter({ sequence, contentHash }: Entry): WatchOptions {
  return { resumeToken: encodeResumeToken(Number(sequence), contentHash) };
}
