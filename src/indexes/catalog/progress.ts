/**
 * How far the catalog has come, for the log, the metrics and `/readyz`.
 *
 * @module
 */

import type { Catalog } from "./catalog.ts";
import type { UpgradeState } from "./manifest.ts";

export interface CatalogReading {
  /** `catching-up` during an upgrade, and if the lag is more than a few seconds of work. `paused` if the store cannot keep a catalog now. */
  readonly state: "paused" | "current" | "catching-up";
  /** The stale contexts, and the entries whose contexts are not marked yet, and `outdated`. At least 1 during an upgrade. */
  readonly lag: number;
  /** The conversations that an earlier version has read. Only set during an upgrade. */
  readonly outdated?: number;
  /** The part of the present backlog that is done, rounded down. */
  readonly percent: number;
}

const catchingUpFrom = 1000;
const noteEveryMs = 1000;
const logEveryMs = 30_000;

export class CatalogProgress {
  /** Undefined before the first measurement. */
  reading: CatalogReading | undefined;
  readonly #catalog: Catalog;
  /** The most stale contexts since the catalog was last current. */
  #backlog = 0;
  #notedMs = -Infinity;
  /** Set from the first line about a backlog until the last. */
  #loggedMs: number | undefined;

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  /** Rejects with StoreError or LedgerError. */
  async measure(): Promise<CatalogReading> {
    const { writer, parts } = this.#catalog;
    const snapshot = await writer.snapshot();
    if (snapshot === undefined && !(await writer.state()).isUsable)
      return (this.reading = { state: "paused", lag: 0, percent: 0 });
    const total = snapshot === undefined ? await writer.awaitingUpgrade() : undefined;
    if (total !== undefined) return (this.reading = readingOfUpgrade({ total, left: total }, 0));
    const behind = await parts.feed.behind(snapshot?.manifest.position ?? "");
    const stale = snapshot === undefined ? 0 : await parts.store.countMarks();
    const upgrade = snapshot?.manifest.upgrade;
    if (upgrade !== undefined) return (this.reading = readingOfUpgrade(upgrade, stale + behind));
    const lag = stale + behind;
    const isCurrent = lag < catchingUpFrom;
    this.#backlog = isCurrent ? 0 : Math.max(this.#backlog, stale);
    const percent = isCurrent ? 100 : Math.floor((100 * (this.#backlog - stale)) / (this.#backlog + behind));
    this.reading = { state: isCurrent ? "current" : "catching-up", lag, percent };
    return this.reading;
  }

  /** Called after each step of the job. */
  async note(hasMoreWork: boolean): Promise<void> {
    const { clock, log } = this.#catalog.parts;
    const nowMs = clock.monotonicMs();
    if (hasMoreWork && nowMs - this.#notedMs < noteEveryMs) return;
    this.#notedMs = nowMs;
    const { state, percent, lag } = await this.measure();
    if (state === "catching-up" && hasMoreWork && nowMs - (this.#loggedMs ?? -Infinity) >= logEveryMs) {
      log.info("the catalog of conversations is catching up in the background", { percent, lag });
      this.#loggedMs = nowMs;
    } else if (state === "current" && !hasMoreWork && this.#loggedMs !== undefined) {
      log.info("the catalog of conversations has caught up");
      this.#loggedMs = undefined;
    }
  }
}

/** After the last row, the other contexts are still to be looked at. */
function readingOfUpgrade({ total, left }: Omit<UpgradeState, "place">, lag: number): CatalogReading {
  const percent = Math.min(99, Math.floor((100 * (total - left)) / Math.max(1, total)));
  return { state: "catching-up", lag: Math.max(1, lag + left), percent, outdated: left };
}
