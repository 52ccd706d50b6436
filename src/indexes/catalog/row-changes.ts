/**
 * The rows that one transaction replaces and deletes, together with those whose relatives, overlaps or joined columns change by that.
 *
 * @module
 */

import { timeSlices } from "../derived/time-slices.ts";
import type { CatalogParts } from "./catalog-parts.ts";
import type { CatalogStore, WrittenRow } from "../../record/store/catalog-store.ts";
import type { Edit, OutdatedRows } from "./catalog-writer.ts";
import { rangeOf } from "./id-ranges.ts";
import { foldersOf, type Keys, sideOf } from "./keys.ts";
import { OverlapChanges } from "./overlap-changes.ts";
import { chatNameOf, relativesAmong } from "./relatives.ts";
import { copyOf } from "./row-body.ts";
import { type ListedRow, noRelatives, relativeIdsOf, type Row } from "../../readers/rows/row.ts";
import { findRows, writtenRow } from "./stored-rows.ts";

/** The rows of one name that are compared with each other. Of more, only those of the same folder are. */
export const namesakesMax = 64;
/** The rows of other folders that a row is then compared with, if its own has none of the other side. */
const distantNamesakesMax = 1024;

export class RowChanges {
  readonly #store: CatalogStore;
  readonly #keys: Keys;
  readonly #pause: () => Promise<void> | undefined;
  readonly #stored: ReadonlyMap<string, ListedRow>;
  /** Undefined for a deleted row. */
  readonly #changed = new Map<string, ListedRow | undefined>();

  /** `stored` has the rows of all ids that will be asked for or changed. */
  constructor({ store, clock }: CatalogParts, keys: Keys, stored: readonly ListedRow[]) {
    this.#store = store;
    this.#keys = keys;
    this.#pause = timeSlices(clock);
    this.#stored = new Map(stored.map((row) => [row.id, row]));
  }

  get(id: string): ListedRow | undefined {
    return this.#changed.has(id) ? this.#changed.get(id) : this.#stored.get(id);
  }

  /** Takes a row without relatives and overlaps. */
  set(row: ListedRow): void {
    this.#changed.set(row.id, row);
  }

  delete(id: string): void {
    if (this.get(id) !== undefined) this.#changed.set(id, undefined);
  }

