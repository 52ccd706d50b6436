/**
 * Keeps the state and the marks of the file's catalog in memory from one write to the next. All writes must go through one instance.
 *
 * @module
 */

import type { CatalogState, CatalogWrite, IdRange, StaleMark } from "../catalog-store.ts";
import { allIds, isBelow } from "./row-pages.ts";
import { SqliteCatalog } from "./sqlite-catalog.ts";

/** What is known of one version of the catalog. */
interface Known {
  state?: CatalogState;
  /** All marks, in the order of their ids. They are known once one page has had them all, so a backlog takes no memory. */
  marks?: ReadonlyMap<string, StaleMark>;
}

export class RememberingCatalog extends SqliteCatalog {
  /** Undefined while a write is going on. */
  #known: Known | undefined = {};
  #writes = 0;

  override async state(): Promise<CatalogState> {
    const known = this.#known;
    if (known?.state !== undefined) return known.state;
    const state = await super.state();
    // The file may become usable without a write.
    if (known !== undefined && state.isUsable) known.state = state;
    return state;
  }

  override write(write: CatalogWrite): Promise<boolean> {
    return this.#change(() => super.write(write));
  }

  override clear(version: number): Promise<boolean> {
    return this.#change(() => super.clear(version));
  }

  override async marks(range: IdRange, limit: number): Promise<StaleMark[]> {
    const known = this.#known;
    const isAll = range.from.length === 0 && Buffer.compare(range.to, allIds.to) >= 0;
    if (known?.marks !== undefined) {
      const isIn = ({ id }: StaleMark): boolean =>
        isAll || (!isBelow(id, range.from) && isBelow(id, range.to));
      return [...known.marks.values().filter(isIn).take(limit)];
    }
    const marks = await super.marks(range, limit);
    if (known !== undefined && isAll && marks.length < limit)
      known.marks = new Map(marks.map((mark) => [mark.id, mark]));
    return marks;
  }

  override async marksOf(ids: readonly string[]): Promise<StaleMark[]> {
    const marks = this.#known?.marks;
    if (marks === undefined) return await super.marksOf(ids);
    const wanted = new Set(ids);
    return [...marks.values().filter(({ id }) => wanted.has(id))];
  }

  override async countMarks(): Promise<number> {
    return this.#known?.marks?.size ?? (await super.countMarks());
  }

  /** A read that overlaps the change fills a `Known` that is no longer used. */
  async #change(change: () => Promise<boolean>): Promise<boolean> {
    this.#known = undefined;
    this.#writes += 1;
    try {
      return await change();
    } finally {
      this.#writes -= 1;
      if (this.#writes === 0) this.#known = {};
    }
  }
}
