/**
 * The stored rows as one caller sees them. A row that cannot answer for its conversation is replaced by a reading with the caller's
 * rights.
 *
 * @module
 */

import type { ReadingCall } from "../../readers/ledger-port.ts";
import { refused } from "../../core/reasons.ts";
import { isBadPage } from "../../record/ledger/store-port.ts";
import { rethrowForClient } from "../../record/ledger/store-failure.ts";
import type {
  CatalogView,
  StretchedRows,
  StretchStates,
  TimedPage,
  ViewPage,
  ViewQuery,
} from "./catalog-port.ts";
import {
  type CatalogStore,
  type IdRange,
  rowFlags,
  type RowGroup,
  type RowPage,
  type RowQuery,
  type RowTimes,
  type StoredRow,
  type TallyQuery,
  type TimeRange,
} from "../../record/store/catalog-store.ts";
import type { CatalogWriter, Snapshot } from "./catalog-writer.ts";
import { pagesOf } from "./pages.ts";
import { readRow } from "./read-row.ts";
import type { Rights } from "./rights.ts";
import { type Behind, behindInUpgrade, noneBehind } from "./rows-behind.ts";
import type { ListedRow, Row } from "../../readers/rows/row.ts";
import { findStored, listedRowOf, pageRows, rowOf } from "./stored-rows.ts";
import { stampOf } from "./stretches.ts";

export interface ViewParts {
  readonly store: CatalogStore;
  readonly writer: CatalogWriter;
  readonly snapshot: Snapshot;
  readonly rights: Rights;
  readonly call: ReadingCall;
  /** The ids of the selected rows; undefined for all. */
  readonly ranges: readonly IdRange[] | undefined;
  readonly behind?: Behind | undefined;
}

interface Decoding<Found extends Row> {
  readonly withLines: boolean;
  readonly decode: (stored: StoredRow) => Found;
}

const bodies: Decoding<Row> = { withLines: false, decode: rowOf };
const lines: Decoding<ListedRow> = { withLines: true, decode: listedRowOf };
const contextsPerLookUp = 64;
const idsPerStatement = 1024;
const countedOutdatedMax = 10_000;
const askAgain = { remedy: "ask again", retryAfterMs: 100 };

export class View implements CatalogView {
  readonly kind = "view";
  readonly readsAll: boolean;
  readonly #parts: ViewParts;
  /** The outdated rows that a caller with limited rights has got. The number of all would tell of other tenants. */
  readonly #outdatedIds = new Set<string>();

  constructor(parts: ViewParts) {
    this.#parts = parts;
    this.readsAll = parts.rights.readsAll;
  }

