/**
 * A worker that goes on after a crash: a watch of many contexts whose position the ledger keeps.
 *
 * @module
 */

import { Code, ConnectError } from "@connectrpc/connect";
import { type ContextShare, shareName } from "../core/context-share.ts";
import { defined } from "../core/defined.ts";
import { quote } from "../core/errors.ts";
import type { SaveConsumerRequest } from "../gen/converge/ledger/v1/consumer_pb.ts";
import type { ConsumerCalls } from "./consumer-calls.ts";
import type { SaveAnswer } from "./consumer-position.ts";
import { readFailure } from "./failure.ts";
import type { ConsumeHandler } from "./handler-window.ts";
import { oncePerMinute } from "./once-per-minute.ts";
import type { ErasedNotice, WatchAllItem, WatchAllOptions } from "./watch-all.ts";
import { type ConsumeNotice, type WorkerParts, WorkerRun } from "./worker-run.ts";

export type { ConsumedEntry, ConsumeHandler } from "./handler-window.ts";
export type { ConsumeNotice } from "./worker-run.ts";

export interface ConsumeOptions {
  /** Only contexts whose ids begin with it; all unless given. A consumer keeps its prefix and its key. */
  readonly prefix?: string;
  /** Only entries with this key. */
  readonly key?: string;
  /** Handlers that may run at once, each for another context: 1 unless given. An entry waits for its unfinished causes. */
  readonly concurrency?: number;
  /** For one of several processes: only this share of the contexts, such as `{ index: 0, count: 4 }`. The count may change. */
  readonly share?: ContextShare | undefined;
  /** Ends the call once the running handlers have returned and the position is saved. */
  readonly signal?: AbortSignal;
  /** Ends the call in the same way once all entries that existed at its start are handled. */
  readonly untilCaughtUp?: boolean;
  /** A position is saved so long after its entry was handled, at the latest: 1,000 unless given. */
  readonly saveAfterMs?: number;
  /** The worker reads so many entries beyond the saved position, so a crash repeats no more: 1,000, or 4 for each handler, unless given. */
  readonly saveAfterEntries?: number;
  /**
   * Takes the items of `watchAll` that are no entries, such as a reset, and is awaited while no handler runs. Without it, entries that
   * cannot be read end the call, so that none is skipped unnoticed.
   */
  readonly onNotice?: (notice: ConsumeNotice) => unknown;
  /** With `key`: takes erased entries that may have had it, and is awaited like `onNotice`. Without it, a warning is logged. */
  readonly onErased?: (notice: ErasedNotice) => unknown;
}

export interface ConsumeCalls {
  readonly consumers: Pick<ConsumerCalls, "get">;
  saveProgress(progress: Progress, signal: AbortSignal): Promise<SaveAnswer>;
  watchAll(options: WatchAllOptions): AsyncIterable<WatchAllItem>;
}

type Progress = Pick<SaveConsumerRequest, "name" | "prefix" | "key" | "cursor"> & {
  readonly previous: string;
};

/** Heartbeats move the position past entries that the watch leaves out. */
const heartbeatMs = 5000;

/** See `LedgerClient.consume`. */
export async function consume(
  ledger: ConsumeCalls,
  consumer: string,
  options: ConsumeOptions,
  handler: ConsumeHandler,
): Promise<void> {
  checkArguments(options, handler);
  const { prefix = "", key = "", share, signal, concurrency = 1, onNotice = refuseGap } = options;
  const name = share === undefined ? consumer : shareName(consumer, share);
  const parts: WorkerParts = {
    watch: (from) => ledger.watchAll({ ...from, prefix, key, share, heartbeatMs }),
    save: (cursor, previous, saving) => ledger.saveProgress({ name, prefix, key, cursor, previous }, saving),
    handler,
    concurrency,
    signal,
    untilCaughtUp: options.untilCaughtUp === true,
    saveAfterMs: options.saveAfterMs ?? 1000,
    saveAfterEntries: options.saveAfterEntries ?? Math.max(1000, 4 * concurrency),
    onNotice,
    onErased: options.onErased ?? oncePerMinute(warnOfErased),
    onOtherWorker: oncePerMinute<void>(() =>
      warn(`another worker saves under the name ${quote(name)}, so both get every entry; give each a share`),
    ),
    onHeldUp: oncePerMinute((entry) =>
      warn(
        `consumer ${quote(name)} reads no more until entry ${entry} is handled: it holds saveAfterEntries entries or 64 MiB`,
      ),
    ),
    onUnnamedFailure: (entry) => warn(`the handler of consumer ${quote(name)} has failed at entry ${entry}`),
  };
  let cursor = await savedCursor(ledger, name, { prefix, key }, signal);
  while (cursor !== undefined) {
    const run: WorkerRun = new WorkerRun(parts, cursor);
    cursor = await run.run();
    if (cursor === undefined || !run.hasBegun) continue;
    const message = `consumer ${quote(name)} was reset, and continues at its new position`;
    await onNotice({ kind: "replay", reason: "consumer-reset", message, cursor });
  }
}

/** Returns undefined after an abort. */
async function savedCursor(
  { consumers }: ConsumeCalls,
  name: string,
  { prefix, key }: { readonly prefix: string; readonly key: string },
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  try {
    const saved = await consumers.get(name, defined({ signal }));
    // The save of another prefix or key is refused, and says why.
    return saved.prefix === prefix && saved.key === key ? saved.cursor : "";
  } catch (error) {
    if (signal?.aborted) return undefined;
    if (readFailure(error).reason === "CONSUMER_NOT_FOUND") return "";
    throw error;
  }
}

function warnOfErased({ message }: ErasedNotice): void {
  warn(`${message} (at most one warning a minute; onErased gets all)`);
}

function warn(message: string): void {
  // oxlint-disable-next-line no-console -- nobody else would learn of it
  console.warn(`converge-ledger: ${message}`);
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
  for (const field of ["concurrency", "saveAfterMs", "saveAfterEntries"] as const) {
    const value = options[field] ?? 1;
    if (!Number.isInteger(value) || value < 1 || value >= 2 ** 31)
      throw new RangeError(`${field} is ${String(value)}: give a whole number from 1 to ${2 ** 31 - 1}`);
  }
}
