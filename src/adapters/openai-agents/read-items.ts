/**
 * Follows which items a summary can cover, so that it replaces no others. Items are known by the ids of their entries, which outlast a
 * failover.
 *
 * @module
 */

export type ItemIds = ReadonlySet<string>;

/** What one run, or the application, has read and written. */
export class ReadItems {
  /** What was read before the last read or write, and written since. */
  #earlier: Set<string> | undefined;
  /** The last read, unless a write has followed. */
  #last: ItemIds | undefined;

  /** Undefined before the first read. */
  get all(): ItemIds | undefined {
    return this.#last ?? this.#earlier;
  }

  /** The runner reads once more before it stores a summary. The model has not seen that. */
  get beforeLastRead(): ItemIds | undefined {
    return this.#earlier ?? this.#last;
  }

  noteRead(ids: ItemIds): void {
    this.#settle();
    this.#last = ids;
  }

  noteAdded(ids: Iterable<string>): void {
    this.#settle();
    for (const id of ids) this.#earlier?.add(id);
  }

  noteRemoved(ids: Iterable<string>): void {
    this.#settle();
    for (const id of ids) this.#earlier?.delete(id);
  }

  noteReplaced(ids: Iterable<string>): void {
    [this.#earlier, this.#last] = [new Set(ids), undefined];
  }

  #settle(): void {
    if (this.#last !== undefined) this.noteReplaced(this.#last);
  }
}

/** The items that the SDK's compaction session has in its cache, which are those that it summarises. */
export class CachedItems {
  ids = new Set<string>();
  /** True if the cache has a summary that was not stored. */
  isStale = false;
  /** What the last run has given to its model, and got from it. Only until the next read. */
  #ofRun: ItemIds | undefined;

  replace(ids: Iterable<string>): void {
    [this.ids, this.isStale, this.#ofRun] = [new Set(ids), false, undefined];
  }

  noteRun(ids: ItemIds | undefined): void {
    this.#ofRun = ids;
  }

  /** After a run the SDK reads with a limit, and caches the history if the run has seen all of it. */
  noteRead(ids: ItemIds, limit: number): void {
    const ofRun = this.#ofRun;
    this.#ofRun = undefined;
    if (ofRun !== undefined && ids.size < limit && limit < Infinity && [...ids].every((id) => ofRun.has(id)))
      this.replace(ids);
  }
}
