/**
 * Stores a stream while it is produced. The producer needs no watch: a gap between the sequences of its own entries shows that
 * another process has written, perhaps to stop it.
 *
 * @module
 */

import { atMost } from "./at-most.ts";
import { batchesOf } from "./batches.ts";
import { type Chunk, doneEvent } from "./chunks.ts";
import { type Change, changeIn, type Stream, type StreamLog } from "./stream-log.ts";

/** `signal` aborts when the stream is stopped, replaced, deleted or given up by its readers. */
export type MakeStream = (signal: AbortSignal) => ReadableStream<string> | Promise<ReadableStream<string>>;

export interface ProduceOptions {
  readonly flushMs: number;
  readonly onError: (error: unknown) => void;
}

const heartbeatsPerSilence = 5;
/** How long a replaced producer waits for the end of its source. */
const lastBatchMs = 100;

/** A batch may begin just before a heartbeat is due, and must still arrive before readers give the producer up. */
export function flushMsMaxOf(silenceMs: number): number {
  return Math.floor(silenceMs / 2);
}

/** Resolves when the source has ended or is cancelled. */
export async function produce(
  log: StreamLog,
  stream: Stream,
  makeStream: MakeStream,
  { flushMs, onError }: ProduceOptions,
): Promise<void> {
  const unwanted = new AbortController();
  // Heartbeats begin while the application still prepares its stream.
  const source = (async () => (await makeStream(unwanted.signal)).getReader())();
  // It may fail before the first read, which reports that.
  source.catch(() => {});
  const read = async () => await (await source).read();
  const stop = (): void => {
    unwanted.abort();
    // Cancelling one branch of a tee settles only when the other has ended.
    source.then((reader) => reader.cancel()).catch(() => {});
  };
  try {
    // A continued stream keeps the silence of its first producer, which may be shorter than this process has.
    const times = {
      flushMs: Math.min(flushMs, flushMsMaxOf(stream.silenceMs)),
      idleMs: stream.silenceMs / heartbeatsPerSilence,
    };
    await store(log, stream, batchesOf(read, times), stop);
  } catch (error) {
    onError(error);
    // The application saves its answer when the source has been read to its end.
    const drain = async (): Promise<void> => {
      while (!(await read()).done);
    };
    await Promise.allSettled([unwanted.signal.aborted || log.change(stream, "failed"), drain()]);
  }
}

async function store(
  log: StreamLog,
  stream: Stream,
  batches: ReturnType<typeof batchesOf>,
  stop: () => void,
): Promise<void> {
  const { ledger, contextId } = log;
  // A producer that continues a stream has not seen what came before its claim.
  if (stream.since > stream.start && (await log.current())?.since !== stream.since) return stop();
  let [after, count] = [stream.since, 0];
  /** Returns the changes that others have made since the batch before. */
  const put = async (batch: readonly Chunk[]): Promise<Change[]> => {
    count += 1;
    const sequence = await log.putBatch(stream, batch, count);
    const changes: Change[] = [];
    if (sequence > after + 1n)
      for await (const entry of ledger.get(contextId, { after, before: sequence })) {
        const change = changeIn(entry, stream);
        if (change !== undefined) changes.push(change);
      }
    after = sequence;
    return changes;
  };
  for await (const batch of batches) {
    const changes = await put(batch);
    if (changes.length === 0) continue;
    // The page can continue a message before the end of this stream is stored. A replay of the message needs that end.
    const isReplaced = changes.every((change) => change === "replaced");
    const last = isReplaced ? (await atMost(lastBatchMs, batches.next()))?.value : undefined;
    stop();
    if (last !== undefined && last.at(-1) === doneEvent) changes.push(...(await put(last)));
    if (changes.includes("deleted")) await eraseLate(log, after);
    return;
  }
  await log.change(stream, "finished");
}

/** Erases the batch that was stored after its stream was deleted. */
async function eraseLate({ ledger, contextId }: StreamLog, sequence: bigint): Promise<void> {
  const { pending } = await ledger.eraseValue(contextId, sequence, { reason: "stream deleted" });
  if (pending.length > 0)
    throw new Error(
      `the erasure of ${contextId}@${sequence} is recorded, but not confirmed by ${pending.length} nodes`,
    );
}
