export interface BloomShape {
  readonly bitsPerHash: number;
  readonly probes: number;
  readonly bytesMax?: number;
}

/** A set of 32-bit hashes whose answer `true` may be wrong. */
export class BloomFilter {
  readonly #bits: Uint8Array;
  readonly #probes: number;

  constructor(hashes: ReadonlySet<number>, { bitsPerHash, probes, bytesMax = Infinity }: BloomShape) {
    const bits = new Uint8Array(Math.min(Math.ceil((hashes.size * bitsPerHash) / 8) + 8, bytesMax));
    this.#bits = bits;
    this.#probes = probes;
    for (const hash of hashes)
      for (let probe = 0; probe < probes; probe++) {
        const bit = this.#bitOf(hash, probe);
        bits[bit >> 3] = (bits[bit >> 3] ?? 0) | (1 << (bit & 7));
      }
  }

  get bytes(): number {
    return this.#bits.length;
  }

  has(hash: number): boolean {
    for (let probe = 0; probe < this.#probes; probe++) {
      const bit = this.#bitOf(hash, probe);
      if (((this.#bits[bit >> 3] ?? 0) & (1 << (bit & 7))) === 0) return false;
    }
    return true;
  }

  #bitOf(hash: number, probe: number): number {
    const mixed = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b + 2 * probe * 0x1b873593);
    return ((mixed ^ (mixed >>> 16)) >>> 0) % (this.#bits.length * 8);
  }
}
