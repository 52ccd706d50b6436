import { shares } from "../../../core/memory-shares.ts";

/**
 * Collects garbage after a number of bytes. Left to itself, JavaScriptCore keeps about 100 MB of rows that were read once or have
 * left the cache. A full collection of the Worker's heap takes about 20 ms.
 */
export class GarbageMeter {
  #bytes = 0;

  add(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes < shares.indexGarbageBytes) return;
    this.#bytes = 0;
    Bun.gc(true);
  }
}
