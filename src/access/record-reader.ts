import type { Entry } from "../core/entry.ts";
import { accessContextId } from "../core/own-contexts.ts";
import type { Clock } from "../core/ports.ts";
import { refused } from "../core/reasons.ts";
import type { GetRequest, LedgerApi } from "../ledger/ledger-api.ts";
import type { GetResult } from "../ledger/reader.ts";
import { OwnContextReader, type PagesSince } from "../own-contexts/own-context.ts";
import { type Issued, readIssued, readRevoked, readVoided, type Revoked } from "./records.ts";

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
  readonly #reader: OwnContextReader;
  #latest = 0;

  constructor(ledger: Pick<LedgerApi, "get">, clock: Clock) {
    const get = (request: GetRequest): Promise<GetResult> => getInTime(ledger, clock, request);
    this.#reader = new OwnContextReader({ get }, accessContextId);
  }

  /** After a fork it returns earlier records again. Rejects with LedgerError. */
  async read(): Promise<News> {
    const collect = (since: PagesSince): Promise<News> => this.#collect(since);
    return await this.#reader.readNew(collect).catch(() => this.#reader.readNew(collect, { anyCopy: true }));
  }

  async #collect(since: PagesSince): Promise<News> {
    let latest = 0;
    const all = async <T>(key: string, read: (entry: Entry) => T | undefined): Promise<T[]> => {
      const found: T[] = [];
      for await (const page of since(key)) {
        if (page.latestSequence < latest) throw refused("ACCESS_UNKNOWN", "a replica is behind");
        for (const entry of page.entries) {
          const record = read(entry);
          if (record !== undefined) found.push(record);
        }
        latest = page.latestSequence;
      }
      return found;
    };
    // In this order the token of every revocation is known.
    const revoked = await all("revoked", readRevoked);
    const issued = await all("issued", readIssued);
    const seen = latest;
    const voided = seen === this.#latest && issued.length === 0 ? [] : await all("voided", readVoided);
    this.#latest = seen;
    return { issued, revoked, voided };
  }
}

function getInTime(ledger: Pick<LedgerApi, "get">, clock: Clock, request: GetRequest): Promise<GetResult> {
  const late = new AbortController();
  return new Promise((resolve, reject) => {
    const reading = ledger.get(request, late.signal);
    const cancel = clock.after(request.anyCopy ? copyMs : leaderMs, () => {
      reject(refused("ACCESS_UNKNOWN", `${accessContextId} was not read in time`));
      late.abort();
    });
    reading.finally(cancel).then(resolve, reject);
  });
}
