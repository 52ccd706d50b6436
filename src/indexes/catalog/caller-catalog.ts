/**
 * Opens the catalog for the questions of one caller.
 *
 * @module
 */

import type { ReadingCall } from "../../readers/ledger-port.ts";
import { rethrowForClient } from "../../record/ledger/store-failure.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";
import { backlogOf, isFarBehind } from "./backlog-size.ts";
import type { Backlog, CallerCatalog, CatalogView, ViewRequest } from "./catalog-port.ts";
import { type IdRange, rowFlags } from "../../record/store/catalog-store.ts";
import type { Snapshot } from "./catalog-writer.ts";
import type { Catalog } from "./catalog.ts";
import { CatchUp, type StaleScope } from "./catch-up.ts";
import { rangesOutside } from "./id-ranges.ts";
import type { Keys } from "./keys.ts";
import { labelledInCatalog, labelledInFolders } from "./labelled-contexts.ts";
import type { UpgradeState } from "./manifest.ts";
import type { RefreshOptions } from "./refresher.ts";
import type { Rights } from "./rights.ts";
import { type ListedRow, relativeIdsOf, type Row } from "../../readers/rows/row.ts";
import { noneBehind } from "./rows-behind.ts";
import { scopeOfRelatives, scopeOfView } from "./stale-scopes.ts";
import { findRows, findStored } from "./stored-rows.ts";
import { finishesSoon, withoutUpgradeMarks } from "./upgrade.ts";
import { scopeOfUsers } from "./user-scope.ts";
import { View } from "./view.ts";
import { countWithoutUser } from "./without-user.ts";

type Wait = Pick<ViewRequest, "waitMs" | "waitToken">;

const relativesWait: Wait = { waitMs: 5000 };
const erasureWait: Wait = { waitMs: 5000 };
const pollWait: Wait = { waitMs: 50 };
const marksWait: Wait = { waitMs: 50 };

export class GuardedCatalog implements CallerCatalog {
  readonly #catalog: Catalog;
  readonly #rights: Rights;
  readonly #isExact: boolean;

  constructor(catalog: Catalog, rights: Rights, use: "exact" | "questions") {
    this.#isExact = use === "exact";
    this.#catalog = catalog;
    this.#rights = rights;
  }

  view(call: ReadingCall, request: ViewRequest): Promise<CatalogView | Backlog | undefined> {
    return this.#unlessDamaged(call, this.#view(call, request));
  }

  relatives(call: ReadingCall, ids: readonly string[]): Promise<ListedRow[] | undefined> {
    return this.#unlessDamaged(call, this.#relatives(call, ids));
  }

