/**
 * The overlaps of the rows that one transaction changes, and of the stored rows that tell the same events. Both sides change in one
 * write, so no sum has an event twice or lacks it, and an erasure leaves nothing of a row in another.
 *
 * @module
 */

import { sameBytes } from "../../core/same-bytes.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { bestOverlaps } from "../../readers/overlaps/compare.ts";
import type { Overlap } from "../../readers/overlaps/overlap.ts";
import {
  candidatesByTokensMax,
  candidatesPerKeyMax,
  TellingIndex,
} from "../../readers/overlaps/telling-index.ts";
import { soughtKeysOf, type Telling, tellingOf } from "../../readers/overlaps/telling.ts";
import type { ListedRow, Row } from "../../readers/rows/row.ts";
import type { CatalogStore } from "../../record/store/catalog-store.ts";
import type { Keys } from "./keys.ts";
import { packOverlaps } from "./packed-overlaps.ts";
import { Packer } from "./packing.ts";
import { copyOf } from "./row-body.ts";
import { findRows, findStored, rowOf } from "./stored-rows.ts";

export class OverlapChanges {
  readonly #store: CatalogStore;
  readonly #keys: Keys;
  readonly #pause: () => Promise<void> | undefined;
  readonly #changed: ReadonlyMap<string, ListedRow | undefined>;
  readonly #index = new TellingIndex();
  /** Those of the changed rows, and of the stored rows that were looked up. */
  readonly #tellings = new Map<string, Telling>();

  /** `changed` has undefined for a deleted row. */
  constructor(
    store: CatalogStore,
    keys: Keys,
    pause: () => Promise<void> | undefined,
    changed: ReadonlyMap<string, ListedRow | undefined>,
  ) {
    this.#store = store;
    this.#keys = keys;
    this.#pause = pause;
    this.#changed = changed;
  }

