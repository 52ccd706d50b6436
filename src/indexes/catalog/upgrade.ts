/**
 * Replaces the rows of an earlier revision, while they go on answering. It walks the conversations, the newest first, and then all
 * contexts, because today's readers may find a conversation where the earlier ones found none. Each step marks a few contexts and
 * moves the walk's place in one write, so a crash loses nothing.
 *
 * @module
 */

import { isOwnContext } from "../../core/own-contexts.ts";
import { refused } from "../../core/reasons.ts";
import { rowFlags, type StaleMark } from "../../record/store/catalog-store.ts";
import type { CatalogParts } from "./catalog-parts.ts";
import type { CatalogWriter, Snapshot } from "./catalog-writer.ts";
import type { StaleScope } from "./catch-up.ts";
import { allIds } from "./id-ranges.ts";
import type { Keys } from "./keys.ts";
import { firstOfOutdated, type UpgradeState } from "./manifest.ts";
import { pagesOf } from "./pages.ts";
import type { Refresher, RefreshOptions } from "./refresher.ts";
import { findStored, markPages, rowOf } from "./stored-rows.ts";

interface Stretch {
  /** The contexts that may have to be read. */
  readonly ids: readonly string[];
  /** Undefined at the end of the upgrade. */
  readonly next: UpgradeState["place"] | undefined;
}

const rowsPerStep = 32;
/** Most contexts belong to a row that has been replaced, and are not read. */
const contextsPerRow = 8;
const ownersPerPage = 64;
const rowsOfShortUpgrade = 1000;

/** True if only the upgrade has marked the context, and none of its entries has changed. */
function isUpgradeMark({ last }: StaleMark): boolean {
  return last === 0;
}

/** The reading of an outdated row may pass its mark on to members. */
function holdsUpUpgrade(mark: StaleMark): boolean {
  return isUpgradeMark(mark) || mark.first === firstOfOutdated;
}

export function withoutUpgradeMarks(scope: StaleScope): StaleScope {
  return async function* (...given) {
    for await (const marks of scope(...given)) yield marks.filter((mark) => !isUpgradeMark(mark));
  };
}

/** Tells if a look-up may see the end of the upgrade within its wait. */
export function finishesSoon({ total }: UpgradeState): boolean {
  return total <= rowsOfShortUpgrade;
}

/** Methods reject with StoreError or LedgerError. All servers on a database may work on it at once. */
export class CatalogUpgrade {
  readonly #parts: CatalogParts;
  readonly #writer: CatalogWriter;
  readonly #refresher: Refresher;

  constructor(parts: CatalogParts, writer: CatalogWriter, refresher: Refresher) {
    this.#parts = parts;
    this.#writer = writer;
    this.#refresher = refresher;
  }

