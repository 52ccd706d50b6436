/**
 * The ways in which the questions of one caller wait for stale rows.
 *
 * @module
 */

import type { ReadingCall } from "../../readers/ledger-port.ts";
import { rethrowForClient } from "../../record/ledger/store-failure.ts";
import { rowFlags } from "../../record/store/catalog-store.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";
import { backlogOf, isFarBehind } from "./backlog-size.ts";
import type { Backlog, ViewRequest } from "./catalog-port.ts";
import type { Snapshot } from "./catalog-writer.ts";
import type { Catalog } from "./catalog.ts";
import { CatchUp, type StaleScope } from "./catch-up.ts";
import type { UpgradeState } from "./manifest.ts";
import type { RefreshOptions } from "./refresher.ts";
import type { Rights } from "./rights.ts";
import { scopeOfRelatives } from "./stale-scopes.ts";
import { findStored } from "./stored-rows.ts";
import { finishesSoon } from "./upgrade.ts";

export type Wait = Pick<ViewRequest, "waitMs" | "waitToken">;

const relativesWait: Wait = { waitMs: 5000 };
const pollWait: Wait = { waitMs: 50 };
/** With more stale contexts a poll would not become exact, and would only read chats that the job lets rest. */
const pollReadsMax = 8;

export class CatalogWaits {
  readonly #catalog: Catalog;
  readonly #rights: Rights;
  readonly #isExact: boolean;

  constructor(catalog: Catalog, rights: Rights, isExact: boolean) {
    this.#catalog = catalog;
    this.#rights = rights;
    this.#isExact = isExact;
  }

  /** Returns undefined if the stored rows cannot stand for the answer: they are far behind, or there are none. */
  async recentRows(
    call: ReadingCall,
    scope: StaleScope,
    { prefix, users, waitMs }: ViewRequest,
  ): Promise<{ snapshot: Snapshot; changed: number } | undefined> {
    const { parts } = this.#catalog;
    // Finding out whose the stale chats are is a part of the wait.
    let marked = users === undefined ? await this.#marked(call, scope, pollWait.waitMs) : undefined;
    if (marked?.stale.length === 0) return { snapshot: marked.snapshot, changed: 0 };
    if (marked === undefined || marked.isLarge || marked.stale.length <= pollReadsMax) {
      const read = await this.catchUp(call, scope, pollWait);
      if (read === undefined || !("kind" in read)) return read && { snapshot: read, changed: 0 };
      marked = await this.#marked(call, scope, waitMs);
    }
    if (marked === undefined) return undefined;
    const { snapshot, stale, isLarge } = marked;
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

  /** Marks all changes. In a cluster, that also empties the rows of other nodes' erasures. */
  async markedSnapshot(call: ReadingCall, wait: Wait): Promise<Snapshot | undefined> {
    return unlessBacklog(await this.catchUp(call, undefined, wait));
  }

  async #marked(
    call: ReadingCall,
    scope: StaleScope,
    waitMs: number,
  ): Promise<({ snapshot: Snapshot } & Awaited<ReturnType<typeof backlogOf>>) | undefined> {
    const snapshot = await this.markedSnapshot(call, { waitMs });
    return (
      snapshot && {
        snapshot,
        ...(await backlogOf(this.#catalog.parts, snapshot, scope).catch(rethrowForClient)),
      }
    );
  }

  /** For a look-up that the entries answer if stale rows are left. */
  async freshSnapshot(
    call: ReadingCall,
    scope: StaleScope | undefined,
    wait: Wait,
  ): Promise<Snapshot | undefined> {
    return unlessBacklog(await this.afterUpgrade(call, scope, wait, finishesSoon));
  }

  /** During an upgrade a question has outdated rows read again, but misses a namesake that was no conversation before. */
  async withFreshNamesakes(call: ReadingCall, ids: readonly string[]): Promise<Snapshot | undefined> {
    const { parts, upgrade } = this.#catalog;
    const scope = scopeOfRelatives(parts.store, this.#rights, ids);
    if (this.#isExact) return await this.freshSnapshot(call, scope, relativesWait);
    const snapshot = unlessBacklog(await this.catchUp(call, scope, relativesWait));
    if (snapshot?.manifest.upgrade === undefined) return snapshot;
    return unlessBacklog(await this.catchUp(call, scope, relativesWait, () => upgrade.markNamesakes(ids)));
  }

  /** Like `catchUp`, but it helps an upgrade to its end, or else leaves the question to the entries. */
  async afterUpgrade(
    call: ReadingCall,
    scope: StaleScope | undefined,
    { waitMs, waitToken }: Wait,
    isWorthWaiting: (upgrade: UpgradeState) => boolean,
  ): Promise<Snapshot | Backlog | undefined> {
    const first = await this.catchUp(call, scope, { waitMs, waitToken });
    const upgrade = unlessBacklog(first)?.manifest.upgrade;
    if (upgrade === undefined) return first;
    if (!isWorthWaiting(upgrade)) return undefined;
    const second = await this.catchUp(call, scope, { waitMs }, (work) => this.#catalog.upgrade.finish(work));
    // Few of the rows that are left have marks.
    if (second !== undefined && "kind" in second && !finishesSoon(upgrade))
      return { ...second, isLarge: true };
    return unlessBacklog(second)?.manifest.upgrade === undefined ? second : undefined;
  }

  /** A failure leaves the question to the entries. The job meets it too, and reports it. */
  async catchUp(
    { signal }: ReadingCall,
    scope: StaleScope | undefined,
    { waitMs, waitToken }: Wait,
    prepare?: (work: RefreshOptions) => Promise<void>,
  ): Promise<Snapshot | Backlog | undefined> {
    const { parts, writer, refresher } = this.#catalog;
    if (parts.store.isDamaged === true) return undefined;
    const catchUp = new CatchUp(writer, refresher, parts.share, waitToken);
    const late = new AbortController();
    const cancel = parts.clock.after(waitMs, () => late.abort());
    const ended = signal === undefined ? late.signal : AbortSignal.any([signal, late.signal]);
    // An upgrade reads the chats of all tenants.
    const onRead = (id: string): void => {
      if (this.#rights.mayRead(id)) catchUp.examined += 1;
    };
    const awaited = <Result>(work: Promise<Result>): Promise<Result> => {
      const wait = orAborted(work, ended);
      return parts.threads?.awaited(wait) ?? wait;
    };
    try {
      if (prepare) await awaited(prepare({ signal: ended, onRead }));
      return await awaited(catchUp.run(scope, ended));
    } catch {
      signal?.throwIfAborted();
      if (!late.signal.aborted) return undefined;
      const isLarge = await isFarBehind(this.#catalog, scope);
      return { kind: "backlog", waitToken: catchUp.waitToken, examined: catchUp.examined, isLarge };
    } finally {
      cancel();
    }
  }
}

function unlessBacklog(found: Snapshot | Backlog | undefined): Snapshot | undefined {
  return found === undefined || "kind" in found ? undefined : found;
}
