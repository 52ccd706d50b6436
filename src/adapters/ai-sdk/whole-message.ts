/**
 * After a tool in the page or an approval, the SDK continues a message in a new stream, and it replaces the whole message with a
 * replay. So a replay needs the beginning too: the message that was stored with the stream, or else the earlier streams with its id.
 *
 * @module
 */

import { type Chunk, type ChunkEvent, doneEvent, isStartEvent } from "./chunks.ts";
import { type Batches, type Ending, follow, readEarlier } from "./follow.ts";
import { eventsOf } from "./message.ts";
import type { Stream, StreamLog } from "./stream-log.ts";

/** Unless a stream names the beginning of its message, the search for that ends after this many other streams in a row. */
const otherStreamsMax = 4;

/** Like `follow`, with the beginning of the message after the `start` event. */
export async function* followMessage(log: StreamLog, stream: Stream, signal?: AbortSignal): Batches {
  const batches = follow(log, stream, signal);
  try {
    for (;;) {
      const next = await batches.next();
      if (next.done) return next.value;
      const batch = next.value;
      const start = batch.find(isStartEvent);
      if (start === undefined) {
        yield batch;
        continue;
      }
      const beginning = await beginningOf(log, stream, start["messageId"], batch.begunAt);
      // Without a start event the page keeps the message that it has.
      if (beginning === undefined) return "incomplete";
      const at = batch.indexOf(start) + 1;
      // The metadata of this start event is newer than that of the beginning.
      const middle = beginning.length === 0 ? [] : [...beginning, ...metadataEvents(start)];
      yield [...batch.slice(0, at), ...middle, ...batch.slice(at)];
      return yield* batches;
    }
  } finally {
    await batches.return("stopped");
  }
}

/** Returns the first `start` event of a stream, and reads no further. */
export async function startEventOf(batches: Batches): Promise<ChunkEvent | undefined> {
  for await (const batch of batches) {
    const start = batch.find(isStartEvent);
    if (start !== undefined) return start;
  }
  return undefined;
}

/** Returns undefined if a part of the beginning is erased. `begunAt` is the sequence of an earlier batch of the message. */
async function beginningOf(
  log: StreamLog,
  stream: Stream,
  messageId: unknown,
  begunAt = stream.start,
): Promise<Chunk[] | undefined> {
  if (stream.continues === null) return [];
  if (stream.continues !== undefined) {
    const message = await log.message(stream.continues);
    return message && eventsOf(message);
  }
  if (messageId === undefined) return [];
  let others = 0;
  for await (const earlier of log.before(stream)) {
    if ((await startEventOf(readEarlier(log, earlier)))?.["messageId"] === messageId) {
      const [beginning, { chunks, ending }] = await Promise.all([
        beginningOf(log, earlier, messageId, begunAt),
        readAll(readEarlier(log, earlier)),
      ]);
      if (beginning === undefined || ending === "deleted") return undefined;
      return wasSuperseded(earlier, chunks) ? beginning : [...beginning, ...chunks.flatMap(withoutFraming)];
    }
    others += 1;
    if (others >= otherStreamsMax && (begunAt >= stream.start || earlier.start < begunAt)) break;
  }
  return begunAt < stream.start ? undefined : [];
}

export async function readAll(batches: Batches): Promise<{ chunks: Chunk[]; ending: Ending }> {
  const all: Chunk[][] = [];
  let next = await batches.next();
  for (; !next.done; next = await batches.next()) all.push(next.value);
  return { chunks: all.flat(), ending: next.value };
}

/** A page continues a stream that has ended or has called a tool. Any other was replaced by a second attempt at the same request. */
function wasSuperseded({ state }: Stream, chunks: readonly Chunk[]): boolean {
  if (state !== "running" && state !== "finished") return false;
  return !chunks.some((chunk) =>
    typeof chunk === "string" ? chunk === doneEvent : /^finish$|^tool-/.test(String(chunk["type"])),
  );
}

/** A replay starts and ends once. */
function withoutFraming(chunk: Chunk): Chunk[] {
  if (typeof chunk === "string") return chunk === doneEvent ? [] : [chunk];
  return ["start", "finish", "abort", "error"].includes(String(chunk["type"]))
    ? metadataEvents(chunk)
    : [chunk];
}

function metadataEvents({ messageMetadata }: ChunkEvent): ChunkEvent[] {
  return messageMetadata === undefined ? [] : [{ type: "message-metadata", messageMetadata }];
}
