/**
 * Opens the catalog for the questions of one caller.
 *
 * @module
 */

import { shares } from "../../core/memory-shares.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { type StoredAdditions, storedAdditionsOf } from "../../readers/overlaps/stored-additions.ts";
import { rethrowForClient } from "../../record/ledger/store-failure.ts";
import { isLittleWork } from "./backlog-size.ts";
import type { Backlog, CallerCatalog, CatalogView, ChatCount, ViewRequest } from "./catalog-port.ts";
import type { IdRange } from "../../record/store/catalog-store.ts";
import type { Snapshot } from "./catalog-writer.ts";
import type { Catalog } from "./catalog.ts";
import { rangesOutside } from "./id-ranges.ts";
import type { Keys } from "./keys.ts";
import { labelledInCatalog, labelledInFolders } from "./labelled-contexts.ts";
import type { Rights } from "./rights.ts";
import { type ListedRow, relativeIdsOf, type Row } from "../../readers/rows/row.ts";
import { noneBehind } from "./rows-behind.ts";
import { scopeOfView } from "./stale-scopes.ts";
import { findIds, findRows, findStored, rowOf } from "./stored-rows.ts";
import { scopeOfTraces } from "./trace-scope.ts";
import { withoutUpgradeMarks } from "./upgrade.ts";
import { scopeOfUsers } from "./user-scope.ts";
import { View } from "./view.ts";
import { countWithoutUser } from "./without-user.ts";
import { CatalogWaits, type Wait } from "./catalog-waits.ts";

const erasureWait: Wait = { waitMs: 5000 };
/** A decoded row takes up to so many times its stored bytes. */
const decodedRowFactor = 8;
const marksWait: Wait = { waitMs: 50 };

export class GuardedCatalog implements CallerCatalog {
  readonly #catalog: Catalog;
  readonly #rights: Rights;
  readonly #isExact: boolean;
  readonly #waits: CatalogWaits;

  constructor(catalog: Catalog, rights: Rights, use: "exact" | "questions") {
    this.#isExact = use === "exact";
    this.#catalog = catalog;
    this.#rights = rights;
    this.#waits = new CatalogWaits(catalog, rights, this.#isExact);
  }

  view(call: ReadingCall, request: ViewRequest): Promise<CatalogView | Backlog | undefined> {
    return this.#unlessDamaged(call, this.#view(call, request));
  }

  relatives(call: ReadingCall, ids: readonly string[]): Promise<ListedRow[] | undefined> {
    return this.#unlessDamaged(call, this.#relatives(call, ids));
  }

  async labelled(call: ReadingCall, labels: readonly string[]): Promise<AsyncIterable<string[]> | undefined> {
    const snapshot = await this.#waits.freshSnapshot(call, undefined, erasureWait);
    return snapshot === undefined ? undefined : this.#labelled(call, snapshot, labels);
  }

