/**
 * All writes to the catalog. Within a server they run one after the other, and between servers the version decides.
 *
 * @module
 */

import { attributesContextId, isOwnContext } from "../../core/own-contexts.ts";
import { randomId } from "../derived/manifest.ts";
import { SerialQueue, singleFlight } from "../../system/tasks/serial.ts";
import type { CatalogParts, FeedPage, PageSize } from "./catalog-parts.ts";
import type { CatalogState, CatalogWrite } from "../../record/store/catalog-store.ts";
import { withoutInert } from "./inert-changes.ts";
import { Keys, withFeedbackOwners } from "./keys.ts";
import {
  type CatalogManifest,
  catalogRevision,
  decodeManifest,
  encodeManifest,
  firstOfOutdated,
  oldestDecodableRevision,
} from "./manifest.ts";
import { afterPromotion } from "./promotion.ts";
import { stampsAfter } from "./stretches.ts";

/** One version of a catalog that this server can read and write. */
export interface Snapshot {
  readonly version: number;
  readonly manifest: CatalogManifest;
  readonly keys: Keys;
}

export interface Followed extends Snapshot {
  /** As in `FeedPage`. */
  readonly behind: number;
}

export interface Edit extends Omit<CatalogWrite, "version" | "manifest"> {
  readonly manifest?: CatalogManifest;
  readonly outdated?: OutdatedRows;
}

/** What an edit does to rows of an earlier revision. */
export interface OutdatedRows {
  /** The number of conversations that it replaces or deletes. */
  readonly replaced: number;
  /** The rows that it writes again, because a relative has changed. They must be read again too. */
  readonly rewritten: readonly string[];
}

const allRows = { flags: 0, during: { firstMs: 0, lastMs: Number.MAX_SAFE_INTEGER }, limit: 2 ** 31 - 1 };

/** Methods reject with StoreError or LedgerError, and resolve with undefined if there is no catalog that this server can use. */
export class CatalogWriter {
  readonly #parts: CatalogParts;
  readonly #queue = new SerialQueue();
  readonly #sharedFollow = singleFlight(() => this.#follow());
  /** The largest size that a caller of the next page has asked for. */
  #nextPageSize: PageSize = "small";
  /** The seed of the first catalog that this server saw. A later one comes from a server with newer settings. */
  #foundSeed: number | undefined;
  /** Counted once, because a server of the earlier revision may stay on duty for long. */
  #awaited: { readonly seed: number; readonly total: number } | undefined;

  constructor(parts: CatalogParts) {
    this.#parts = parts;
  }

