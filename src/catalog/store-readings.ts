/**
 * Plans the transaction that stores new rows. They were read outside of it, so entries may have come or been erased since, and
 * another server may have stored a newer row.
 *
 * @module
 */

import type { CatalogFeed, CatalogParts } from "./catalog-parts.ts";
import type { StaleMark } from "./catalog-store.ts";
import type { Edit, Snapshot } from "./catalog-writer.ts";
import { mayBeErasedSince } from "./manifest.ts";
import type { RowReading } from "./read-row.ts";
import { RowChanges } from "./row-changes.ts";
import type { Row } from "./row.ts";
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
  const readings = all.filter((reading) => mayBeStored(reading, now));
  if (readings.length === 0) return undefined;
  const ids = [...new Set(readings.flatMap(({ row }) => row.members))];
  const [marks, stored] = await Promise.all([store.marksOf(ids), findRows(store, { ids })]);
  const plan = new Plan(feed, now, marks, new RowChanges(parts, now.keys, stored));
  for (const reading of readings) await plan.add(reading);
  return await plan.edit();
}

function mayBeStored({ row, begun }: Reading, { manifest, keys }: Snapshot): boolean {
  const read = [...row.members, ...row.probed].map((contextId) => keys.context(contextId));
  return begun.manifest.seed === manifest.seed && !mayBeErasedSince(manifest, read, begun.version);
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
    const settled = new Set(ownsMembers ? row.members : [row.id]);
    for (const id of settled) {
      this.#rows.delete(id);
      if (this.#marks.delete(id)) this.#unmarked.push(id);
    }
    if (row.kind === "conversation" || row.probed.length > 0) this.#rows.set(row);
    // A former member may be a conversation of its own now.
    for (const id of before?.members ?? [])
      if (!settled.has(id) && this.#rows.get(id) === undefined) this.#mark(id, mark.first);
    if (mark.last > begun.version || (await this.#hasMissedChanges(reading, before)))
      this.#mark(row.id, begun.version + 1);
  }

  async edit(): Promise<Edit | undefined> {
    if (this.#unmarked.length === 0) return undefined;
    const { keys, version } = this.#now;
    const marks = Array.from(this.#marked, ([id, first]) => keys.mark(id, first, version + 1));
    return { ...(await this.#rows.edit()), unmarked: this.#unmarked, marks };
  }

  #mark(id: string, first: number): void {
    this.#marked.set(id, Math.min(first, this.#marked.get(id) ?? first));
  }

  /** A change that was marked during the reading has found the row only by its earlier keys. */
  async #hasMissedChanges({ row, begun }: Reading, before: Row | undefined): Promise<boolean> {
    const { keys, manifest } = this.#now;
    const { position } = begun.manifest;
    if (position === manifest.position) return false;
    const known = new Set(before && keys.dependencies(before));
    const added = keys.dependencies(row).filter((key) => !known.has(key));
    if (added.length === 0) return false;
    const changed = await this.#changedKeys.getOrInsertComputed(position, () =>
      this.#keysChangedAfter(position),
    );
    return changed === undefined || added.some((key) => changed.has(key));
  }

  /** Returns undefined if they are not known. */
  async #keysChangedAfter(position: string): Promise<ReadonlySet<number> | undefined> {
    const { keys, manifest } = this.#now;
    const changed = new Set<number>();
    for (let [after, pages] = [position, 0]; pages < feedPagesMax; pages += 1) {
      const page = await this.#feed.page(after);
      if (page === undefined) break;
      for (const key of keys.dependents(page.contextIds)) changed.add(key);
      if (page.behind === 0 || page.position === manifest.position) return changed;
      after = page.position;
    }
    return undefined;
  }
}
