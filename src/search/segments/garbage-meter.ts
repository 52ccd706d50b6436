/** A full collection of the Worker's heap takes about 20 ms. */
const bytesPerCollection = 16 * 1024 * 1024;

/**
 * Collects garbage after a number of bytes. Left to itself, JavaScriptCore keeps about 100 MB of rows that were read once or have
 * left the cache.
 */
export class GarbageMeter {
  readonly #collect: () => void;
  #bytes = 0;

  constructor(collect: () => void = () => Bun.gc(true)) {
    this.#collect = collect;
  }

  add(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes < bytesPerCollection) return;
    this.#bytes = 0;
    this.#collect();
  }
}