  get behind(): Behind {
    const { behind = noneBehind, snapshot } = this.#parts;
    const { upgrade } = snapshot.manifest;
    if (upgrade === undefined) return behind;
    return {
      ...behind,
      ...behindInUpgrade(this.readsAll ? upgrade.left : this.#outdatedIds.size, this.readsAll),
    };
  }

  get stretched(): StretchedRows {
    const { snapshot, rights } = this.#parts;
    return {
      key: `${snapshot.manifest.seed} ${rights.key}`,
      statesOf: (stretches) => this.#statesOf(stretches),
      idsEnding: (range, firstMsMax, limit) => this.#idsEnding(range, firstMsMax, limit),
      page: (query, ids) => this.#timedPage(query, ids),
    };
  }

  rows(query: ViewQuery): Promise<ViewPage<Row>> {
    return this.#page(query, bodies);
  }

  async *pages(query: ViewQuery): AsyncGenerator<Row[], void> {
    for await (const { rows } of pagesOf((after) => this.rows({ ...query, after }), query.after)) {
      yield rows.map(({ row }) => row);
      await this.#parts.call.pause();
    }
  }

  listedRows(query: ViewQuery): Promise<ViewPage<ListedRow>> {
    return this.#page(query, lines);
  }

  rowsOf(ids: readonly string[]): Promise<Row[]> {
    return this.#rowsOf(ids, bodies);
  }

  listedRowsOf(ids: readonly string[]): Promise<ListedRow[]> {
    return this.#rowsOf(ids, lines);
  }

  async listedRowsWith(contextIds: readonly string[]): Promise<ListedRow[]> {
    const { store, snapshot, call } = this.#parts;
    const wanted = new Set(contextIds);
    const found = new Map<string, ListedRow>();
    for (let at = 0; at < contextIds.length; at += contextsPerLookUp) {
      await call.pause();
      const some = contextIds.slice(at, at + contextsPerLookUp);
      const keys = some.map((id) => snapshot.keys.context(id));
      const owners = await findStored(store, { keys, withLines: false }).catch(rethrowFailedRead);
      const ids = [...some, ...owners.map(({ id }) => id)].filter((id) => !found.has(id));
      for (const row of await this.listedRowsOf(ids))
        if (row.members.some((member) => wanted.has(member))) found.set(row.id, row);
    }
    return [...found.values()];
  }

  async rowsAround(ids: readonly string[]): Promise<Row[]> {
    const { store, snapshot } = this.#parts;
    const filter = { keys: ids.map((id) => snapshot.keys.overlap(id)), withLines: false };
    const [own, dependents] = await Promise.all([
      this.rowsOf(ids),
      findStored(store, filter).catch(rethrowFailedRead),
    ]);
    const others = [...dependents, ...own.flatMap(({ overlaps = [] }) => overlaps)].map(({ id }) => id);
    return [...own, ...(await this.rowsOf(others))];
  }

  async *pagesWithOrigins(
    origins: readonly number[],
    exceptIds: readonly string[],
  ): AsyncGenerator<Row[], void> {
    const { store, snapshot, rights, call } = this.#parts;
    const ids = new Set(exceptIds);
    for (const some of origins.values().chunks(idsPerStatement)) {
      const keys = some.map((origin) => snapshot.keys.origin(origin));
      const query = {
        keys,
        flags: rowFlags.conversation,
        order: "id",
        limit: pageRows,
        withLines: false,
      } as const;
      for await (const page of pagesOf((after) => store.rows({ ...query, after }).catch(rethrowFailedRead))) {
        const added = page.rows.filter(({ id }) => !ids.has(id) && rights.mayRead(id));
        for (const { id } of added) ids.add(id);
        yield (await this.#visible(added, rowOf)).map(({ row }) => row);
        await call.pause();
      }
    }
  }

  async tally(query: TallyQuery): Promise<RowGroup[]> {
    const { store, rights, ranges } = this.#parts;
    if (!rights.readsAll || ranges !== undefined) return [];
    const groups = await store.tally(query).catch(rethrowFailedRead);
    await this.checkBuild();
    rights.check();
    return groups;
  }

  async #page<Found extends Row>(
    query: ViewQuery,
    { withLines, decode }: Decoding<Found>,
  ): Promise<ViewPage<Found | ListedRow>> {
    const { rows, next } = await this.#storedPage(query, { withLines });
    return { rows: await this.#visible(rows, decode), next };
  }

  async #timedPage(query: Omit<ViewQuery, "order">, ids: readonly string[] | undefined): Promise<TimedPage> {
    const page = await this.#storedPage(
      { ...query, order: "id" },
      { ids, withLines: false, withTimes: true },
    );
    const times = new Map<string, RowTimes>();
    for (const stored of page.rows) if (stored.times !== undefined) times.set(stored.id, stored.times);
    const unsettledIds = new Set<string>();
    const rows = await this.#visible(page.rows, rowOf, unsettledIds);
    return { rows: rows.map(({ row }) => row), times, unsettledIds, next: page.next };
  }

