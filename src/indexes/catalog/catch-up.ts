/**
 * The work of one question before it reads rows: it marks all changes, and refreshes the stale rows that its answer depends on.
 *
 * @module
 */

import type { StaleMark } from "../../record/store/catalog-store.ts";
import { type Share, wholeShare } from "../../system/tasks/share.ts";
import type { CatalogWriter, Snapshot } from "./catalog-writer.ts";
import type { Keys } from "./keys.ts";
import type { Refresher } from "./refresher.ts";
import { ownChatsOfBacklog } from "./shared-marks.ts";

/** Yields the marks that matter to a question, in pages. Changes after the version `target` do not matter. */
export type StaleScope = (
  keys: Keys,
  signal: AbortSignal,
  target: number,
) => AsyncIterable<readonly StaleMark[]>;

/** A version of one build of the catalog. */
interface Target {
  readonly seed: number;
  readonly version: number;
}

export class CatchUp {
  /** The contexts that were read. */
  examined = 0;
  readonly #writer: CatalogWriter;
  readonly #refresher: Refresher;
  readonly #share: Share;
  /** Changes that are marked after it are not waited for, so that the wait ends under any load. */
  #target: Target | undefined;

  constructor(
    writer: CatalogWriter,
    refresher: Refresher,
    share: Share = wholeShare,
    waitToken: string = "",
  ) {
    this.#writer = writer;
    this.#refresher = refresher;
    this.#share = share;
    const [, seed, version] = /^(\d{1,16})v(\d{1,16})$/.exec(waitToken) ?? [];
    this.#target = seed === undefined ? undefined : { seed: Number(seed), version: Number(version) };
  }

  get waitToken(): string {
    return this.#target === undefined ? "0" : `${this.#target.seed}v${this.#target.version}`;
  }

  /** Resolves with undefined if the catalog cannot be used. Rejects with the reason of `signal`, StoreError or LedgerError. */
  async run(scope: StaleScope | undefined, signal: AbortSignal): Promise<Snapshot | undefined> {
    const snapshot = await this.#followToEnd(signal);
    if (snapshot === undefined || scope === undefined) return snapshot;
    const { version, manifest, keys } = snapshot;
    if (this.#target?.seed !== manifest.seed) this.#target = { seed: manifest.seed, version };
    const target = Math.min(version, this.#target.version);
    const onRead = (): void => {
      this.examined += 1;
    };
    // A new row may mark its former members.
    for (let [isFresh, isFirst] = [false, true]; !isFresh; isFirst = false) {
      isFresh = true;
      const all = scope(keys, signal, target);
      // Meanwhile the other servers read their shares.
      const pages = isFirst ? ownChatsOfBacklog(all, this.#share, () => (isFresh = false)) : all;
      for await (const marks of pages) {
        signal.throwIfAborted();
        const ids = marks.filter(({ first }) => first <= target).map(({ id }) => id);
        if (ids.length === 0) continue;
        isFresh = false;
        if (!(await this.#refresher.refresh(ids, { signal, onRead }))) return undefined;
      }
    }
    return (await this.#writer.snapshot())?.manifest.seed === manifest.seed ? snapshot : undefined;
  }

  async #followToEnd(signal: AbortSignal): Promise<Snapshot | undefined> {
    for (;;) {
      const followed = await this.#writer.follow();
      if (followed === undefined || followed.behind === 0) return followed;
      signal.throwIfAborted();
    }
  }
}
