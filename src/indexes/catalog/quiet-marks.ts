/**
 * Decides which stale contexts the job reads. A conversation that is going on would be stale again at once.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";
import type { StaleMark } from "../../record/store/catalog-store.ts";
import type { Snapshot } from "./catalog-writer.ts";

export const quietMs = 30_000;
/** After so long without any change in the ledger, all contexts count as quiet. */
export const idleMs = 1000;
/** A slow reading is not repeated before this multiple of its time has passed. */
const restFactor = 50;
const restMsMax = 600_000;
const slowMsMin = 50;

export class QuietMarks {
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** The versions of the catalog within the last `quietMs`, and the one before. */
  readonly #versions: { readonly version: number; readonly atMs: number }[] = [];
  readonly #restsUntilMs = new Map<string, number>();
  #position: string | undefined;
  #changedMs = 0;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  get isLedgerIdle(): boolean {
    return this.#clock.monotonicMs() - this.#changedMs >= idleMs;
  }

  /** Takes the catalog when all changes are marked. The marks that it has the first time are taken for old ones. */
  observe({ version, manifest }: Snapshot): void {
    const nowMs = this.#clock.monotonicMs();
    if (manifest.position !== this.#position) this.#changedMs = nowMs;
    this.#position = manifest.position;
    if (this.#versions.at(-1)?.version !== version) this.#versions.push({ version, atMs: nowMs });
    while ((this.#versions[1]?.atMs ?? nowMs) <= nowMs - quietMs) this.#versions.shift();
    for (const [id, untilMs] of this.#restsUntilMs) if (untilMs <= nowMs) this.#restsUntilMs.delete(id);
  }

  isDue({ id, last }: StaleMark): boolean {
    return !this.#restsUntilMs.has(id) && (this.isLedgerIdle || last <= (this.#versions[0]?.version ?? 0));
  }

  wasRead(id: string, tookMs: number): void {
    if (tookMs >= slowMsMin)
      this.#restsUntilMs.set(id, this.#clock.monotonicMs() + Math.min(restMsMax, restFactor * tookMs));
  }
}
