/** Entries `from` to `through` of a context, both inclusive. An empty range only names the context. */
export interface SequenceRange {
  readonly contextId: string;
  readonly from: number;
  readonly through: number;
}

/** Data that is computed from entries and kept in the same store, such as the search index. */
export interface DerivedData {
  /**
   * Resolves when no row has anything of the erased entries, nor of entries that removals have taken from their contexts. The
   * entries must be tombstones already, and the caller wipes the store afterwards. `erased` is called while nothing is being added,
   * so it can leave out a range that a fork has given to other entries. Rejects with StoreError.
   */
  forget(erased: () => readonly SequenceRange[]): Promise<void>;
  /** Drops only the copies in memory, so that reads see the tombstones before `forget` is called. */
  forgetInMemory?(erased: readonly SequenceRange[]): void;
}
