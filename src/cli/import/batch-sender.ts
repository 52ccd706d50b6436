import { limits } from "../../core/limits.ts";
import type { ImportedEntry } from "./entry-maker.ts";
import type { RecordWriter } from "./record-writer.ts";

/** An entry, and the line of its record. */
export interface QueuedEntry {
  readonly entry: ImportedEntry;
  readonly line: number;
}

export interface FailedBatch {
  readonly batch: readonly QueuedEntry[];
  readonly error: unknown;
}

interface Writer extends Pick<RecordWriter, "write"> {
  /** Returns how many entries the input has for a context, if that is known. */
  readonly countOf?: (contextId: string) => number | undefined;
}

const callsMax = 32;
/** The further the reader is ahead, the more entries of interleaved contexts share a batch. */
const queuedBytesMax = 64 * 1024 * 1024;
/** A context has one call at a time, so a longer queue only takes memory. */
const queuedPerContextMax = 4 * limits.batchEntriesMax;
/** A queue that has all entries of its context gains nothing from further reading. */
const wholeQueuesMax = 16 * callsMax;
const callsBytesMax = 32 * 1024 * 1024;
const entryOverheadBytes = 400;
/** A call costs as much as some tens of entries, so a batch that is not full waits up to this long for more. */
const lingerMs = 250;

/** Sends entries in batches: several contexts at a time, and one call at a time for each. It stops at the first failure. */
export class BatchSender {
  added = 0;
  present = 0;
  failure: FailedBatch | undefined;
  readonly #writer: Writer;
  readonly #signal: AbortSignal;
  readonly #onFailure: () => void;
  /** Of the contexts that have unsent entries or a call. */
  readonly #queues = new Map<string, QueuedEntry[]>();
  /** Contexts with unsent entries and no call, which wait for more entries. */
  readonly #lingering = new Set<string>();
  /** Those that wait for their turn, in order. */
  readonly #ready = new Set<string>();
  /** Those of them whose queues have all their entries. */
  readonly #whole = new Set<string>();
  #timer: Timer | undefined;
  #calls = 0;
  #callsBytes = 0;
  #queuedBytes = 0;
  #changed = Promise.withResolvers<void>();

  constructor(writer: Writer, signal: AbortSignal, onFailure: () => void) {
    this.#writer = writer;
    this.#signal = signal;
    this.#onFailure = onFailure;
  }

  /** Resolves when there is room for more, or a call has failed. */
  async push(queued: QueuedEntry): Promise<void> {
    const { contextId } = queued.entry;
    const queue = this.#queues.get(contextId);
    if (queue === undefined) this.#queues.set(contextId, [queued]);
    else queue.push(queued);
    if ((queue?.length ?? 1) === this.#writer.countOf?.(contextId)) this.#whole.add(contextId);
    if (queue === undefined || this.#lingering.has(contextId)) this.#schedule(contextId);
    this.#queuedBytes += bytesOf(queued);
    if (this.#queuedBytes >= queuedBytesMax) this.#endLingering();
    const isFull = (): boolean =>
      this.#queuedBytes >= queuedBytesMax ||
      this.#whole.size >= wholeQueuesMax ||
      (queue?.length ?? 0) >= queuedPerContextMax;
    while (isFull() && this.#calls > 0) await this.#changed.promise;
  }

  /** Resolves when everything is stored, or a call has failed and the others have ended. */
  async drain(): Promise<void> {
    for (this.#endLingering(); this.#calls > 0; this.#endLingering()) await this.#changed.promise;
  }

  /** Takes a context that has unsent entries and no call. */
  #schedule(contextId: string): void {
    if (this.#whole.has(contextId) || (this.#queues.get(contextId)?.length ?? 0) >= limits.batchEntriesMax) {
      this.#lingering.delete(contextId);
      this.#ready.add(contextId);
      return this.#startCalls();
    }
    this.#lingering.add(contextId);
    this.#timer ??= setTimeout(() => this.#endLingering(), lingerMs);
  }

  #endLingering(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const contextId of this.#lingering) this.#ready.add(contextId);
    this.#lingering.clear();
    this.#startCalls();
  }

  #startCalls(): void {
    while (this.failure === undefined && this.#calls < callsMax && this.#callsBytes < callsBytesMax) {
      const [contextId] = this.#ready;
      if (contextId === undefined) return;
      this.#ready.delete(contextId);
      this.#whole.delete(contextId);
      const queue = this.#queues.get(contextId) ?? [];
      const batch = takeBatch(queue);
      this.#send(contextId, batch, queue).catch(() => {});
    }
  }

  async #send(
    contextId: string,
    batch: readonly QueuedEntry[],
    queue: readonly QueuedEntry[],
  ): Promise<void> {
    const bytes = batch.reduce((sum, queued) => sum + bytesOf(queued), 0);
    this.#calls += 1;
    this.#callsBytes += bytes;
    try {
      const values = batch.map(({ entry }) => entry);
      const added = await this.#writer.write(contextId, values, this.#signal);
      this.added += added;
      this.present += batch.length - added;
    } catch (error) {
      if (this.failure === undefined || (batch[0]?.line ?? 0) < (this.failure.batch[0]?.line ?? 0))
        this.failure = { batch, error };
      this.#onFailure();
    }
    this.#calls -= 1;
    this.#callsBytes -= bytes;
    this.#queuedBytes -= bytes;
    if (queue.length === 0) this.#queues.delete(contextId);
    else this.#schedule(contextId);
    this.#startCalls();
    this.#changed.resolve();
    this.#changed = Promise.withResolvers<void>();
  }
}

function takeBatch(queue: QueuedEntry[]): QueuedEntry[] {
  let [size, bytes] = [0, 0];
  for (const queued of queue) {
    bytes += bytesOf(queued);
    if (size === limits.batchEntriesMax || (size > 0 && bytes > limits.payloadBytesMax)) break;
    size += 1;
  }
  return queue.splice(0, size);
}

function bytesOf({ entry: { contextId, key, payload, metadata, formerJson = "" } }: QueuedEntry): number {
  let bytes = entryOverheadBytes + contextId.length + key.length + payload.length + formerJson.length;
  for (const name in metadata) bytes += name.length + (metadata[name]?.length ?? 0);
  return bytes;
}
