/** A binary min-heap of row numbers. */
export class RowHeap {
  size = 0;
  #rows = new Uint32Array(64);
  readonly #compare: (a: number, b: number) => number;

  constructor(compare: (a: number, b: number) => number) {
    this.#compare = compare;
  }

  peek(): number | undefined {
    return this.size === 0 ? undefined : this.#rows[0];
  }

  push(row: number): void {
    if (this.size === this.#rows.length)
      this.#rows = new Uint32Array(this.#rows.buffer.transfer(this.size * 8));
    const rows = this.#rows;
    let index = this.size++;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (this.#compare(rows[parent] ?? 0, row) <= 0) break;
      rows[index] = rows[parent] ?? 0;
      index = parent;
    }
    rows[index] = row;
  }

  /** Removes the first row of a heap that has one. */
  pop(): void {
    const rows = this.#rows;
    const last = rows[--this.size] ?? 0;
    let index = 0;
    for (let child = 1; child < this.size; child = 2 * index + 1) {
      if (child + 1 < this.size && this.#compare(rows[child + 1] ?? 0, rows[child] ?? 0) < 0) child += 1;
      if (this.#compare(last, rows[child] ?? 0) <= 0) break;
      rows[index] = rows[child] ?? 0;
      index = child;
    }
    rows[index] = last;
  }
}
