import type { IndexState, IndexStore, RowAddress, SegmentRow } from "../../src/record/store/index-store.ts";

interface MemoryIndex {
  state: IndexState;
  /** Rows by segment and number. */
  readonly segments: Map<number, Map<number, Uint8Array>>;
}

/** An IndexStore in memory. Tests may change `indexes`, to damage or to lose rows. */
export class MemoryIndexStore implements IndexStore {
  readonly indexes: Map<string, MemoryIndex> = new Map();

  async state(index: string): Promise<IndexState> {
    const { version, manifest } = this.#index(index).state;
    return { version, manifest: new Uint8Array(manifest) };
  }

  async stage(
    index: string,
    version: number,
    segment: number,
    rows: readonly SegmentRow[],
  ): Promise<boolean> {
    const { state, segments } = this.#index(index);
    if (state.version !== version) return false;
    const stored = segments.get(segment) ?? new Map<number, Uint8Array>();
    for (const { number, bytes } of rows) stored.set(number, new Uint8Array(bytes));
    if (stored.size > 0) segments.set(segment, stored);
    return true;
  }

  async publish(index: string, version: number, manifest: Uint8Array): Promise<boolean> {
    const found = this.#index(index);
    if (found.state.version !== version) return false;
    found.state = { version: version + 1, manifest: new Uint8Array(manifest) };
    return true;
  }

  async allowsDeltas(): Promise<boolean> {
    return true;
  }

  async segments(index: string): Promise<readonly number[]> {
    return [...this.#index(index).segments.keys()].toSorted((a, b) => a - b);
  }

  async drop(index: string, segment: number): Promise<void> {
    this.#index(index).segments.delete(segment);
  }

  async read(index: string, rows: readonly RowAddress[]): Promise<(Uint8Array | undefined)[]> {
    const { segments } = this.#index(index);
    return rows.map(({ segment, number }) => segments.get(segment)?.get(number)?.slice());
  }

  #index(name: string): MemoryIndex {
    const index = this.indexes.get(name) ?? {
      state: { version: 0, manifest: new Uint8Array(0) },
      segments: new Map(),
    };
    this.indexes.set(name, index);
    return index;
  }
}
