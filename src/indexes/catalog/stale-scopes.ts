/**
 * The stale rows that an answer depends on. A question waits for no conversation of another tenant, and for few outside its prefix.
 *
 * @module
 */

import { shares } from "../../core/memory-shares.ts";
import type { CatalogParts } from "./catalog-parts.ts";
import type { ViewRequest } from "./catalog-port.ts";
import {
  type CatalogStore,
  type IdRange,
  rowFlags,
  type StaleMark,
} from "../../record/store/catalog-store.ts";
import type { StaleScope } from "./catch-up.ts";
import { allIds } from "./id-ranges.ts";
import type { Keys } from "./keys.ts";
import { chatNameOf } from "./relatives.ts";
import { pagesOf } from "./pages.ts";
import type { Rights } from "./rights.ts";
import { findIds, findStored, marksIn, pageRows, rowOf } from "./stored-rows.ts";

/** The marks and the rows of one name that a look-up of relatives considers. */
const namesakesMax = 2048;
const idsPerLookUp = 64;
const tracesFolder = /(?:^|\/)traces\/$/;

export function scopeOfView(
  { store, clock }: CatalogParts,
  rights: Rights,
  request: ViewRequest,
): StaleScope {
  const { prefix, by, users } = request;
  const selected = rights.rangesIn(prefix);
  return async function* (keys) {
    if ((await store.marks(allIds, 1)).length === 0) return;
    const staleNames = new Set<string>();
    for await (const marks of marksIn(store, selected)) {
      if (prefix !== "" && users !== undefined) for (const { id } of marks) staleNames.add(chatNameOf(id));
      yield marks;
      await clock.yield();
    }
    // A trace becomes a conversation of its own once the pointers of its owner are gone.
    if (!rights.readsAll || (by === "member" && prefix !== "") || tracesFolder.test(prefix)) {
      const parts = rights.partsIn(prefix);
      yield* marksOfOwners(
        store,
        parts.flatMap(({ id }) => keys.leaving(id)),
        selected,
      );
      const reaching = parts.flatMap(({ id }) => keys.reaching(id));
      if ((await store.usedKeys(reaching)).length > 0) yield* marksWithKeys({ store, clock }, reaching);
    }
    if (prefix === "") return;
    for await (const marks of marksIn(store, rights.rangesIn(""))) {
      const outside = marks.filter(({ id }) => !id.startsWith(prefix));
      // A new half that names no user gets a row only once its other half has named one.
      const { namesakes = [], others = [] } = Object.groupBy(outside, ({ id }) =>
        staleNames.has(chatNameOf(id)) ? "namesakes" : "others",
      );
      yield [...namesakes, ...(await withNamesakeIn(store, keys, selected, others))];
      await clock.yield();
    }
  };
}

/** A conversation without a namesake has no relatives, so it is not read. */
export function scopeOfRelatives(store: CatalogStore, rights: Rights, ids: readonly string[]): StaleScope {
  return async function* (keys) {
    if ((await store.marks(allIds, 1)).length === 0) return;
    for (let first = 0; first < ids.length; first += idsPerLookUp)
      yield* marksOfNamesakes({ store, keys, rights }, ids.slice(first, first + idsPerLookUp));
  };
}

async function* marksOfNamesakes(
  parts: { readonly store: CatalogStore; readonly keys: Keys; readonly rights: Rights },
  ids: readonly string[],
): AsyncGenerator<StaleMark[], void> {
  const { store, keys, rights } = parts;
  const filter = { keys: ids.flatMap((id) => keys.names(id)), ranges: rights.rangesIn("") };
  // A reading turns a mark into a row, so the marks come first.
  const marks = await Promise.all(ids.map((id) => store.marksWith(keys.markName(id), namesakesMax)));
  const rowIds =
    ids.length > 1
      ? await findIds(store, filter, shares.smallReadBytes)
      : (await findStored(store, { ...filter, withLines: false }, namesakesMax)).map(({ id }) => id);
  if (rowIds === undefined) {
    for (const id of ids) yield* marksOfNamesakes(parts, [id]);
    return;
  }
  const all = new Set([...ids, ...rowIds, ...marks.flat().map(({ id }) => id)]);
  const byName = Map.groupBy(
    all.values().filter((id) => rights.mayRead(id)),
    chatNameOf,
  );
  const namesakes = [...byName.values()].filter(({ length }) => length > 1).flat();
  if (namesakes.length > 0) yield await store.marksOf(namesakes);
}

/** Yields the marks of the contexts that parts have looked at: their conversations are among them. */
async function* marksOfOwners(
  store: CatalogStore,
  keys: readonly number[],
  ranges: readonly IdRange[],
): AsyncGenerator<StaleMark[], void> {
  if (keys.length === 0) return;
  const query = { keys, ranges, order: "id", limit: pageRows, withLines: false } as const;
  for await (const { rows } of pagesOf((after) => store.rows({ ...query, after })))
    yield await store.marksOf([...new Set(rows.flatMap((stored) => rowOf(stored).probed))]);
}

/** Yields the marks of the rows that have one of the keys. */
async function* marksWithKeys(
  { store, clock }: Pick<CatalogParts, "store" | "clock">,
  keys: readonly number[],
): AsyncGenerator<StaleMark[], void> {
  for await (const marks of marksIn(store, [allIds])) {
    const rows = await findStored(store, { ids: marks.map(({ id }) => id), keys, withLines: false });
    const ids = new Set(rows.map(({ id }) => id));
    yield marks.filter(({ id }) => ids.has(id));
    await clock.yield();
  }
}

async function withNamesakeIn(
  store: CatalogStore,
  keys: Keys,
  ranges: readonly IdRange[],
  marks: readonly StaleMark[],
): Promise<StaleMark[]> {
  const wanted = [...new Set(marks.flatMap(({ id }) => keys.names(id)))];
  const filter = { keys: wanted, ranges, flags: rowFlags.conversation, withLines: false };
  const rows = await findStored(store, filter, namesakesMax);
  const names = new Set(rows.map(({ id }) => chatNameOf(id)));
  return marks.filter(({ id }) => rows.length === namesakesMax || names.has(chatNameOf(id)));
}
