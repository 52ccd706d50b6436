export type CacheKey = number | string;

interface Slot {
  readonly segment: number;
  readonly key: CacheKey;
  readonly value: unknown;
  readonly bytes: number;
  isUsed: boolean;
}

/** The memory of a slot, its place in two collections, and the objects around a value's bytes. */
const slotBytes = 256;
const releasedMax = 1024;

/** Keeps parts of segments up to a number of bytes. The oldest goes first, unless it was used since it was last passed over. */
export class SegmentCache {
  readonly bytesMax: number;
  readonly #segments = new Map<number, Map<CacheKey, Slot>>();
  readonly #byAge = new Set<Slot>();
  /** The segments released last. Searches that were running then must not add their parts again. */
  readonly #released = new Set<number>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  get(segment: number, key: CacheKey): unknown {
    const slot = this.#segments.get(segment)?.get(key);
    if (slot === undefined) return undefined;
    slot.isUsed = true;
    return slot.value;
  }

  set(segment: number, key: CacheKey, value: unknown, valueBytes: number): void {
    const slots = this.#segments.get(segment) ?? new Map<CacheKey, Slot>();
    if (slots.has(key) || this.#released.has(segment)) return;
    const slot: Slot = { segment, key, value, bytes: valueBytes + slotBytes, isUsed: false };
    this.#segments.set(segment, slots.set(key, slot));
    this.#byAge.add(slot);
    this.#bytes += slot.bytes;
    if (this.#bytes > this.bytesMax) this.#shrink();
  }

  release(segment: number): void {
    for (const slot of this.#segments.get(segment)?.values() ?? []) this.#remove(slot);
    const [oldest] = this.#released.add(segment);
    if (oldest !== undefined && this.#released.size > releasedMax) this.#released.delete(oldest);
  }

  /** Frees more than is needed, because each walk of a set begins with the places of its deleted members. */
  #shrink(): void {
    for (const slot of this.#byAge) {
      if (this.#bytes <= 0.98 * this.bytesMax) return;
      if (slot.isUsed) {
        slot.isUsed = false;
        this.#byAge.delete(slot);
        this.#byAge.add(slot);
      } else this.#remove(slot);
    }
  }

  #remove(slot: Slot): void {
    const slots = this.#segments.get(slot.segment);
    slots?.delete(slot.key);
    if (slots?.size === 0) this.#segments.delete(slot.segment);
    this.#byAge.delete(slot);
    this.#bytes -= slot.bytes;
  }
}
