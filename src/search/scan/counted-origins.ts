/**
 * The steps that a count has added, so that it passes over their copies in forked and copied conversations. A count comes in
 * parts, and its token has no room for them: the server keeps their hashes until the next part is asked for.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";
import { hex } from "../../core/hex.ts";
import { shares } from "../../core/memory-shares.ts";

const keyBytes = 8;
const keptCountsMax = 1000;

const lostNotice =
  "calls of forked or copied conversations may count twice, since this server does not have the earlier parts of the count: count again at one server, or select fewer conversations";
const fullNotice =
  "calls of forked or copied conversations may count twice, since the server has no memory for more steps: select fewer conversations, or give it more memory";
const tracedNotice =
  "calls of a forked or copied conversation count twice, since its original is also traced: filter by step.source";

interface Kept {
  /** Ascending. */
  readonly origins: Float64Array;
  /** The key of the part before, which stays for a client that asks for this part again. */
  readonly previous: string | undefined;
}

/** The origins of the latest counts of one server, by a random key. The oldest give way. */
export class KeptOrigins {
  readonly bytesMax: number;
  readonly #kept = new Map<string | undefined, Kept>();

  constructor(bytesMax: number = shares.countOriginsBytes) {
    this.bytesMax = bytesMax;
  }

  /** Drops the part before, whose answer the client has shown by its key. */
  resume(key: string): Float64Array | undefined {
    const kept = this.#kept.get(key);
    this.#kept.delete(kept?.previous);
    return kept?.origins;
  }

  keep(key: string, kept: Kept): void {
    this.#kept.set(key, kept);
    let bytes = this.#kept.values().reduce((sum, { origins }) => sum + origins.byteLength, 0);
    for (const [oldest, { origins }] of this.#kept) {
      if (bytes <= this.bytesMax && this.#kept.size <= keptCountsMax) return;
      this.#kept.delete(oldest);
      bytes -= origins.byteLength;
    }
  }
}

/** The origins of one part of a count, and of the parts before it. */
export class CountedOrigins {
  /** Set if a step was added that may be a copy. */
  notice: string | undefined;
  readonly #store: KeptOrigins;
  readonly #key: Uint8Array | undefined;
  /** Undefined if the server does not have them. */
  readonly #earlier: Float64Array | undefined;
  readonly #added = new Set<number>();

  /** `key` is the result of `suspend` in the part before. */
  constructor(store: KeptOrigins, key: Uint8Array | undefined) {
    this.#store = store;
    this.#key = key;
    this.#earlier = key === undefined ? new Float64Array(0) : store.resume(hex(key));
  }

  /** Returns false if the origin is counted already. */
  add(origin: number): boolean {
    const earlier = this.#earlier ?? [];
    const at = firstIndexWhere(earlier.length, (index) => (earlier[index] ?? 0) >= origin);
    if (earlier[at] === origin || this.#added.has(origin)) return false;
    if (this.#earlier === undefined) this.notice = lostNotice;
    const bytes = (earlier.length + this.#added.size + 1) * Float64Array.BYTES_PER_ELEMENT;
    if (bytes > this.#store.bytesMax) this.notice = fullNotice;
    else this.#added.add(origin);
    return true;
  }

  /** Takes the origin of a stored step that counts as its traced copy. */
  addTraced(origin: number): void {
    if (!this.add(origin)) this.notice = tracedNotice;
  }

  /** Returns the key for the next part; undefined while no step has had an origin. */
  suspend(): Uint8Array | undefined {
    if (this.#added.size === 0) return this.#key;
    const earlier = this.#earlier ?? [];
    const origins = new Float64Array(earlier.length + this.#added.size);
    origins.set(earlier);
    origins.set([...this.#added], earlier.length);
    const key = crypto.getRandomValues(new Uint8Array(keyBytes));
    this.#store.keep(hex(key), { origins: origins.sort(), previous: this.#key && hex(this.#key) });
    return key;
  }
}
