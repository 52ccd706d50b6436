import type { EntryReference } from "../core/causes.ts";
import { causesBytes } from "../core/check-causes.ts";
import { entryBytes } from "../core/entry.ts";
import { limits } from "../core/limits.ts";
import type { EntryLine } from "../core/json-lines/entry-line.ts";

/** An entry and the line it came from. */
export interface ReadLine {
  readonly number: number;
  readonly entry: EntryLine;
}

/**
 * Entries between a reader of lines and a sender of batches. It holds at most about one batch: a reader
 * that is faster waits.
 */
export class LineQueue {
  #lines: ReadLine[] = [];
  #bytes = 0;
  #ended = false;
  #changed = Promise.withResolvers<void>();

  /** Resolves when there is room for more. */
  async push(line: ReadLine): Promise<void> {
    this.#lines.push(line);
    this.#bytes += batchBytes(line.entry);
    this.#wake();
    while (this.#lines.length >= limits.batchEntriesMax || this.#bytes >= limits.batchBytesMax) {
      await this.#changed.promise;
    }
  }

  /** No more lines will come. */
  end(): void {
    this.#ended = true;
    this.#wake();
  }

  /**
   * Returns the next lines that fit one batch, at least one; none after the end. A cause must be stored before its batch is sent, so
   * a line with a cause for which `mayBeUnsent` holds begins a batch.
   */
  async take(mayBeUnsent: (cause: EntryReference) => boolean): Promise<ReadLine[]> {
    while (this.#lines.length === 0 && !this.#ended) await this.#changed.promise;
    let size = 0;
    let bytes = 0;
    let causes = 0;
    for (const { entry } of this.#lines.slice(0, limits.batchEntriesMax)) {
      bytes += batchBytes(entry);
      causes += entry.causes.length;
      const isFull = bytes > limits.batchBytesMax || causes > limits.batchCausesMax;
      if (size > 0 && (isFull || entry.causes.some(mayBeUnsent))) break;
      size += 1;
    }
    const batch = this.#lines.splice(0, size);
    for (const { entry } of batch) this.#bytes -= batchBytes(entry);
    this.#wake();
    return batch;
  }

  #wake(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers<void>();
  }
}

/** Returns what an entry counts for in the size of its batch. */
function batchBytes(entry: EntryLine): number {
  return entryBytes({ ...entry, metadata: Object.entries(entry.metadata) }) + causesBytes(entry.causes);
}
