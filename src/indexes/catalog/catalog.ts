/**
 * The catalog: the reader's result for each conversation, stored. A row has a key for each context that its reading has looked at,
 * so a change of any of them marks it stale. `catalog-job.ts` reads stale rows again, and so does each question first.
 *
 * @module
 */

import type { DerivedData, SequenceRange } from "../../record/erasure/derived-data.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import { GuardedCatalog } from "./caller-catalog.ts";
import type { CatalogParts } from "./catalog-parts.ts";
import type { CallerCatalog } from "./catalog-port.ts";
import { CatalogWriter } from "./catalog-writer.ts";
import { forgetContexts } from "./forget.ts";
import { Refresher } from "./refresher.ts";
import { type CatalogPass, Rights } from "./rights.ts";
import { StaleUsers } from "./stale-users.ts";
import { CatalogUpgrade } from "./upgrade.ts";

export class Catalog implements DerivedData {
  readonly parts: CatalogParts;
  readonly writer: CatalogWriter;
  readonly refresher: Refresher;
  readonly staleUsers: StaleUsers;
  readonly upgrade: CatalogUpgrade;
  readonly #erased: (readonly SequenceRange[])[] = [];
  readonly #erasureListeners: (() => void)[] = [];
  readonly #forgetSoon = singleFlight(() => this.#forgetWaiting());

  /** `stopped` fires when the server stops. */
  constructor(parts: CatalogParts, stopped: AbortSignal) {
    this.parts = parts;
    this.writer = new CatalogWriter(parts);
    this.refresher = new Refresher(parts, this.writer, stopped);
    this.staleUsers = new StaleUsers(parts, this.writer, stopped);
    this.upgrade = new CatalogUpgrade(parts, this.writer, this.refresher);
  }

  /** Never answers from rows of an earlier revision. */
  of(pass: CatalogPass): CallerCatalog {
    return new GuardedCatalog(this, new Rights(pass), "exact");
  }

  /** Does not wait for the end of an upgrade to find relatives, nor for a view that accepts outdated rows. */
  forQuestionsOf(pass: CatalogPass): CallerCatalog {
    return new GuardedCatalog(this, new Rights(pass), "questions");
  }

  /** Calls back when an erasure begins, and again when the rows have lost it. */
  onErasure(listener: () => void): void {
    this.#erasureListeners.push(listener);
  }

  /** Calls that wait share their writes. */
  forget(erased: () => readonly SequenceRange[]): Promise<void> {
    this.#erased.push(erased());
    return this.#forgetSoon();
  }

  forgetInMemory(erased: readonly SequenceRange[]): void {
    this.refresher.readers.forget(erased.map(({ contextId }) => contextId));
    this.#tellErasure();
  }

  #tellErasure(): void {
    for (const listener of this.#erasureListeners) listener();
  }

  async #forgetWaiting(): Promise<void> {
    const ranges = this.#erased.splice(0).flat();
    const contextIds = [...new Set(ranges.map(({ contextId }) => contextId))];
    this.refresher.readers.forget(contextIds);
    this.#tellErasure();
    await forgetContexts(this.parts, this.writer, contextIds).finally(() => this.#tellErasure());
  }
}