  /** Returns the rows whose overlaps change, with the new ones. `replacedIds` are the changed rows that were stored before. */
  async rows(replacedIds: readonly string[]): Promise<ListedRow[]> {
    const changed: Telling[] = [];
    for (const row of this.#changed.values()) {
      await this.#pause();
      const telling = row && this.#add(row);
      if (telling !== undefined) changed.push(telling);
    }
    const versions = [...changed, ...(await this.#replacedTraces(replacedIds))];
    const outer = await this.#loadAround(
      versions,
      replacedIds.map((id) => this.#keys.overlap(id)),
    );
    const overlaps = await this.#ofStoredRows(changed, outer);
    const rows = await findRows(this.#store, { ids: [...overlaps.keys()] });
    for (const telling of changed) {
      await this.#pause();
      const [row, found] = [this.#changed.get(telling.row.id), this.#index.overlapsOf(telling)];
      if (row === undefined || found === undefined) continue;
      rows.push(row);
      overlaps.set(row.id, found);
    }
    return rows.map((row) => ({ ...copyOf(row), overlaps: overlaps.get(row.id) }));
  }

  /** The old form of a trace or of an erased chat may have decided which calls others are paired with, which no overlap records. */
  async #replacedTraces(replacedIds: readonly string[]): Promise<Telling[]> {
    const ids = replacedIds.filter(
      (id) => tracePrefixOf(id) !== undefined || !this.#tellings.get(id)?.calls.size,
    );
    const rows = ids.length === 0 ? [] : await findRows(this.#store, { ids });
    return rows.flatMap((row) => tellingOf(row) ?? []);
  }

  /** Returns the new overlaps of the stored rows in which they differ from the old. `outer` have gained or lost an inner call. */
  async #ofStoredRows(
    changed: readonly Telling[],
    outer: readonly Telling[],
  ): Promise<Map<string, Overlap[] | undefined>> {
    const added = new Map<Telling, Overlap[]>();
    for (const telling of changed) {
      await this.#pause();
      for (const other of this.#index.candidatesOf(telling)) {
        const overlap = this.#changed.has(other.row.id) ? undefined : this.#index.overlapOf(other, telling);
        if (overlap !== undefined) added.getOrInsert(other, []).push(overlap);
      }
    }
    const results = new Map<string, Overlap[] | undefined>();
    const stale = new Set([...outer, ...(await this.#storedPartnersOf(outer, "outer"))]);
    for (const telling of this.#tellings.values()) {
      const { id, overlaps: before = [] } = telling.row;
      if (this.#changed.has(id)) continue;
      const kept = before.filter((overlap) => !this.#changed.has(overlap.id));
      const after = bestOverlaps([...kept, ...(added.get(telling) ?? [])]);
      if (isSame(before, after ?? [])) continue;
      results.set(id, after);
      // Another conversation may tell what a changed one has lost.
      if (kept.length < before.length) stale.add(telling);
    }
    await this.#loadAround([...stale]);
    for (const telling of stale) {
      await this.#pause();
      const { id, overlaps: before = [] } = telling.row;
      const after = this.#index.overlapsOf(telling);
      if (results.has(id) || !isSame(before, after ?? [])) results.set(id, after);
    }
    return results;
  }

  /** Loads all that decides the overlaps of `tellings`. Returns the stored rows with an outer call around one of theirs, or of their partners. */
  async #loadAround(tellings: readonly Telling[], dependentKeys?: readonly number[]): Promise<Telling[]> {
    await this.#loadCandidates(tellings, dependentKeys);
    const inner = await this.#storedPartnersOf(tellings, "outer");
    if (inner.length > 0) await this.#loadCandidates(inner);
    const outer = await this.#storedPartnersOf([...tellings, ...inner], "inner");
    if (outer.length === 0) return outer;
    await this.#loadCandidates(outer);
    await this.#loadCandidates(await this.#storedPartnersOf(outer, "outer"));
    return outer;
  }

  async #storedPartnersOf(tellings: readonly Telling[], layer: "inner" | "outer"): Promise<Telling[]> {
    const partners = new Set<Telling>();
    for (const telling of tellings) {
      await this.#pause();
      for (const other of this.#index.partnersOf(telling, layer))
        if (!this.#changed.has(other.row.id)) partners.add(other);
    }
    return [...partners];
  }

  /** Also loads all rows with one of `dependentKeys`. It asks for all keys at once, unless one has very many rows. */
  async #loadCandidates(tellings: readonly Telling[], dependentKeys: readonly number[] = []): Promise<void> {
    const all = tellings.map(soughtKeysOf);
    const hashesOf = (keys: readonly string[]): number[] => keys.map((key) => this.#keys.event(key));
    const lists = all.map(({ sought, soughtByTokens }) =>
      hashesOf(sought.filter((key) => !soughtByTokens.has(key))),
    );
    const byTokens = hashesOf([...new Set(all.flatMap(({ soughtByTokens }) => [...soughtByTokens]))]);
    const keys = [...new Set([...lists.flat(), ...byTokens, ...dependentKeys])];
    const limitOf = ({ length }: readonly number[]): number => candidatesPerKeyMax + 2 * length;
    if (await this.#load(keys, limitOf(keys))) return;
    await this.#load(dependentKeys);
    for (const list of new Map(lists.map((each) => [each.join(), each])).values())
      await this.#load(list, limitOf(list));
    if (await this.#load(byTokens, candidatesByTokensMax + byTokens.length)) return;
    for (const key of byTokens) await this.#load([key], candidatesByTokensMax);
  }

  /** Returns false if there may be more rows than the limit. */
  async #load(keys: readonly number[], limit = Infinity): Promise<boolean> {
    const found = await findStored(this.#store, { keys, withLines: false }, limit);
    for (const stored of found) {
      if (this.#changed.has(stored.id) || this.#tellings.has(stored.id)) continue;
      await this.#pause();
      this.#add(rowOf(stored));
    }
    return found.length < limit;
  }

  #add(row: Row): Telling | undefined {
    const telling = tellingOf(row);
    if (telling === undefined) return undefined;
    this.#tellings.set(row.id, telling);
    this.#index.add(telling);
    return telling;
  }
}

/** Compares the stored forms, so that no fact of a copy is overlooked. */
function isSame(overlaps: readonly Overlap[], others: readonly Overlap[]): boolean {
  const bytesOf = (overlap: Overlap): Uint8Array => {
    const packer = new Packer();
    packOverlaps(packer, [overlap], "");
    return packer.take();
  };
  return (
    overlaps.length === others.length &&
    overlaps.every(
      (overlap, at) => overlap === others[at] || sameBytes(bytesOf(overlap), bytesOf(others[at] ?? overlap)),
    )
  );
}