  async labelled(call: ReadingCall, labels: readonly string[]): Promise<AsyncIterable<string[]> | undefined> {
    const snapshot = await this.#freshSnapshot(call, undefined, erasureWait);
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
    const snapshot = await this.#freshSnapshot(call, scopeOfView(parts, this.#rights, request), request);
    if (snapshot === undefined) return undefined;
    return await this.#countWithoutUser(call, snapshot, prefix).catch(() => undefined);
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
    const marked = scopeOfView(parts, rights, request);
    const whole = acceptsOutdated ? withoutUpgradeMarks(marked) : marked;
    const scope = request.users
      ? scopeOfUsers({ store: parts.store, staleUsers }, whole, request.users)
      : whole;
    const recent =
      acceptsOutdated && request.allowsStale ? await this.#recentRows(call, scope, request) : undefined;
    const snapshot =
      recent?.snapshot ??
      (await (acceptsOutdated
        ? this.#catchUp(call, scope, request)
        : this.#afterUpgrade(call, scope, request, () => true)));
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

  /** Returns undefined if the stored rows cannot stand for the answer: they are far behind, or there are none. */
  async #recentRows(
    call: ReadingCall,
    scope: StaleScope,
    { prefix, users, waitMs }: ViewRequest,
  ): Promise<{ snapshot: Snapshot; changed: number } | undefined> {
    const first = await this.#catchUp(call, scope, pollWait);
    if (first === undefined || !("kind" in first)) return first && { snapshot: first, changed: 0 };
    // In a cluster, the feed empties the rows of other nodes' erasures.
    const snapshot = await this.#catchUp(call, undefined, { waitMs });
    if (snapshot === undefined || "kind" in snapshot) return undefined;
    const { parts } = this.#catalog;
    const { stale, isLarge } = await backlogOf(parts, snapshot, scope).catch(rethrowForClient);
    const filter = {
      keys: users?.map((user) => snapshot.keys.user(user)),
      ranges: this.#rights.rangesIn(prefix),
      flags: rowFlags.conversation,
      withLines: false,
    };
    if (isLarge || (await findStored(parts.store, filter, 1).catch(rethrowForClient)).length === 0)
      return undefined;
    // An owner that the caller may not read counts, but does not tell how many there are.
    const readable = stale.filter((id) => this.#rights.mayRead(id)).length;
    return { snapshot, changed: Math.max(readable, Math.min(1, stale.length)) };
  }

  async #relatives(call: ReadingCall, ids: readonly string[]): Promise<ListedRow[] | undefined> {
    const { store } = this.#catalog.parts;
    const snapshot = await this.#withFreshNamesakes(call, ids);
    if (snapshot === undefined) return undefined;
    const related = (await findRows(store, { ids }).catch(rethrowForClient)).flatMap((row) => {
      const others = relativeIdsOf(this.#rights.withReadableRelatives(row));
      return others.length > 0 && this.#rights.mayRead(row.id) ? [row.id, ...others] : [];
    });
    return await this.#viewOf(call, snapshot, undefined).listedRowsOf(related);
  }

  namesakes(call: ReadingCall, id: string): Promise<Row[] | undefined> {
    return this.#unlessDamaged(call, this.#namesakes(call, id));
  }

  async #namesakes(call: ReadingCall, id: string): Promise<Row[] | undefined> {
    const { store } = this.#catalog.parts;
    const snapshot = await this.#withFreshNamesakes(call, [id]);
    if (snapshot === undefined) return undefined;
    const filter = { keys: snapshot.keys.names(id), ranges: this.#rights.rangesIn(""), withLines: false };
    const found = await findStored(store, filter).catch(rethrowForClient);
    return await this.#viewOf(call, snapshot, undefined).rowsOf(found.map((row) => row.id));
  }

  async rowsWith(
    call: ReadingCall,
    contextIds: readonly string[],
  ): Promise<Map<string, ListedRow[]> | undefined> {
    const snapshot = await this.#freshSnapshot(call, undefined, marksWait);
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

  /** For a look-up that the entries answer if stale rows are left. */
  async #freshSnapshot(
    call: ReadingCall,
    scope: StaleScope | undefined,
    wait: Wait,
  ): Promise<Snapshot | undefined> {
    const snapshot = await this.#afterUpgrade(call, scope, wait, finishesSoon);
    return snapshot === undefined || "kind" in snapshot ? undefined : snapshot;
  }

  /** During an upgrade a question has outdated rows read again, but misses a namesake that was no conversation before. */
  async #withFreshNamesakes(call: ReadingCall, ids: readonly string[]): Promise<Snapshot | undefined> {
    const { parts, upgrade } = this.#catalog;
    const scope = scopeOfRelatives(parts.store, this.#rights, ids);
    if (this.#isExact) return await this.#freshSnapshot(call, scope, relativesWait);
    let snapshot = await this.#catchUp(call, scope, relativesWait);
    if (snapshot !== undefined && !("kind" in snapshot) && snapshot.manifest.upgrade !== undefined)
      snapshot = await this.#catchUp(call, scope, relativesWait, () => upgrade.markNamesakes(ids));
    return snapshot === undefined || "kind" in snapshot ? undefined : snapshot;
  }

  /** Like `#catchUp`, but it helps an upgrade to its end, or else leaves the question to the entries. */
  async #afterUpgrade(
    call: ReadingCall,
    scope: StaleScope | undefined,
    { waitMs, waitToken }: Wait,
    isWorthWaiting: (upgrade: UpgradeState) => boolean,
  ): Promise<Snapshot | Backlog | undefined> {
    const isUpgrading = (found: Snapshot | Backlog | undefined): UpgradeState | undefined =>
      found === undefined || "kind" in found ? undefined : found.manifest.upgrade;
    const first = await this.#catchUp(call, scope, { waitMs, waitToken });
    const upgrade = isUpgrading(first);
    if (upgrade === undefined) return first;
    if (!isWorthWaiting(upgrade)) return undefined;
    const second = await this.#catchUp(call, scope, { waitMs }, (work) => this.#catalog.upgrade.finish(work));
    // Few of the rows that are left have marks.
    if (second !== undefined && "kind" in second && !finishesSoon(upgrade))
      return { ...second, isLarge: true };
    return isUpgrading(second) === undefined ? second : undefined;
  }

  /** A failure leaves the question to the entries. The job meets it too, and reports it. */
  async #catchUp(
    { signal }: ReadingCall,
    scope: StaleScope | undefined,
    { waitMs, waitToken }: Wait,
    prepare?: (work: RefreshOptions) => Promise<void>,
  ): Promise<Snapshot | Backlog | undefined> {
    const { parts, writer, refresher } = this.#catalog;
    if (parts.store.isDamaged === true) return undefined;
    const catchUp = new CatchUp(writer, refresher, waitToken);
    const late = new AbortController();
    const cancel = parts.clock.after(waitMs, () => late.abort());
    const ended = signal === undefined ? late.signal : AbortSignal.any([signal, late.signal]);
    // An upgrade reads the chats of all tenants.
    const onRead = (id: string): void => {
      if (this.#rights.mayRead(id)) catchUp.examined += 1;
    };
    try {
      if (prepare) await orAborted(prepare({ signal: ended, onRead }), ended);
      return await orAborted(catchUp.run(scope, ended), ended);
    } catch {
      signal?.throwIfAborted();
      if (!late.signal.aborted) return undefined;
      const isLarge = await isFarBehind(this.#catalog, scope);
      return { kind: "backlog", waitToken: catchUp.waitToken, examined: catchUp.examined, isLarge };
    } finally {
      cancel();
    }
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
