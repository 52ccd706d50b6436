import { limits } from "../../core/limits.ts";

/** Adoptions under way at one follower, however short their histories are. */
export const shortAdoptionsMax = 256;
const bytesMax = limits.adoptionsMax * limits.replicaPageBytes;

/** The contexts whose histories one follower has yet to adopt, oldest first. Bounds the bytes that are copied at a time. */
export class AdoptionQueue<Context> {
  readonly #waiting = new Set<Context>();
  /** Kept between calls, because a new iterator steps over all that was deleted. */
  #oldest: Iterator<Context, undefined> | undefined;
  #reservedBytes = 0;

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  /** A context that waits already keeps its place. */
  add(context: Context): void {
    this.#waiting.add(context);
  }

  delete(context: Context): void {
    // An iterator that stands still keeps every table that its Set has outgrown.
    if (this.#waiting.delete(context)) this.#oldest = undefined;
  }

  /** Takes the oldest context out, if there is room for another adoption. */
  next(): Context | undefined {
    if (this.isEmpty || this.#reservedBytes >= bytesMax) return undefined;
    this.#oldest ??= this.#waiting.values();
    const { value } = this.#oldest.next();
    if (value !== undefined) this.#waiting.delete(value);
    return value;
  }

  /** Counts an adoption until the returned function is called. A long history is copied a page at a time. */
  reserve(historyBytes: number): () => void {
    const bytes = Math.min(limits.replicaPageBytes, Math.max(bytesMax / shortAdoptionsMax, historyBytes));
    this.#reservedBytes += bytes;
    return () => {
      this.#reservedBytes -= bytes;
    };
  }
}
