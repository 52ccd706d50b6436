import type { Entry } from "../core/entry.ts";
import { LedgerError } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import type { Clock } from "../core/ports.ts";
import { refused } from "../core/reasons.ts";
import { decodeStored } from "../ledger/data-loss.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { GetResult } from "../ledger/reader.ts";
import { type Issued, readIssued, readRevoked, readVoided, type Revoked } from "./records.ts";
import { accessContextId } from "../core/own-contexts.ts";

export interface News {
  readonly issued: readonly Issued[];
  readonly revoked: readonly Revoked[];
  readonly voided: readonly number[];
}

/** How long the leader may take for a page before any copy is asked, and how long that may take. */
const leaderMs = 1000;
const copyMs = 4000;

/** Reads what is new in the access context. It reads by key, so `refused` entries cost nothing. One call at a time. */
export class RecordReader {
  readonly #ledger: Pick<LedgerApi, "get">;
  readonly #clock: Clock;
  #cursors = new Map<string, Uint8Array>();
  #latest = 0;

  constructor(ledger: Pick<LedgerApi, "get">, clock: Clock) {
    this.#ledger = ledger;
    this.#clock = clock;
  }

  /** After a fork it returns earlier records again. Rejects with LedgerError. */
  async read(): Promise<News> {
    return await this.#readOrRestart(false).catch(() => this.#readOrRestart(true));
  }

  async #readOrRestart(anyCopy: boolean): Promise<News> {
    try {
      return await this.#readAfter(new Map(this.#cursors), anyCopy);
    } catch (error) {
      const reason = error instanceof LedgerError ? error.facts.reason : "";
      if (reason !== "HISTORY_REPLACED" && reason !== "SEQUENCE_ABOVE_HEAD") throw error;
      return await this.#readAfter(new Map(), anyCopy);
    }
  }

  async #readAfter(cursors: Map<string, Uint8Array>, anyCopy: boolean): Promise<News> {
    let latest = 0;
    const all = async <T>(key: string, read: (entry: Entry) => T | undefined): Promise<T[]> => {
      const found: T[] = [];
      for (let more = true; more;) {
        const page = await this.#page(key, cursors.get(key) ?? new Uint8Array(), anyCopy);
        if (page.latestSequence < latest) throw refused("ACCESS_UNKNOWN", "a replica is behind");
        for (const stored of page.entries) {
          const record = read(decodeStored(stored));
          if (record !== undefined) found.push(record);
        }
        cursors.set(key, page.resumeToken);
        ({ more, latestSequence: latest } = page);
      }
      return found;
    };
    // In this order the token of every revocation is known.
    const revoked = await all("revoked", readRevoked);
    const issued = await all("issued", readIssued);
    const seen = latest;
    const voided = seen === this.#latest && issued.length === 0 ? [] : await all("voided", readVoided);
    this.#cursors = cursors;
    this.#latest = seen;
    return { issued, revoked, voided };
  }

  #page(key: string, resumeToken: Uint8Array, anyCopy: boolean): Promise<GetResult> {
    const range = { afterSequence: 0n, minSequence: 0n, limit: 0, maxBytes: limits.readPageBytes };
    const late = new AbortController();
    return new Promise((resolve, reject) => {
      const reading = this.#ledger.get(
        { contextId: accessContextId, key, resumeToken, anyCopy, ...range },
        late.signal,
      );
      const cancel = this.#clock.after(anyCopy ? copyMs : leaderMs, () => {
        reject(refused("ACCESS_UNKNOWN", `${accessContextId} was not read in time`));
        late.abort();
      });
      reading.finally(cancel).then(resolve, reject);
    });
  }
}
