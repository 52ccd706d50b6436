/**
 * The newest backup that was verified. It is an entry of the ledger, so it survives restarts and every node knows it.
 *
 * @module
 */

import { appendOwnRecord, OwnContextReader } from "../../record/own-contexts/own-context.ts";
import { metricLines } from "../../system/exposition.ts";
import type { Check } from "./health-service.ts";
import { type BackgroundJob, startJob } from "../../system/tasks/background-job.ts";
import type { BackupParts } from "./backup-service.ts";

const contextId = "converge-ledger/backups";
const key = "verified";
const takenAtName = "taken-at";
const pollMs = 3000;

type Parts = Pick<BackupParts, "ledger" | "census" | "clock">;

interface Verified {
  readonly takenAtMs: number;
  readonly verifiedAtMs: number;
}

export function backupLines({ takenAtMs, verifiedAtMs }: Verified): string {
  return metricLines({
    backup_taken_timestamp_seconds: ["When the newest verified backup was taken.", takenAtMs / 1000],
    backup_verified_timestamp_seconds: ["When that backup was last verified.", verifiedAtMs / 1000],
  });
}

export class VerifiedBackups {
  readonly #parts: Parts;
  #newest: Verified | undefined;
  /** The size of the context when it was read; undefined before. */
  #seen: number | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Reads the newest record, and then those of other nodes. */
  follow(): BackgroundJob {
    const { ledger, clock } = this.#parts;
    return startJob({
      clock,
      run: async () => {
        if (this.#seen === undefined || ledger.hasOthers) await this.#read();
        return pollMs;
      },
      // No notice: other lines of /readyz say why the ledger does not answer.
      retry: { backoff: { firstMs: pollMs, maxMs: pollMs } },
    });
  }

  /** Rejects with LedgerError or StoreError. */
  async record(
    takenAtMs: number,
    sums: { readonly contexts: number; readonly entries: number },
  ): Promise<void> {
    await this.#read();
    if (takenAtMs < (this.#newest?.takenAtMs ?? 0)) return;
    const metadata = [[takenAtName, new Date(takenAtMs).toISOString()]] as const;
    await appendOwnRecord(this.#parts.ledger, contextId, { key, value: sums, metadata });
    await this.#read();
  }

  checks(): readonly Check[] {
    if (this.#newest === undefined) return [];
    const [taken, verified] = [new Date(this.#newest.takenAtMs), new Date(this.#newest.verifiedAtMs)];
    return [
      {
        name: "backup",
        ok: true,
        detail: `taken ${taken.toISOString()}, verified ${verified.toISOString()}`,
      },
    ];
  }

  metrics(): string {
    return this.#newest === undefined ? "" : backupLines(this.#newest);
  }

  async #read(): Promise<void> {
    const { ledger, census } = this.#parts;
    // Unlike a read, this does not make a cluster look for the leader of a context that does not exist.
    const [listed] = (await census.list({ prefix: contextId, startAfter: "", limit: 1 })).contexts;
    if (listed?.contextId !== contextId || listed.head.latest === this.#seen) {
      this.#seen ??= 0;
      return;
    }
    const { entries, latestSequence } = await new OwnContextReader(ledger, contextId).newest(key);
    this.#seen = latestSequence;
    for (const { metadata, appendedAtNs } of entries) {
      const takenAtMs = Date.parse(new Map(metadata).get(takenAtName) ?? "");
      if (!Number.isNaN(takenAtMs))
        this.#newest = { takenAtMs, verifiedAtMs: Number(appendedAtNs / 1_000_000n) };
    }
  }
}
