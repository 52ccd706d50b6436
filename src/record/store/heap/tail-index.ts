/**
 * The records of each log in a tail. It is a hash table in typed arrays, because the garbage collector reads all of a large Map in
 * each collection. Only a log with many blocks has an array of its own.
 *
 * @module
 */

const initialSlots = 256;
/** Blocks that a slot holds itself. */
const inlineBlocks = 6;
/** The words of a slot: the number of blocks, the mark plus 1, and the blocks. */
const word = { count: 0, mark: 1, blocks: 2 } as const;
const slotWords = word.blocks + inlineBlocks;

export class TailIndex {
  /** The log of each slot, plus 1; 0 if the slot is free. */
  #owners = new Float64Array(initialSlots);
  #words = new Uint32Array(initialSlots * slotWords);
  #usedSlots = 0;
  /** All blocks of each log that has more than `inlineBlocks`. */
  readonly #longLists = new Map<number, number[]>();

  /** Returns the logs with blocks, and `withMarked` also those with only a mark, ascending. */
  logs(withMarked: boolean): Float64Array {
    const logs = new Float64Array(this.#usedSlots);
    let count = 0;
    for (let slot = 0; slot < this.#owners.length; slot += 1) {
      const hasRecords = this.#get(slot, word.count) > 0 || (withMarked && this.#get(slot, word.mark) > 0);
      if (hasRecords) logs[count++] = (this.#owners[slot] as number) - 1;
    }
    return logs.subarray(0, count).sort();
  }

  blocksOf(log: number): readonly number[] {
    const slot = this.#find(log);
    const count = this.#get(slot, word.count);
    return count > inlineBlocks ? this.#longListOf(log) : this.#inlineList(slot, count);
  }

  newestOf(log: number): number | undefined {
    const slot = this.#find(log);
    const count = this.#get(slot, word.count);
    if (count > inlineBlocks) return this.#longListOf(log)[count - 1];
    return count === 0 ? undefined : this.#get(slot, word.blocks + count - 1);
  }

  markOf(log: number): number | undefined {
    const mark = this.#get(this.#find(log), word.mark);
    return mark === 0 ? undefined : mark - 1;
  }

  setMark(log: number, record: number | undefined): void {
    this.#set(this.#claim(log), word.mark, (record ?? -1) + 1);
  }

  /** Adds the newest block of a log, and forgets its mark. */
  pushBlock(log: number, record: number): void {
    const slot = this.#claim(log);
    const count = this.#get(slot, word.count);
    if (count === inlineBlocks) this.#longLists.set(log, this.#inlineList(slot, count));
    if (count < inlineBlocks) this.#set(slot, word.blocks + count, record);
    else this.#longListOf(log).push(record);
    this.#set(slot, word.count, count + 1);
    this.#set(slot, word.mark, 0);
  }

  /** Forgets the newest block of a log, if it has one. */
  popBlock(log: number): void {
    const slot = this.#find(log);
    const count = this.#get(slot, word.count);
    if (count === inlineBlocks + 1) this.#longLists.delete(log);
    else if (count > inlineBlocks) this.#longListOf(log).pop();
    if (count > 0) this.#set(slot, word.count, count - 1);
  }

  /** Forgets all logs, and keeps the memory. */
  clear(): void {
    this.#owners.fill(0);
    this.#words.fill(0);
    this.#usedSlots = 0;
    this.#longLists.clear();
  }

  #inlineList(slot: number, count: number): number[] {
    const blocks: number[] = [];
    for (let index = 0; index < count; index += 1) blocks.push(this.#get(slot, word.blocks + index));
    return blocks;
  }

  #longListOf(log: number): number[] {
    return this.#longLists.get(log) as number[];
  }

  #get(slot: number, offset: number): number {
    return this.#words[slotWords * slot + offset] as number;
  }

  #set(slot: number, offset: number, value: number): void {
    this.#words[slotWords * slot + offset] = value;
  }

  /** Returns the slot of a log, or the free one that it would take, whose words are zeros. */
  #find(log: number): number {
    const owners = this.#owners;
    const mask = owners.length - 1;
    let slot = Math.imul(log, 0x9e3779b1) >>> Math.clz32(mask);
    while (owners[slot] !== 0 && owners[slot] !== log + 1) slot = (slot + 1) & mask;
    return slot;
  }

  #claim(log: number): number {
    const slot = this.#find(log);
    if (this.#owners[slot] !== 0) return slot;
    if (this.#usedSlots >= 0.8 * this.#owners.length) {
      this.#grow();
      return this.#claim(log);
    }
    this.#owners[slot] = log + 1;
    this.#usedSlots += 1;
    return slot;
  }

  #grow(): void {
    const owners = this.#owners;
    const words = this.#words;
    this.#owners = new Float64Array(2 * owners.length);
    this.#words = new Uint32Array(2 * words.length);
    for (let from = 0; from < owners.length; from += 1) {
      const owner = owners[from] as number;
      if (owner === 0) continue;
      const slot = this.#find(owner - 1);
      this.#owners[slot] = owner;
      for (let offset = 0; offset < slotWords; offset += 1)
        this.#set(slot, offset, words[slotWords * from + offset] as number);
    }
  }
}