  /** Replaces about `rows` rows. Returns false if no upgrade is under way. */
  async step(options: RefreshOptions, rows: number = rowsPerStep): Promise<boolean> {
    const base = await this.#writer.snapshot();
    const place = base?.manifest.upgrade?.place;
    if (base === undefined || place === undefined) return false;
    const { ids, next } = await this.#stretchAfter(place, Math.min(rows, rowsPerStep));
    let marked: string[] = [];
    await this.#writer.edit(async (now) => {
      const { seed, upgrade } = now.manifest;
      marked = [];
      if (seed !== base.manifest.seed || !upgrade || !Bun.deepEquals(upgrade.place, place)) return undefined;
      const unread = await this.#unread(now, ids);
      marked = [...unread.keys()];
      return {
        manifest: { ...now.manifest, upgrade: next && { ...upgrade, place: next } },
        marks: Array.from(unread, ([id, first]) => now.keys.mark(id, first, 0)),
      };
    });
    await this.#refresher.refresh(marked, options);
    return true;
  }

  /** Rejects with the reason of the signal too. */
  async finish(options: RefreshOptions): Promise<void> {
    while (await this.step(options)) {
      await this.#parts.clock.yield();
      options.signal.throwIfAborted();
    }
  }

  /** Marks those of the contexts, and of the rows with their names, that the earlier revision has read. */
  async markNamesakes(ids: readonly string[]): Promise<void> {
    await this.#writer.edit(async (now) => {
      const { manifest, keys } = now;
      if (manifest.upgrade === undefined) return undefined;
      const shared = new Set<string>();
      for (const id of ids) {
        const found = await findStored(
          this.#parts.store,
          { keys: keys.names(id), withLines: false },
          rowsPerStep,
        );
        const names = new Set([id, ...found.map((row) => row.id)]);
        if (names.size > 1) for (const each of names) shared.add(each);
      }
      const marks = Array.from(await this.#unread(now, [...shared]), ([id, first]) =>
        keys.mark(id, first, 0),
      );
      return marks.length === 0 ? undefined : { marks };
    });
  }

  async #stretchAfter(place: UpgradeState["place"], limit: number): Promise<Stretch> {
    const { store, ledger } = this.#parts;
    if (place.walk === "rows") {
      const after = place.after && { id: place.after.id, rank: BigInt(place.after.rank) };
      const query = { flags: rowFlags.conversation, order: "updatedAtNs", withLines: false } as const;
      const { rows, next } = await store.rows({ ...query, after, limit });
      return {
        ids: rows.map(({ id }) => id),
        next: next
          ? { walk: "rows", after: { id: next.id, rank: String(next.rank) } }
          : { walk: "contexts", after: "" },
      };
    }
    if (place.walk === "contexts") {
      const page = await ledger.list({ prefix: "", startAfter: place.after, limit: limit * contextsPerRow });
      if (page.unanswered?.length)
        throw refused("SCAN_INCOMPLETE", `these nodes have not answered: ${page.unanswered.join(", ")}`);
      const ids = page.contexts.map(({ contextId }) => contextId);
      const after = page.more ? ids.at(-1) : undefined;
      return {
        ids: ids.filter((id) => !isOwnContext(id)),
        next: after === undefined ? { walk: "marks" } : { walk: "contexts", after },
      };
    }
    // A crash, a failure or another server may have left some.
    for await (const marks of markPages(store, [allIds])) {
      const ids = marks.filter(holdsUpUpgrade).map(({ id }) => id);
      if (ids.length > 0) return { ids, next: place };
    }
    return { ids: [], next: undefined };
  }

  /** Returns the contexts that no reading of this revision covers, each with the `first` of its mark. */
  async #unread({ version, keys }: Snapshot, ids: readonly string[]): Promise<Map<string, number>> {
    const { store } = this.#parts;
    const unread = new Map<string, number>();
    const rowless = new Set(ids);
    for (const stored of await findStored(store, { ids, withLines: false })) {
      rowless.delete(stored.id);
      const { isOutdated, kind } = rowOf(stored);
      if (isOutdated === true) unread.set(stored.id, firstOfOutdated);
      else if (kind === "emptied") unread.set(stored.id, version + 1);
    }
    for (const id of await this.#withoutOwner(keys, rowless)) unread.set(id, version + 1);
    for (const mark of await store.marksOf(ids)) if (holdsUpUpgrade(mark)) unread.set(mark.id, mark.first);
    return unread;
  }

  /** The reading of a conversation marks the members that it has lost. */
  async #withoutOwner(keys: Keys, ids: ReadonlySet<string>): Promise<Set<string>> {
    const left = new Set(ids);
    if (left.size === 0) return left;
    const wanted = Array.from(ids, (id) => keys.context(id));
    const query = { keys: wanted, order: "id", limit: ownersPerPage, withLines: false } as const;
    for await (const { rows } of pagesOf((after) => this.#parts.store.rows({ ...query, after })))
      for (const stored of rows) for (const member of rowOf(stored).members) left.delete(member);
    return left;
  }
}
