const keyWords = 4;
/** A slot has a key, and its value plus 1, or 0 if it is free. */
const slotWords = keyWords + 1;
const loadMax = 0.75;
const noSlots = new Uint32Array(0);
const key = new Uint32Array(keyWords);
const keyBytes = Buffer.from(key.buffer);

/**
 * Maps the first 16 bytes of hexadecimal digests to numbers below 2^32 - 1, by linear probing. It takes about 40 bytes for each,
 * and has no objects for the garbage collector to visit.
 */
export class DigestTable {
  #slots = noSlots;
  #size = 0;

  get(digest: string): number | undefined {
    if (this.#size === 0) return undefined;
    keyBytes.write(digest, "hex");
    const stored = this.#slots[slotOf(this.#slots, key, 0) + keyWords] ?? 0;
    return stored === 0 ? undefined : stored - 1;
  }

  set(digest: string, value: number): void {
    if ((this.#size + 1) * slotWords > this.#slots.length * loadMax) this.#grow();
    keyBytes.write(digest, "hex");
    const at = slotOf(this.#slots, key, 0);
    if (this.#slots[at + keyWords] === 0) this.#size += 1;
    this.#slots.set(key, at);
    this.#slots[at + keyWords] = value + 1;
  }

  #grow(): void {
    const old = this.#slots;
    const slots = new Uint32Array(Math.max(4 * slotWords, 2 * old.length));
    for (let from = 0; from < old.length; from += slotWords) {
      if (old[from + keyWords] === 0) continue;
      const to = slotOf(slots, old, from);
      for (let word = 0; word < slotWords; word += 1) slots[to + word] = old[from + word] ?? 0;
    }
    this.#slots = slots;
  }
}

/** Returns where the slot begins that has the key at `start` of `words`, or else the free slot for it. */
function slotOf(slots: Uint32Array, words: Uint32Array, start: number): number {
  // The id of an entry can begin with a time.
  const hash = (words[start] ?? 0) ^ (words[start + keyWords - 1] ?? 0);
  for (let at = (hash & (slots.length / slotWords - 1)) * slotWords; ; at = (at + slotWords) % slots.length) {
    let word = 0;
    while (word < keyWords && slots[at + word] === words[start + word]) word += 1;
    if (word === keyWords || slots[at + keyWords] === 0) return at;
  }
}