  async *#labelled(
    call: ReadingCall,
    snapshot: Snapshot,
    labels: readonly string[],
  ): AsyncGenerator<string[], void> {
    yield* labelledInCatalog(this.#catalog.parts.store, snapshot.keys, this.#rights.rangesIn(""), labels);
    await this.#viewOf(call, snapshot, undefined).checkBuild();
    yield* labelledInFolders(call, labels);
  }

  async countWithoutUser(call: ReadingCall, prefix: string): Promise<number | undefined> {
    const { parts } = this.#catalog;
    const request = { ...erasureWait, prefix, by: "main" } as const;
    const snapshot = await this.#waits.freshSnapshot(
      call,
      scopeOfView(parts, this.#rights, request),
      request,
    );
    if (snapshot === undefined) return undefined;
    return await this.#countWithoutUser(call, snapshot, prefix).catch(() => undefined);
  }

  async recentCountWithoutUser(call: ReadingCall, prefix: string): Promise<ChatCount | undefined> {
    const { parts } = this.#catalog;
    const snapshot = await this.#waits.freshSnapshot(call, undefined, erasureWait);
    if (snapshot === undefined) return undefined;
    const scope = scopeOfView(parts, this.#rights, { ...erasureWait, prefix, by: "main" });
    const isExact = await isLittleWork(parts, snapshot, scope).catch(() => true);
    const count = await (isExact
      ? this.countWithoutUser(call, prefix)
      : this.#countWithoutUser(call, snapshot, prefix).catch(() => undefined));
    return count === undefined ? undefined : { count, isExact };
  }

  async #countWithoutUser(
    call: ReadingCall,
    snapshot: Snapshot,
    prefix: string,
  ): Promise<number | undefined> {
    if (await this.#splitsConversations(snapshot.keys, prefix)) return undefined;
    const count = await countWithoutUser(this.#catalog.parts.store, snapshot.keys, this.#rights, prefix);
    await this.#viewOf(call, snapshot, undefined).checkBuild();
    return count;
  }

  async #unlessDamaged<Answer>(call: ReadingCall, answer: Promise<Answer>): Promise<Answer | undefined> {
    try {
      return await answer;
    } catch (error) {
      call.signal?.throwIfAborted();
      if (this.#catalog.parts.store.isDamaged === true) return undefined;
      throw error;
    }
  }

  async #view(call: ReadingCall, request: ViewRequest): Promise<CatalogView | Backlog | undefined> {
    const rights = this.#rights;
    const { parts, staleUsers } = this.#catalog;
    const acceptsOutdated = request.acceptsOutdated === true && !this.#isExact;
    const marked = request.traces
      ? scopeOfTraces(this.#catalog, rights, request.prefix, request.traces)
      : scopeOfView(parts, rights, request);
    const whole = acceptsOutdated ? withoutUpgradeMarks(marked) : marked;
    const scope = request.users
      ? scopeOfUsers({ store: parts.store, staleUsers }, whole, request.users)
      : whole;
    const recent =
      acceptsOutdated && request.allowsStale ? await this.#waits.recentRows(call, scope, request) : undefined;
    const snapshot =
      recent?.snapshot ??
      (await (acceptsOutdated
        ? this.#waits.catchUp(call, scope, request)
        : this.#waits.afterUpgrade(call, scope, request, () => true)));
    if (snapshot === undefined || "kind" in snapshot) return snapshot;
    const { keys } = snapshot;
    if (await this.#splitsConversations(keys, request.prefix)) return undefined;
    const isReached =
      request.by === "member" && (await this.#hasRows(keys.reaching(request.prefix), rights.rangesIn("")));
    const prefix = isReached ? "" : request.prefix;
    return this.#viewOf(
      call,
      snapshot,
      prefix === "" && rights.readsAll ? undefined : rights.rangesIn(prefix),
      recent?.changed,
    );
  }

  async #relatives(call: ReadingCall, ids: readonly string[]): Promise<ListedRow[] | undefined> {
    const { store } = this.#catalog.parts;
    const snapshot = await this.#waits.withFreshNamesakes(call, ids);
    if (snapshot === undefined) return undefined;
    const related = (await findRows(store, { ids }).catch(rethrowForClient)).flatMap((row) => {
      const others = relativeIdsOf(this.#rights.withReadableRelatives(row));
      return others.length > 0 && this.#rights.mayRead(row.id) ? [row.id, ...others] : [];
    });
    return await this.#viewOf(call, snapshot, undefined).listedRowsOf(related);
  }

  async additions(call: ReadingCall, ids: readonly string[]): Promise<StoredAdditions[]> {
    return (await this.#unlessDamaged(call, this.#additions(call, ids))) ?? [];
  }

  async #additions(call: ReadingCall, ids: readonly string[]): Promise<StoredAdditions[]> {
    const rights = this.#rights;
    const filter = { ids, withLines: false };
    const find = async (): Promise<StoredAdditions[]> =>
      (await findStored(this.#catalog.parts.store, filter).catch(rethrowForClient))
        .map(rowOf)
        .filter((row) => row.overlaps !== undefined && rights.mayReadWhole(row))
        .flatMap((row) => storedAdditionsOf(rights.withReadableRelatives(row)) ?? []);
    // Most chats have none, and need no wait for erasures.
    if ((await find()).length === 0) return [];
    return (await this.#waits.markedSnapshot(call, erasureWait)) === undefined ? [] : await find();
  }

  namesakes(call: ReadingCall, id: string): Promise<Row[] | undefined> {
    return this.#unlessDamaged(call, this.#namesakes(call, [id], Infinity));
  }

  namesakesOfAll(call: ReadingCall, ids: readonly string[]): Promise<Row[] | undefined> {
    return this.#unlessDamaged(call, this.#namesakes(call, ids, shares.smallReadBytes / decodedRowFactor));
  }

  async #namesakes(call: ReadingCall, ids: readonly string[], bytesMax: number): Promise<Row[] | undefined> {
    const { store } = this.#catalog.parts;
    const snapshot = await this.#waits.withFreshNamesakes(call, ids);
    if (snapshot === undefined) return undefined;
    const keys = ids.flatMap((id) => snapshot.keys.names(id));
    const filter = { keys, ranges: this.#rights.rangesIn("") };
    const found = await findIds(store, filter, bytesMax).catch(rethrowForClient);
    return found && (await this.#viewOf(call, snapshot, undefined).rowsOf(found));
  }

  async rowsWith(
    call: ReadingCall,
    contextIds: readonly string[],
  ): Promise<Map<string, ListedRow[]> | undefined> {
    const snapshot = await this.#waits.freshSnapshot(call, undefined, marksWait);
    if (snapshot === undefined) return undefined;
    return await this.#freshRowsWith(snapshot.keys, [...new Set(contextIds)]).catch(() => undefined);
  }

  async #freshRowsWith(keys: Keys, ids: readonly string[]): Promise<Map<string, ListedRow[]>> {
    const { store } = this.#catalog.parts;
    const rights = this.#rights;
    const ownMarks = await store.marksOf(ids);
    const found = await Promise.all([
      findRows(store, { ids }),
      findRows(store, { keys: ids.map((id) => keys.context(id)) }),
    ]);
    const rows = new Map(found.flat().map((row) => [row.id, row]));
    const stale = new Set([...ownMarks, ...(await store.marksOf([...rows.keys()]))].map(({ id }) => id));
    const answers = new Map(ids.filter((id) => !stale.has(id)).map((id): [string, ListedRow[]] => [id, []]));
    for (const row of rows.values()) {
      // A part may belong to a conversation that has no row yet.
      const isWhole = row.kind === "conversation" && row.gap === undefined && !stale.has(row.id);
      if (isWhole && rights.mayReadWhole(row))
        for (const member of row.members) answers.get(member)?.push(rights.withReadableRelatives(row));
      else for (const member of [...row.members, ...row.probed]) answers.delete(member);
    }
    return answers;
  }

  /** For a caller who may not read its main context, a member is a conversation of its own, and no row has that reading. */
  async #splitsConversations(keys: Keys, prefix: string): Promise<boolean> {
    if (this.#rights.readsAll) return false;
    const reaching = new Set(this.#rights.partsIn(prefix).flatMap(({ id }) => keys.reaching(id)));
    return await this.#hasRows([...reaching], rangesOutside(this.#rights.rangesIn("")));
  }

  async #hasRows(keys: readonly number[], ranges: readonly IdRange[]): Promise<boolean> {
    const { store } = this.#catalog.parts;
    return (
      (await findStored(store, { keys, ranges, withLines: false }, 1).catch(rethrowForClient)).length > 0
    );
  }

  #viewOf(call: ReadingCall, snapshot: Snapshot, ranges: readonly IdRange[] | undefined, changed = 0): View {
    const { parts, writer } = this.#catalog;
    return new View({
      store: parts.store,
      writer,
      snapshot,
      rights: this.#rights,
      call,
      ranges,
      behind: { ...noneBehind, changed },
    });
  }
}
