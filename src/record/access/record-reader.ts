import type { Entry } from "../../core/entry.ts";
import { accessContextId } from "../../core/own-contexts.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import type { GetRequest, LedgerApi } from "../ledger/ledger-api.ts";
import type { GetResult } from "../ledger/reader.ts";
import {
  isReplacedHistory,
  OwnContextReader,
  type PagesSince,
  type ReadOptions,
} from "../own-contexts/own-context.ts";
import {
  type Issued,
  readIssued,
  readRevoked,
  readVoided,
  type RecordOrigin,
  type Revoked,
} from "./records.ts";
import { summarized } from "./summary.ts";
import { tokenIdPattern } from "./token-text.ts";

export interface News {
  readonly issued: readonly Issued[];
  readonly revoked: readonly (Revoked & RecordOrigin)[];
  readonly voided: readonly number[];
  /** True if these are all records of the context. Earlier news that they lack were of another history. */
  readonly isWhole: boolean;
}

/** How long the leader may take for a page before any copy is asked, and how long that may take. */
const leaderMs = 1000;
const copyMs = 4000;

/** `summary` while records are left out. */
type Source = "summary" | "all";

const beginning = new Uint8Array();

export function bytesOf(records: readonly RecordOrigin[]): number {
  return records.reduce((sum, { bytes }) => sum + bytes, 0);
}

/**
 * Reads what is new in the access context; at first that is what its summary lists, and the rest after it. It reads by key, so `refused`
 * entries cost nothing. One call at a time. Methods reject with LedgerError.
 */
export class RecordReader {
  readonly #reader: OwnContextReader;
  readonly #isKnown: (tokenId: string) => boolean;
  #latest = 0;
  #source: Source | "undecided" = "undecided";
  /** True while the reader stands at the beginning. */
  #isAtBeginning = true;

  /** `isKnown` tells if the caller still has a token of an earlier read. */
  constructor(ledger: Pick<LedgerApi, "get">, clock: Clock, isKnown: (tokenId: string) => boolean) {
    const get = (request: GetRequest): Promise<GetResult> => getInTime(ledger, clock, request);
    this.#reader = new OwnContextReader({ get }, accessContextId);
    this.#isKnown = isKnown;
  }

  /** Clients may have written the first `inherited` entries. After a fork it returns earlier records again. */
  read(inherited: number): Promise<News> {
    return this.#read(inherited, {}).catch(() => this.#read(inherited, { anyCopy: true }));
  }

  /** Like `read`, and misses no record up to `minSequence`. */
  readFromLeader(inherited: number, minSequence: number): Promise<News> {
    return this.#read(inherited, { minSequence });
  }

  async #read(inherited: number, options: ReadOptions): Promise<News> {
    const listed = this.#source === "undecided" ? await this.#seekSummary(inherited, options) : undefined;
    let source: Source = listed !== undefined || this.#source === "summary" ? "summary" : "all";
    const news = await this.#reader.readNew((since, isRestart) => {
      if (isRestart) source = "all";
      return this.#collect(since, isRestart || this.#isAtBeginning);
    }, options);
    this.#source = source;
    this.#isAtBeginning = false;
    if (source === "all") return news;
    const ofKey = (key: string): Entry[] => listed?.filter((entry) => entry.key === key) ?? [];
    const issued = [...ofKey("issued").flatMap((entry) => readIssued(entry) ?? []), ...news.issued];
    const revoked = [...ofKey("revoked").flatMap((entry) => readRevoked(entry) ?? []), ...news.revoked];
    if (this.#knowsMakers(news.issued, issued)) return { ...news, issued, revoked };
    // The summary may have left out a maker that was revoked with its descendants.
    this.#source = "all";
    this.#reader.seek([], beginning);
    this.#isAtBeginning = true;
    return await this.#read(inherited, options);
  }

  /** Moves the reader behind the summary and returns its records, or else to the beginning. */
  async #seekSummary(inherited: number, options: ReadOptions): Promise<readonly Entry[] | undefined> {
    this.#latest = 0;
    this.#reader.seek([], beginning);
    const voidedThrough = await this.#reader.readNew(async (since) => {
      let through = inherited;
      for await (const { entries } of since("voided"))
        for (const entry of entries) through = Math.max(through, readVoided(entry) ?? 0);
      return through;
    }, options);
    const summary = await summarized(this.#reader, voidedThrough, options).catch((error: unknown) =>
      isReplacedHistory(error) ? undefined : Promise.reject(error),
    );
    this.#reader.seek(["issued", "revoked"], summary?.position ?? beginning);
    this.#isAtBeginning = summary === undefined;
    return summary?.entries;
  }

  #knowsMakers(tokens: readonly Issued[], read: readonly Issued[]): boolean {
    const ids = new Set(read.map(({ id }) => id));
    for (let { maker } of tokens)
      for (; maker !== undefined; maker = maker.maker)
        if (tokenIdPattern.test(maker.id) && !ids.has(maker.id) && !this.#isKnown(maker.id)) return false;
    return true;
  }

  async #collect(since: PagesSince, isWhole: boolean): Promise<News> {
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
    const isUnchanged = !isWhole && seen === this.#latest && issued.length === 0;
    const voided = isUnchanged ? [] : await all("voided", readVoided);
    this.#latest = seen;
    return { issued, revoked, voided, isWhole };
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
