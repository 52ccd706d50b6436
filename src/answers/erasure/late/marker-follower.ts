/**
 * Keeps a server's copy of the recent markers up to date.
 *
 * @module
 */

import { LedgerError } from "../../../core/errors.ts";
import type { LateRecordParts } from "../../../record/erasure/late-record-parts.ts";
import type { GetRequest } from "../../../record/ledger/ledger-api.ts";
import type { GetResult } from "../../../record/ledger/reader.ts";
import { isReplacedHistory } from "../../../record/own-contexts/own-context.ts";
import { createSystemClock } from "../../../system/system-clock.ts";
import { singleFlight } from "../../../system/tasks/serial.ts";
import { within } from "../../../system/tasks/within.ts";
import { MarkerStore } from "./marker-store.ts";
import { isDamage, type Position, type Reading } from "./pages.ts";
import { RecentMarkers } from "./recent-markers.ts";

/** After this wait for the leader of the markers in a cluster, replicas answer for a while. */
const leaderWaitMs = 2000;
const leaderRestMs = 10_000;
/** While the secret is damaged, each read would fetch a page of markers in vain. */
const damageRestMs = 10_000;

const clock = createSystemClock();
const followers = new WeakMap<object, MarkerFollower>();

export class MarkerFollower {
  readonly store: MarkerStore;
  readonly markers = new RecentMarkers();
  #position: Position = {};
  #leaderRestsUntilMs = 0;
  #damageRestsUntilMs = 0;

  /** Returns the one for a ledger. */
  static of(parts: LateRecordParts): MarkerFollower {
    return followers.getOrInsertComputed(parts.ledger, () => new MarkerFollower(parts));
  }

  private constructor({ ledger }: LateRecordParts) {
    this.store = new MarkerStore({
      ledger: {
        get: (request) => this.#get(ledger, request),
        append: (...call) => ledger.append(...call),
        appendBatch: (...call) => ledger.appendBatch(...call),
        rollbacks: () => ledger.rollbacks?.() ?? 0,
      },
    });
  }

  /** Reads the markers that were added before the call. If they cannot be read, the known ones must do: no trace is refused for that. */
  readonly refresh = singleFlight(async (): Promise<RecentMarkers> => {
    try {
      if (performance.now() >= this.#damageRestsUntilMs) await this.#readNew();
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      if (isDamage(error)) this.#damageRestsUntilMs = performance.now() + damageRestMs;
    }
    return this.markers;
  });

  /** Stores the markers of erasures again that this server knows, and that a failover has lost. Rejects with LedgerError. */
  async restoreLost(): Promise<void> {
    const stored = new Map<string, number>();
    for await (const { markers } of this.store.markersAfter({}))
      for (const marker of markers) if (marker.kind === "erasure") stored.set(marker.id, marker.atMs);
    await this.store.add(this.markers.erasureMarkers(({ id, atMs }) => atMs > (stored.get(id) ?? 0)));
  }

  async #readNew(): Promise<void> {
    try {
      for await (const { markers, next } of this.store.markersAfter(this.#position)) {
        for (const marker of markers) this.markers.add(marker);
        this.#position = next;
        this.markers.dropOld(Date.now());
      }
    } catch (error) {
      // A replica may only be behind.
      if (!isReplacedHistory(error) || performance.now() < this.#leaderRestsUntilMs) throw error;
      // The erasures of the replaced history have been asked for all the same, so its markers stay.
      this.markers.noteReplacedHistory();
      this.#position = {};
      await this.#readNew();
    }
  }

  async #get(ledger: Reading, request: GetRequest): Promise<GetResult> {
    if (performance.now() >= this.#leaderRestsUntilMs) {
      const ofLeader = ledger.get(request).catch((error: unknown) => {
        if (!(error instanceof LedgerError) || error.code !== "UNAVAILABLE") throw error;
      });
      const result = await within(clock, leaderWaitMs, ofLeader, () => undefined);
      if (result !== undefined) return result;
      this.#leaderRestsUntilMs = performance.now() + leaderRestMs;
    }
    return await ledger.get({ ...request, anyCopy: true });
  }
}
