import { atMost } from "./at-most.ts";
import { type Chunk, chunkOf } from "./chunks.ts";

export interface BatchTimes {
  /** How long the first chunk of a batch waits for more. */
  readonly flushMs: number;
  readonly idleMs: number;
}

/** A batch of this many characters does not wait. */
const batchLengthMax = 256 * 1024;

/** Yields the chunks of a source in batches, and an empty batch after `idleMs` without any. An error comes after the chunks before it. */
export async function* batchesOf(
  read: () => Promise<{ done: boolean; value?: unknown }>,
  { flushMs, idleMs }: BatchTimes,
): AsyncGenerator<Chunk[], void> {
  let reading: ReturnType<typeof read> | undefined;
  let isDone = false;
  const fill = async (batch: Chunk[]): Promise<void> => {
    let dueAt = performance.now() + idleMs;
    for (let length = 0; length < batchLengthMax && performance.now() < dueAt;) {
      reading ??= read();
      const next = await atMost(Math.max(0, dueAt - performance.now()), reading);
      isDone = next?.done === true;
      if (next === undefined || next.done) return;
      reading = undefined;
      if (typeof next.value !== "string")
        throw new TypeError(
          "the stream has a chunk that is not text: pipe objects through JsonToSseTransformStream, and bytes through TextDecoderStream",
        );
      if (batch.length === 0) dueAt = performance.now() + flushMs;
      batch.push(chunkOf(next.value));
      length += next.value.length;
    }
  };
  for (;;) {
    const batch: Chunk[] = [];
    try {
      await fill(batch);
    } catch (error) {
      if (batch.length > 0) yield batch;
      throw error;
    }
    if (batch.length > 0 || !isDone) yield batch;
    if (isDone) return;
  }
}
