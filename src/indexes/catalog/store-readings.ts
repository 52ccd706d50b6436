/**
 * Plans the transaction that stores new rows. They were read outside of it, so entries may have come or been erased since, and
 * another server may have stored a newer row.
 *
 * @module
 */

import type { CatalogFeed, CatalogParts } from "./catalog-parts.ts";
import type { StaleMark } from "../../record/store/catalog-store.ts";
import type { Edit, Snapshot } from "./catalog-writer.ts";
import { emptied } from "./forget.ts";
import { mayBeErasedSince } from "./manifest.ts";
import type { RowReading } from "./read-row.ts";
import { RowChanges } from "./row-changes.ts";
import { findRows } from "./stored-rows.ts";

export interface Reading extends RowReading {
  /** The catalog before the first entry was read. */
  readonly begun: Snapshot;
}

/** After more changes than these, any context counts as changed. */
const feedPagesMax = 8;

export async function planReadings(
  parts: CatalogParts,
  now: Snapshot,
  all: readonly Reading[],
): Promise<Edit | undefined> {
  const { store, feed } = parts;
  const readings = all.filter(({ begun }) => begun.manifest.seed === now.manifest.seed);
  if (readings.length === 0) return undefined;
  const ids = [...new Set(readings.flatMap(({ row }) => row.members))];
  const [marks, stored] = await Promise.all([store.marksOf(ids), findRows(store, { ids })]);
  const plan = new Plan(feed, now, marks, new RowChanges(parts, now.keys, stored));
  for (const reading of readings) await plan.add(reading);
  return await plan.edit();
}

class Plan {
  readonly #feed: CatalogFeed;
  readonly #now: Snapshot;
  readonly #rows: RowChanges;
  /** The stored marks that no reading has taken away. */
  readonly #marks: Map<string, StaleMark>;
  readonly #unmarked: string[] = [];
  /** The `first` of each new mark. */
  readonly #marked = new Map<string, number>();
  readonly #changedKeys = new Map<string, Promise<ReadonlySet<number> | undefined>>();

  constructor(feed: CatalogFeed, now: Snapshot, marks: readonly StaleMark[], rows: RowChanges) {
    this.#feed = feed;
    this.#now = now;
    this.#rows = rows;
    this.#marks = new Map(marks.map((mark) => [mark.id, mark]));
  }

  async add(reading: Reading): Promise<void> {
    const { row, ownsMembers, begun } = reading;
    const mark = this.#marks.get(row.id);
    // A later reading was stored first.
    if (mark === undefined || mark.first > begun.version) return;
    const before = this.#rows.get(row.id);
    const { keys } = this.#now;
    const oldKeys = new Set(before && keys.dependencies(before));
    // Changes and erasures during the reading have found the row only by its old keys.
    const newKeys = keys.dependencies(row).filter((key) => !oldKeys.has(key));
    const isMarkedAgain = mark.last > begun.version;
    if ((isMarkedAgain || newKeys.length > 0) && this.#mayHaveErased(reading)) {
      // With the keys in place, erasures of other contexts do not refuse the next reading.
      const members = [...new Set([...row.members, ...(before?.members ?? [])])];
      this.#rows.set(emptied({ ...row, members }));
      this.#mark(row.id, mark.first);
      return;
    }
    const settled = new Set(ownsMembers ? row.members : [row.id]);
    // The scores of a session find its row by the name, which an emptied row lacks.
    if (row.source === "otel" && before?.source !== "otel") newKeys.push(keys.name("traced", row.id));
    const mayBeRenamed =
      row.services !== undefined && begun.version < (this.#now.manifest.attributeNames?.markedIn ?? 0);
    const staysStale = isMarkedAgain || mayBeRenamed || (await this.#haveChanged(newKeys, begun));
    for (const id of settled) {
      // `possible-users.ts` finds the members that a row is behind on by their marks and rows.
      const mayHaveChanged =
        (this.#marks.get(id)?.last ?? 0) > begun.version || this.#rows.get(id) !== undefined;
      if (staysStale && (id === row.id || mayHaveChanged)) this.#mark(id, begun.version + 1);
      this.#rows.delete(id);
      if (this.#marks.delete(id)) this.#unmarked.push(id);
    }
    if (row.kind === "conversation" || row.probed.length > 0 || reading.isStore === true)
      this.#rows.set(settled.size > 1 ? { ...row, ownsMembers: true } : row);
    // A former member may be a conversation of its own now.
    for (const id of before?.members ?? [])
      if (!settled.has(id) && this.#rows.get(id) === undefined) this.#mark(id, mark.first);
  }

  async edit(): Promise<Edit | undefined> {
    if (this.#unmarked.length + this.#marked.size === 0) return undefined;
    const { keys, version } = this.#now;
    const marks = Array.from(this.#marked, ([id, first]) => keys.mark(id, first, version + 1));
    return { ...(await this.#rows.edit()), unmarked: this.#unmarked, marks };
  }

  #mark(id: string, first: number): void {
    this.#marked.set(id, Math.min(first, this.#marked.get(id) ?? first));
  }

  #mayHaveErased({ row, begun }: Reading): boolean {
    const { manifest, keys } = this.#now;
    const read = [...row.members, ...row.probed].map((contextId) => keys.context(contextId));
    return mayBeErasedSince(manifest, read, begun.version);
  }

  async #haveChanged(keys: readonly number[], { manifest: { position } }: Snapshot): Promise<boolean> {
    if (keys.length === 0 || position === this.#now.manifest.position) return false;
    const changed = await this.#changedKeys.getOrInsertComputed(position, () =>
      this.#keysChangedAfter(position),
    );
    return changed === undefined || keys.some((key) => changed.has(key));
  }

  /** Returns undefined if they are not known. */
  async #keysChangedAfter(position: string): Promise<ReadonlySet<number> | undefined> {
    const { keys, manifest } = this.#now;
    const changed = new Set<number>();
    for (let [after, pages] = [position, 0]; pages < feedPagesMax; pages += 1) {
      const page = await this.#feed.replay(after);
      if (page === undefined) break;
      for (const key of keys.dependents(page.contextIds)) changed.add(key);
      if (page.behind === 0 || page.position === manifest.position) return changed;
      after = page.position;
    }
    return undefined;
  }
}
