/**
 * The pages that a wipe has to look at: all at first, then those that were written since. Their numbers are read from the
 * [index of the write-ahead log](https://www.sqlite.org/walformat.html#the_wal_index_file_format).
 *
 * @module
 */

import { readSync } from "node:fs";

const indexVersion = 3_007_000;
/** Each block begins with `slots` page numbers, one for each frame. The header takes the first slots of the first block. */
const block = { bytes: 32_768, slots: 4096, headerSlots: 34 };

export class WrittenPages {
  size = 0;
  readonly #walIndex: number;
  readonly #words = new Uint32Array(block.slots);
  /** A byte for each page: 256 KiB for each GiB of the file. */
  #marks = new Uint8Array(0);
  /** True if any page may have been written. */
  #hasLostTrack = true;
  /** The salt changes whenever the log starts over. */
  #seen = { commits: -1, frames: 0, salt: -1 };

  constructor(walIndex: number) {
    this.#walIndex = walIndex;
  }

  /** Adds the pages of the commits since the last call. If the log has started over and dropped some, all pages count as written. */
  note(): void {
    try {
      const [version, , commits = 0, , frames = 0, , , , salt = 0] = this.#read(0, 9);
      const seen = this.#seen;
      this.#seen = { commits, frames, salt };
      if (version !== indexVersion) this.#hasLostTrack = true;
      else if (salt === seen.salt && frames >= seen.frames) this.#addFrames(seen.frames, frames);
      else if (commits === seen.commits + Math.sign(frames)) this.#addFrames(0, frames);
      else this.#hasLostTrack = true;
    } catch {
      // The commit that this follows must not fail for it.
      this.#hasLostTrack = true;
    }
  }

  /** Brings the set up to date, for a file of `count` pages that has all commits. */
  refresh(count: number): void {
    this.note();
    if (!this.#hasLostTrack) return;
    this.#marks = new Uint8Array(count + 1).fill(1, 1);
    this.size = count;
    this.#hasLostTrack = false;
  }

  add(page: number): void {
    if (page >= this.#marks.length) {
      const longer = new Uint8Array(Math.ceil(1.25 * (page + 1)));
      longer.set(this.#marks);
      this.#marks = longer;
    }
    if (this.#marks[page] === 0) this.size += 1;
    this.#marks[page] = 1;
  }

  delete(page: number): void {
    if (this.#marks[page] !== 1) return;
    this.#marks[page] = 0;
    this.size -= 1;
  }

  /** Makes all pages count as written. */
  loseTrack(): void {
    this.#hasLostTrack = true;
  }

  /** Removes and returns the first page after `after`, or else the first of all. The set must not be empty. */
  take(after: number): number {
    const next = this.#marks.indexOf(1, after + 1);
    const page = next < 0 ? this.#marks.indexOf(1) : next;
    this.delete(page);
    return page;
  }

  #addFrames(from: number, to: number): void {
    for (let slot = from + block.headerSlots, end = to + block.headerSlots; slot < end;) {
      const within = slot % block.slots;
      const count = Math.min(end - slot, block.slots - within);
      for (const page of this.#read(Math.floor(slot / block.slots) * block.bytes + 4 * within, count))
        this.add(page);
      slot += count;
    }
  }

  #read(at: number, count: number): Uint32Array {
    if (readSync(this.#walIndex, this.#words, 0, 4 * count, at) !== 4 * count)
      throw new Error("the index is cut short");
    return this.#words.subarray(0, count);
  }
}