  /** Marks the next page of changes. It upgrades the stored catalog, or begins a new one, if this server cannot use it. */
  follow(size: PageSize = "large"): Promise<Followed | undefined> {
    if (size === "large" || this.#nextPageSize === "small") this.#nextPageSize = size;
    return this.#sharedFollow();
  }

  /** A paused catalog is not usable. */
  async state(): Promise<CatalogState> {
    const { store, isPaused } = this.#parts;
    const state = afterPromotion(await store.state());
    return isPaused?.() === true ? { ...state, isUsable: false } : state;
  }

  async snapshot(): Promise<Snapshot | undefined> {
    const { version, manifest: bytes, isUsable } = await this.state();
    const manifest = decodeManifest(bytes);
    if (!isUsable || manifest?.revision !== catalogRevision || this.#isOutdated(manifest)) return undefined;
    return { version, manifest, keys: new Keys(manifest.keySeed ?? manifest.seed) };
  }

  /** Returns the number of conversations in a catalog of an earlier revision that this server has yet to take over. */
  async awaitingUpgrade(): Promise<number | undefined> {
    const stored = this.#decodable(await this.state());
    if (stored === undefined || stored.revision >= catalogRevision || stored.position === "")
      return undefined;
    if (this.#awaited?.seed !== stored.seed)
      this.#awaited = { seed: stored.seed, total: await this.#countRows() };
    return this.#awaited.total;
  }

  /** Writes what `plan` returns, if anything. Calls it again after each conflict with another server. */
  edit(plan: (snapshot: Snapshot) => Promise<Edit | undefined>): Promise<Snapshot | undefined> {
    return this.#queue.run(async () => {
      for (;;) {
        const snapshot = (await this.snapshot()) ?? (await this.#beginUpgrade());
        const edit = snapshot && (await plan(snapshot));
        if (snapshot === undefined || edit === undefined) return snapshot;
        const { version, keys } = snapshot;
        const { manifest: planned = snapshot.manifest, ...write } = withOutdatedRows(snapshot, edit);
        const newId = (): number => randomId(this.#parts.random);
        const manifest = {
          ...planned,
          stamps: stampsAfter(snapshot.manifest.stamps, write.rows ?? [], newId),
        };
        if (await this.#parts.store.write({ ...write, version, manifest: encodeManifest(manifest) }))
          return { version: version + 1, manifest, keys };
      }
    });
  }

  async markStale(ids: readonly string[]): Promise<void> {
    await this.edit(async ({ version, keys }) => ({
      marks: ids.map((id) => keys.mark(id, version + 1, version + 1)),
    }));
  }

  /** Deletes the catalog, whichever server has written it. */
  clear(): Promise<void> {
    const { store } = this.#parts;
    return this.#queue.run(async () => {
      for (;;) {
        const { version, manifest, isUsable } = await store.state();
        const isEmpty = manifest.length === 0 && (version === 0 || !isUsable);
        if (isEmpty || (await store.clear(version))) return;
      }
    });
  }

  /** The feed is read outside the queue, so that an erasure waits for no other node. */
  async #follow(): Promise<Followed | undefined> {
    const { feed, wipe, log } = this.#parts;
    const size = this.#nextPageSize;
    this.#nextPageSize = "small";
    for (;;) {
      const base = (await this.snapshot()) ?? (await this.#queue.run(() => this.#begin()));
      if (base === undefined) return undefined;
      const page = await feed.page(base.manifest.position, size);
      if (page === undefined) {
        // A promotion may have come between the two reads.
        if ((await this.snapshot())?.manifest.seed !== base.manifest.seed) continue;
        log.info("the catalog is built again", {
          reason: "the ledger was restored, or has lost commits or nodes",
        });
        await this.clear();
        // No erasure reaches the text of entries that the ledger no longer has.
        await wipe?.();
        continue;
      }
      const { position } = page;
      if (position === base.manifest.position && page.contextIds.length === 0) return followedTo(page, base);
      const ids = page.contextIds.filter((id) => !isOwnContext(id));
      const stale = await withoutInert(this.#parts.store, base.keys, page, ids);
      const renamed = await this.#renamedIn(page, base);
      const marked = await this.edit(async ({ version, manifest, keys }) => {
        if (manifest.seed !== base.manifest.seed || manifest.position !== base.manifest.position)
          return undefined;
        const marks = withFeedbackOwners(stale).map((id) => keys.mark(id, version + 1, version + 1));
        const attributeNames = renamed
          ? { version: renamed.version, markedIn: version + 1 }
          : manifest.attributeNames;
        const staleKeys = [
          ...keys.dependents(ids),
          ...(renamed?.services.map((each) => keys.service(each)) ?? []),
        ];
        return { manifest: { ...manifest, position, attributeNames }, marks, staleKeys };
      });
      if (marked?.manifest.position === position) return followedTo(page, marked);
    }
  }

  /** Returns the services whose attribute names have changed since the catalog last followed them. */
  async #renamedIn(
    { contextIds }: FeedPage,
    { manifest }: Snapshot,
  ): Promise<{ readonly version: number; readonly services: readonly string[] } | undefined> {
    const names = contextIds.includes(attributesContextId)
      ? await this.#parts.attributeNames?.read()
      : undefined;
    const followed = manifest.attributeNames?.version ?? 0;
    if (names === undefined || names.table.version === followed) return undefined;
    const services = [...names.changes].flatMap(([service, version]) => (version > followed ? service : []));
    return { version: names.table.version, services };
  }

  async #begin(): Promise<Snapshot | undefined> {
    const { store, feed, generation, random, log } = this.#parts;
    const upgraded = await this.#beginUpgrade();
    if (upgraded !== undefined) return upgraded;
    const { version, manifest: bytes, isUsable } = await this.state();
    if (!isUsable || (version === 0 && (await feed.behind("")) === 0)) return undefined;
    const stored = decodeManifest(bytes);
    if ((stored === undefined || this.#isOutdated(stored)) && (await store.clear(version))) {
      const reason =
        stored === undefined ? "its manifest is damaged" : "its settings or version have changed";
      if (bytes.length > 0) log.info("the catalog is built again", { reason });
      const start = { seed: randomId(random), position: "", erased: [], erasedAfter: 0 };
      const manifest = encodeManifest({ revision: catalogRevision, generation, ...start });
      await store.write({ version: version + 1, manifest });
    }
    return await this.snapshot();
  }

  /**
   * Takes over the catalog of an earlier revision, if its rows can be decoded. The new seed tells a running server of that revision to
   * leave it alone.
   */
  async #beginUpgrade(): Promise<Snapshot | undefined> {
    const { store, random, log } = this.#parts;
    let total: number | undefined;
    for (;;) {
      const state = await this.state();
      const stored = this.#decodable(state);
      if (stored === undefined) return undefined;
      if (stored.revision >= catalogRevision) return await this.snapshot();
      // A busy server of the earlier revision would write again during each count.
      if (total === undefined) {
        total = await this.#countRows();
        continue;
      }
      const manifest = encodeManifest({
        ...stored,
        revision: catalogRevision,
        seed: randomId(random),
        keySeed: stored.keySeed ?? stored.seed,
        upgrade: stored.position === "" ? undefined : { total, left: total, place: { walk: "rows" } },
      });
      if (await store.write({ version: state.version, manifest }))
        log.info("the catalog is upgraded in the background", {
          from: stored.revision,
          conversations: total,
        });
    }
  }

  /** Returns the manifest if this server can decode the rows. */
  #decodable({ manifest, isUsable }: CatalogState): CatalogManifest | undefined {
    const stored = isUsable ? decodeManifest(manifest) : undefined;
    const fits = stored?.generation === this.#parts.generation && stored.revision >= oldestDecodableRevision;
    return fits ? stored : undefined;
  }