  async edit(): Promise<Edit> {
    const overlaps = new OverlapChanges(this.#store, this.#keys, this.#pause, this.#changed);
    const replacedIds = [...this.#changed.keys()].filter((id) => this.#stored.has(id));
    for (const row of await overlaps.rows(replacedIds)) this.#changed.set(row.id, row);
    for (const row of await this.#mayHaveRelatives()) await this.#relate(row);
    for (const row of await this.#twinsOfDamagedRows()) await this.#relate(row);
    const rows: WrittenRow[] = [];
    const deleted: string[] = [];
    for (const [id, row] of this.#changed) {
      await this.#pause();
      if (row === undefined) deleted.push(id);
      else rows.push(writtenRow(row, await this.#rowsOf(row.twins), this.#keys));
    }
    return { rows, deleted, outdated: this.#outdatedRows() };
  }

  #outdatedRows(): OutdatedRows {
    const rewritten = [...this.#changed].flatMap(([id, row]) => (row?.isOutdated === true ? id : []));
    const replaced = [...this.#changed].filter(([id, row]) => {
      const before = this.#stored.get(id);
      return before?.isOutdated === true && before.kind !== "part" && row?.isOutdated !== true;
    });
    return { replaced: replaced.length, rewritten };
  }

  /** Returns the changed conversations that have a namesake on the other side, those that are gone as they were. */
  async #mayHaveRelatives(): Promise<ListedRow[]> {
    const rows = [...this.#changed].flatMap(([id, row]) => {
      const before = this.#stored.get(id);
      return [row, before].find((each) => each?.source !== undefined) ?? [];
    });
    if (rows.length === 0) return [];
    const used = new Set(await this.#store.usedKeys(rows.map((row) => this.#otherSideKey(row))));
    for (const row of rows) used.add(this.#keys.name(sideOf(row), row.id));
    return rows.filter((row) => used.has(this.#otherSideKey(row)));
  }

  /** A damaged row reads as an emptied one, which names no twin, but that twin may have it as its stand-in. */
  async #twinsOfDamagedRows(): Promise<ListedRow[]> {
    const ids = [...this.#changed.keys()].filter((id) => this.#stored.get(id)?.kind === "emptied");
    return await findRows(this.#store, { keys: ids.map((id) => this.#keys.standIn(id)) });
  }

  async #relate(changed: ListedRow): Promise<void> {
    const group = await this.#groupOf(changed);
    await this.#pause();
    const relativesById = relativesAmong(group);
    const twinsBefore = this.#stored.get(changed.id)?.twins ?? [];
    const touched = new Set([changed.id, ...twinsBefore, ...(relativesById.get(changed.id)?.twins ?? [])]);
    for (const row of group) {
      const { twins, doubtful } = relativesById.get(row.id) ?? noRelatives;
      const isSame = JSON.stringify([twins, doubtful]) === JSON.stringify([row.twins, row.doubtful]);
      // The columns of a traced half also cover the other traced halves of its chat.
      if (!isSame || twins.some((id) => touched.has(id)))
        this.#changed.set(row.id, { ...copyOf(row), twins, doubtful });
    }
  }

  /** The group has all present relatives of its rows, so that no relation is left on one side only. */
  async #groupOf(changed: ListedRow): Promise<ListedRow[]> {
    const group = new Map((await this.#namesakesOf(changed)).map((row) => [row.id, row]));
    const addAll = async (ids: readonly string[]): Promise<void> => {
      for (const row of await this.#rowsOf(ids.filter((id) => !group.has(id)))) group.set(row.id, row);
    };
    await addAll([changed.id, ...relativeIdsOf(this.#stored.get(changed.id) ?? noRelatives)]);
    for (const row of group.values()) await addAll(relativeIdsOf(row));
    return [...group.values()].filter(({ source }) => source !== undefined);
  }

  async #namesakesOf(changed: ListedRow): Promise<ListedRow[]> {
    for (const folder of foldersOf(changed.id)) {
      const near = await this.#named(changed.id, this.#keys.names(changed.id), folder, namesakesMax + 1);
      if (near.length > namesakesMax) continue;
      if (folder === "" || near.some((row) => sideOf(row) !== sideOf(changed))) return near;
      break;
    }
    const related: ListedRow[] = [];
    for (const row of await this.#named(changed.id, [this.#otherSideKey(changed)], "", distantNamesakesMax)) {
      await this.#pause();
      if (row.source === undefined || sideOf(row) === sideOf(changed)) continue;
      if (relativeIdsOf(relativesAmong([changed, row]).get(row.id) ?? noRelatives).length > 0)
        related.push(row);
    }
    return related.slice(0, namesakesMax);
  }

  /** Returns up to `limit` stored rows of a folder that have the name of `id`, and the changed ones. */
  async #named(id: string, keys: readonly number[], folder: string, limit: number): Promise<ListedRow[]> {
    const name = chatNameOf(id);
    const ranges = folder === "" ? undefined : [rangeOf({ id: folder, isPrefix: true })];
    const stored = await findRows(this.#store, { keys, ranges }, limit);
    return [...stored.filter((row) => !this.#changed.has(row.id)), ...this.#changed.values()]
      .filter((row) => row !== undefined)
      .filter((row) => row.kind !== "part" && row.id.startsWith(folder) && chatNameOf(row.id) === name);
  }

  async #rowsOf(ids: readonly string[]): Promise<ListedRow[]> {
    const unchanged = await findRows(this.#store, { ids: ids.filter((id) => !this.#changed.has(id)) });
    return [...unchanged, ...ids.flatMap((id) => this.#changed.get(id) ?? [])];
  }

  #otherSideKey(row: Row): number {
    return this.#keys.name(sideOf(row) === "traced" ? "stored" : "traced", row.id);
  }
}
