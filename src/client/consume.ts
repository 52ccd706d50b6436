/**
 * A worker that goes on after a crash: a watch of many contexts whose position the ledger keeps.
 *
 * @module
 */

import { Code, ConnectError } from "@connectrpc/connect";
import { defined } from "../core/defined.ts";
import { quote } from "../core/errors.ts";
import type { ConsumerCalls } from "./consumer-calls.ts";
import { ConsumerPosition } from "./consumer-position.ts";
import type { LedgerEntry } from "./entry.ts";
import { readFailure } from "./failure.ts";
import { oncePerMinute } from "./once-per-minute.ts";
import type { ErasedNotice, WatchAllItem, WatchAllOptions } from "./watch-all.ts";

export interface ConsumeOptions {
  /** Only contexts whose ids begin with it; all unless given. A consumer keeps its prefix and its key. */
  readonly prefix?: string;
  /** Only entries with this key. */
  readonly key?: string;
  /** Ends the call once the running handler has returned and the position is saved. */
  readonly signal?: AbortSignal;
  /** Ends the call in the same way once all entries that existed at its start are handled. */
  readonly untilCaughtUp?: boolean;
  /** A position is saved so long after its entry was handled, at the latest: 1,000 unless given. */
  readonly saveAfterMs?: number;
  /** The worker waits for a save after so many entries, so a crash repeats no more: 1,000 unless given. */
  readonly saveAfterEntries?: number;
  /**
   * Takes the items of `watchAll` that are no entries, such as a reset, and is awaited like the handler. Without it, entries that cannot
   * be read end the call, so that none is skipped unnoticed.
   */
  readonly onNotice?: (notice: ConsumeNotice) => unknown;
  /** With `key`: takes erased entries that may have had it, and is awaited like the handler. Without it, a warning is logged. */
  readonly onErased?: (notice: ErasedNotice) => unknown;
}

export type ConsumeNotice = Exclude<WatchAllItem, { kind: "entry" }>;

export interface ConsumedEntry {
  readonly contextId: string;
  readonly entry: LedgerEntry;
}

/** The entry counts as handled when the result has resolved. */
export type ConsumeHandler = (consumed: ConsumedEntry) => unknown;

export interface ConsumeCalls {
  readonly consumers: ConsumerCalls;
  watchAll(options: WatchAllOptions): AsyncIterable<WatchAllItem>;
}

/** Heartbeats move the position past entries that the watch leaves out. Until then these count as lag. */
const heartbeatMs = 5000;

/** See `LedgerClient.consume`. */
export async function consume(
  ledger: ConsumeCalls,
  name: string,
  options: ConsumeOptions,
  handler: ConsumeHandler,
): Promise<void> {
  checkArguments(options, handler);
  const { prefix = "", key = "", signal, saveAfterMs = 1000, saveAfterEntries = 1000 } = options;
  const ending = new AbortController();
  const end = (): void => ending.abort(signal?.reason);
  // Edge runtimes have no AbortSignal.any.
  signal?.addEventListener("abort", end);
  if (signal?.aborted) end();
  let position: ConsumerPosition | undefined;
  try {
    const cursor = await savedCursor(ledger.consumers, name, { prefix, key }, ending.signal);
    position = new ConsumerPosition({
      cursor,
      save: (newer, saving) =>
        ledger.consumers.save(name, { prefix, key, cursor: newer }, { signal: saving }),
      saveAfterMs,
      saveAfterEntries,
      ending,
    });
    const after = cursor === "" ? undefined : cursor;
    for await (const item of ledger.watchAll({
      prefix,
      key,
      onErased: options.onErased ?? oncePerMinute(warnOfErased),
      heartbeatMs,
      onProgress: position.moved,
      signal: ending.signal,
      ...defined({ after }),
    })) {
      ending.signal.throwIfAborted();
      if (item.kind === "entry") await handler({ contextId: item.contextId, entry: item.entry });
      else await (options.onNotice ?? refuseGap)(item);
      await position.advance(item.cursor);
      if (item.kind === "caught-up" && options.untilCaughtUp === true) break;
    }
  } catch (error) {
    if (signal?.aborted !== true || error !== signal.reason) {
      // The first failure matters more, and an older position only repeats entries.
      await position?.finish().catch(() => {});
      throw error;
    }
  } finally {
    signal?.removeEventListener("abort", end);
  }
  await position?.finish();
}

/** Creates a consumer that does not exist. Rejects before any entry is handled if its position could not be saved. */
async function savedCursor(
  consumers: ConsumerCalls,
  name: string,
  { prefix, key }: { readonly prefix: string; readonly key: string },
  signal: AbortSignal,
): Promise<string> {
  const saved = await consumers.get(name, { signal }).catch((error: unknown) => {
    signal.throwIfAborted();
    if (readFailure(error).reason === "CONSUMER_NOT_FOUND") return undefined;
    throw error;
  });
  // The save of another prefix or key is refused, and says why.
  const cursor = saved?.prefix === prefix && saved.key === key ? saved.cursor : "";
  await consumers.save(name, { prefix, key, cursor }, { signal });
  return cursor;
}

function warnOfErased({ message }: ErasedNotice): void {
  // oxlint-disable-next-line no-console -- nobody else would learn of the loss
  console.warn(`converge-ledger: ${message} (at most one warning a minute; onErased gets all)`);
}

function refuseGap(notice: ConsumeNotice): void {
  if (notice.kind !== "failure" || notice.skipped === undefined) return;
  const { contextId, skipped, failure } = notice;
  const entries = `entries ${skipped.after + 1n} to ${skipped.through} of context ${quote(contextId)}`;
  const remedy = "repair them, or pass onNotice to continue without them";
  throw new ConnectError(`${entries} cannot be read: ${failure.message}; ${remedy}`, Code.DataLoss);
}

function checkArguments(options: ConsumeOptions, handler: ConsumeHandler): void {
  if (typeof handler !== "function")
    throw new TypeError("the handler is missing: call consume(name, { prefix }, handler)");
  if (typeof options !== "object" || "after" in options)
    throw new TypeError(
      "consume takes { prefix }, and begins at the saved position; consumers.save sets another",
    );
  for (const field of ["saveAfterMs", "saveAfterEntries"] as const) {
    const value = options[field] ?? 1;
    if (!Number.isInteger(value) || value < 1 || value >= 2 ** 31)
      throw new RangeError(`${field} is ${String(value)}: give a whole number from 1 to ${2 ** 31 - 1}`);
  }
}
