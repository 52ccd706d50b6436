/**
 * Reads a stream from its start, and follows it to its end or the death of its producer.
 *
 * @module
 */

import { type LedgerEntry, readFailure } from "../../client/index.ts";
import { type Chunk, doneEvent } from "./chunks.ts";
import { type Change, changeIn, chunksKey, type Stream, type StreamLog } from "./stream-log.ts";
import { watchProducer } from "./watch-producer.ts";

/** `incomplete`: the beginning of the message that the stream continues is erased. */
export type Ending = Exclude<Change, "running"> | "incomplete";

/** `begunAt` is as in `StreamLog.putBatch`. */
export type Batch = Chunk[] & { readonly begunAt?: bigint };

/** Yields the batches of a stream, the empty ones too, and returns how it ended. */
export type Batches = AsyncGenerator<Batch, Ending>;

type SilentEnding = "interrupted" | "finished";

export function follow(log: StreamLog, stream: Stream, signal?: AbortSignal): Batches {
  return batchesIn(log, stream, (ifSilent) =>
    stream.state === "running"
      ? liveEntries(log, stream, () => log.change(stream, ifSilent()), signal)
      : log.ledger.get(log.contextId, { after: stream.start, before: stream.since + 1n }),
  );
}

/** Reads a stream that is not the current one. Its last batches may have been stored after the start of the next. */
export function readEarlier(log: StreamLog, stream: Stream): Batches {
  const before = stream.state === "running" ? 0n : stream.since + 1n;
  return batchesIn(log, stream, async function* () {
    for await (const entry of log.ledger.get(log.contextId, { after: stream.start, before }))
      if (changeIn(entry, stream) !== "replaced") yield entry;
  });
}

/** `entriesOf` is given a function that returns how the stream ends if nothing more arrives. */
async function* batchesIn(
  log: StreamLog,
  stream: Stream,
  entriesOf: (ifSilent: () => SilentEnding) => AsyncIterable<LedgerEntry>,
): Batches {
  let producer: bigint | undefined = stream.start;
  let count = 0;
  let ifSilent: SilentEnding = "interrupted";
  // An erased batch shows by the number of the next one, unless it was the last.
  let mayLackEnd = false;
  for await (const entry of entriesOf(() => ifSilent)) {
    if (entry.erased !== undefined && ifSilent !== "finished") mayLackEnd = true;
    const change = changeIn(entry, stream);
    if (change !== undefined && mayLackEnd) return "deleted";
    if (change === "running") [producer, count] = [entry.sequence, 0];
    else if (change === "interrupted" && entry.sequence < stream.since) producer = undefined;
    else if (change !== undefined) return change;
    if (entry.key !== chunksKey || entry.metadata["producer"] !== String(producer)) continue;
    count += 1;
    if (entry.metadata["batch"] !== String(count)) return "deleted";
    mayLackEnd = false;
    const batch = await log.ledger.read(log.contextId, entry).json<Chunk[]>();
    if (batch.at(-1) === doneEvent) ifSilent = "finished";
    const { begunAt = "" } = entry.metadata;
    yield /^\d+$/.test(begunAt) ? Object.assign(batch, { begunAt: BigInt(begunAt) }) : batch;
  }
  return mayLackEnd ? "deleted" : ifSilent;
}

/** Yields entries as they arrive. After a silence it calls `giveUp`, and ends unless that has added an entry. */
async function* liveEntries(
  log: StreamLog,
  { start, silenceMs }: Stream,
  giveUp: () => Promise<unknown>,
  signal: AbortSignal | undefined,
): AsyncGenerator<LedgerEntry, void> {
  let seen = start;
  for await (const item of watchProducer(log.ledger, log.contextId, {
    after: start,
    silenceMs: () => silenceMs,
    signal,
  })) {
    if (item === "silent") {
      await giveUp().catch(unlessRefused);
      if ((await log.latestSequence()) <= seen) return;
    } else {
      seen = item.sequence;
      yield item;
    }
  }
}

/** A reader that may not write still ends its own stream. */
export function unlessRefused(error: unknown): void {
  if (!["PERMISSION_DENIED", "RESOURCE_EXHAUSTED"].includes(readFailure(error).code)) throw error;
}
