/**
 * Decides whether this server indexes, and whether its definition replaces the stored one. Only on a shared database is either in doubt.
 *
 * @module
 */

import type { IndexSnapshot } from "./derived-index.ts";
import type { IndexParts } from "./index-parts.ts";
import { type IndexDefinition, isCompatible, sameDefinition } from "./manifest.ts";

/** An index that is behind and stands still for so long has no server: the one that does upkeep may be of a version without it. */
const standInMs = 30_000;
/** By then a server that can extend the stored index would have stood in. */
const takeOverMs = 120_000;

export type Task = "wait" | "extend" | "replace";

export class Duty {
  readonly #parts: IndexParts;
  /** The stored definition when this server started, until this server has replaced it. */
  #found: { readonly definition: IndexDefinition | undefined } | "replaced" | undefined;
  #standstill: { readonly place: string; readonly sinceMs: number } | undefined;
  /** Where this server left the index as a stand-in. */
  #ownPlace: string | undefined;

  constructor(parts: IndexParts) {
    this.#parts = parts;
  }

  /**
   * A server replaces only the definition that it found at its start. A later one comes from a server with newer settings, so servers
   * that differ do not rebuild in turns.
   */
  task(snapshot: IndexSnapshot): Task {
    const { definition: own, others } = this.#parts;
    const stored = snapshot.stored?.definition;
    this.#found ??= { definition: stored };
    const stillMs = this.#stillMs(snapshot);
    const isOnDuty =
      others?.doesUpkeep !== false || stillMs >= standInMs || this.#ownPlace === placeOf(snapshot);
    if (!isOnDuty) return "wait";
    if (stored === undefined) return "replace";
    if (sameDefinition(own, stored)) return "extend";
    const found = this.#found === "replaced" ? undefined : this.#found.definition;
    if (others === undefined || (found !== undefined && sameDefinition(found, stored))) return "replace";
    if (isCompatible(own, stored)) return "extend";
    // The index of a server with other settings stands still in an idle ledger too, so a server without one does not take over.
    const areBothOn = own.patterns.length > 0 && stored.patterns.length > 0;
    return stillMs >= takeOverMs && areBothOn ? "replace" : "wait";
  }

  replaced(): void {
    this.#found = "replaced";
  }

  /** This server has moved the index to `snapshot`. A stand-in continues until another server moves it. */
  moved(snapshot: IndexSnapshot): void {
    this.#ownPlace = placeOf(snapshot);
  }

  #stillMs(snapshot: IndexSnapshot): number {
    const nowMs = this.#parts.clock.monotonicMs();
    const place = placeOf(snapshot);
    const isBehind = snapshot.usable?.position !== snapshot.order.end;
    const waitsUntilMs = snapshot.usable?.waitsUntilMs;
    const isWaiting = waitsUntilMs !== undefined && this.#parts.clock.nowNs() / 1_000_000n < waitsUntilMs;
    if (!isBehind || isWaiting) this.#standstill = undefined;
    else if (this.#standstill?.place !== place) this.#standstill = { place, sinceMs: nowMs };
    return nowMs - (this.#standstill?.sinceMs ?? nowMs);
  }
}

function placeOf({ stored }: IndexSnapshot): string {
  return `${stored?.seed} ${stored?.position}`;
}