  /** The stamps are read before and after the counts, because a row that comes in between may hide one that leaves. */
  async #statesOf(stretches: readonly TimeRange[]): Promise<StretchStates> {
    const before = await this.#currentSnapshot();
    const counts = await this.#parts.store.countEnding(stretches).catch(rethrowFailedRead);
    const after = await this.#currentSnapshot();
    this.#parts.rights.check();
    const stateOf = (stretch: TimeRange, at: number): string =>
      `${stampOf(before.manifest.stamps, stretch)} ${stampOf(after.manifest.stamps, stretch)} ${counts[at]}`;
    return { version: after.version, states: stretches.map(stateOf) };
  }

  /** It goes forward in time, as the row of a chat does that goes on. */
  async #idsEnding(
    { fromMs, toMs }: TimeRange,
    firstMsMax: number,
    limit: number,
  ): Promise<string[] | undefined> {
    const { store, call } = this.#parts;
    const ids = new Set<string>();
    for (let atMs = fromMs; ;) {
      await call.pause();
      const query = { fromMs: atMs, toMs, firstMsMax, limit: idsPerStatement };
      const rows = await store.rowsEnding(query).catch(rethrowFailedRead);
      for (const { id } of rows) ids.add(id);
      const last = rows[idsPerStatement - 1];
      if (ids.size > limit || last?.lastMs === atMs) return undefined;
      if (last === undefined) return [...ids];
      atMs = last.lastMs;
    }
  }

  async #storedPage(
    { users, conversations, flags = 0, ...query }: ViewQuery,
    wishes: Pick<RowQuery, "ids" | "withLines" | "withTimes">,
  ): Promise<RowPage> {
    const { store, snapshot, ranges } = this.#parts;
    if (ranges?.length === 0) return { rows: [], next: undefined };
    const { keys } = snapshot;
    const wanted =
      users === undefined
        ? conversations?.flatMap((id) => keys.names(id))
        : [keys.undecided, ...users.map((user) => keys.user(user))];
    const filter = { ranges, keys: wanted, flags: flags | rowFlags.conversation };
    return await store.rows({ ...query, ...filter, ...wishes }).catch(rethrowFailedRead);
  }

  async #rowsOf<Found extends Row>(
    ids: readonly string[],
    { withLines, decode }: Decoding<Found>,
  ): Promise<(Found | ListedRow)[]> {
    const { store, rights } = this.#parts;
    const readable = [...new Set(ids)].filter((id) => rights.mayRead(id));
    if (readable.length === 0) return [];
    const filter = { ids: readable, flags: rowFlags.conversation, withLines };
    const stored = await findStored(store, filter).catch(rethrowFailedRead);
    return (await this.#visible(stored, decode)).map(({ row }) => row);
  }

  async #visible<Found extends Row>(
    page: readonly StoredRow[],
    decode: Decoding<Found>["decode"],
    unsettledIds?: Set<string>,
  ): Promise<ViewPage<Found | ListedRow>["rows"]> {
    const { rights } = this.#parts;
    await this.checkBuild();
    const rows: { readonly row: Found | ListedRow; readonly rank: bigint }[] = [];
    for (const stored of page) {
      const found = decode(stored);
      // A repair of a damaged entry is no change in the feed.
      const answers =
        found.kind === "conversation" && found.gap?.cause !== "damaged" && rights.mayReadWhole(found);
      const row = answers ? found : await this.#readInstead(found);
      if (!answers || row.isOutdated === true) unsettledIds?.add(stored.id);
      if (row.isOutdated === true && !this.readsAll && this.#outdatedIds.size < countedOutdatedMax)
        this.#outdatedIds.add(row.id);
      if (row.kind === "conversation")
        rows.push({ row: rights.withReadableRelatives(row), rank: stored.rank });
    }
    rights.check();
    return rows;
  }

  async #readInstead({ id, kind, gap, twins, doubtful }: Row): Promise<ListedRow> {
    const { call, writer } = this.#parts;
    const { row } = await readRow(call, id);
    const isOutdated = kind === "emptied" || (gap?.cause === "damaged" && row.gap === undefined);
    // Without the mark, the next question reads the conversation too.
    if (isOutdated) await writer.markStale([id]).catch(() => {});
    return { ...row, twins: kind === "emptied" ? await this.#twinsWithStandIn(id) : twins, doubtful };
  }

  /** A damaged row has lost the id of its twin, and would count both as itself and as the stand-in. */
  async #twinsWithStandIn(id: string): Promise<string[]> {
    const { store, snapshot } = this.#parts;
    const filter = { keys: [snapshot.keys.standIn(id)], withLines: false };
    return (await findStored(store, filter).catch(rethrowFailedRead)).map((twin) => twin.id);
  }

  /** The rows of a catalog that was emptied meanwhile would give a part of the answer as the whole. */
  async checkBuild(): Promise<void> {
    await this.#currentSnapshot();
  }

  async #currentSnapshot(): Promise<Snapshot> {
    const { writer, snapshot } = this.#parts;
    const now = await writer.snapshot().catch(rethrowFailedRead);
    if (now?.manifest.seed === snapshot.manifest.seed) return now;
    throw refused("SCAN_INCOMPLETE", "the catalog of conversations was emptied while it was read", askAgain);
  }
}

/** A damaged catalog gives no further view, so the repeated question reads the entries. */
function rethrowFailedRead(cause: unknown): never {
  if (!isBadPage(cause)) rethrowForClient(cause);
  const text = "the catalog of conversations has a damaged page, so the entries are read from now on";
  throw refused("SCAN_INCOMPLETE", text, askAgain, { cause });
}