  async #countRows(): Promise<number> {
    return (await this.#parts.store.tally(allRows)).reduce((sum, { count }) => sum + count, 0);
  }

  /** Servers that differ must not rebuild in turns. */
  #isOutdated({ seed, revision, generation }: CatalogManifest): boolean {
    this.#foundSeed ??= seed;
    const differs = revision !== catalogRevision || generation !== this.#parts.generation;
    return revision < catalogRevision || (differs && seed === this.#foundSeed);
  }
}

function withOutdatedRows({ manifest: before, keys }: Snapshot, { outdated, ...edit }: Edit): Edit {
  const { manifest = before, marks = [] } = edit;
  const { upgrade } = manifest;
  if (upgrade === undefined || outdated === undefined) return edit;
  const unmarked = outdated.rewritten.filter((id) => !marks.some((mark) => mark.id === id));
  return {
    ...edit,
    manifest: { ...manifest, upgrade: { ...upgrade, left: Math.max(0, upgrade.left - outdated.replaced) } },
    // The question that waits for the changed half waits for these too.
    marks: [...marks, ...unmarked.map((id) => keys.mark(id, firstOfOutdated, firstOfOutdated))],
  };
}

function followedTo({ behind, failure }: FeedPage, snapshot: Snapshot): Followed {
  if (failure !== undefined) throw failure;
  return { ...snapshot, behind };
}
