/**
 * Saves, finds and deletes consumers within their limits. The last save wins: there are no leases and no conditional writes.
 *
 * @module
 */

import type { ConsumerTable } from "./consumer-table.ts";
import { type ConsumerRow, resetPrefix, standingConsumers } from "../../core/consumer.ts";
import { parseShareName, sharesPrefix } from "../../core/context-share.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { rethrowForClient } from "../ledger/store-failure.ts";
import { KeyedSerialQueue, SerialQueue } from "../../system/tasks/serial.ts";
import { type ConsumerInput, requireSameEntries } from "./consumer-checks.ts";

/** What a worker learns from its save. */
export interface WorkerNews {
  readonly continueAt?: string;
  readonly hasOtherWorker?: boolean;
}

interface StoredRows {
  readonly own: ConsumerRow | undefined;
  /** See {@link resetPrefix}. */
  readonly reset: ConsumerRow | undefined;
}

const pageRows = 500;

/** Methods reject with LedgerError. */
export class ConsumerStore {
  readonly #table: ConsumerTable;
  readonly #clock: Pick<Clock, "nowNs">;
  readonly #changes = new KeyedSerialQueue();
  /** One at a time, so that concurrent creations cannot pass a limit together. */
  readonly #creations = new SerialQueue();

  constructor(table: ConsumerTable, clock: Pick<Clock, "nowNs">) {
    this.#table = table;
    this.#clock = clock;
  }

  async find(name: string): Promise<ConsumerRow | undefined> {
    const { own, reset } = await this.#read(name).catch(rethrowForClient);
    return standingConsumers([own, reset].filter((row) => row !== undefined))[0];
  }

  async get(name: string): Promise<ConsumerRow> {
    const row = await this.find(name);
    if (row === undefined) throw noConsumer(name);
    return row;
  }

  /** Yields consumers in the byte order of their names. */
  async *list(startAfter: string): AsyncGenerator<ConsumerRow, void> {
    const pageAfter = (name: string): Promise<ConsumerRow[]> =>
      this.#table.list({ startAfter: name, limit: pageRows }).catch(rethrowForClient);
    for (;;) {
      const [page, resets] = await Promise.all([pageAfter(startAfter), pageAfter(resetPrefix + startAfter)]);
      yield* standingConsumers([...page, ...resets.filter(({ name }) => name.startsWith(resetPrefix))]);
      const last = page[pageRows - 1];
      if (last === undefined) return;
      startAfter = last.name;
    }
  }

  /** Returns the consumers of the shares of a name. */
  async shares(name: string): Promise<ConsumerRow[]> {
    const rows: ConsumerRow[] = [];
    for await (const row of this.list(sharesPrefix(name))) {
      if (!row.name.startsWith(sharesPrefix(name))) break;
      if (parseShareName(row.name).name === name) rows.push(row);
    }
    return rows;
  }

  /** A new consumer counts towards the limit of names that begin with `scopePrefix`, unless that is empty. */
  save(input: ConsumerInput, scopePrefix: string, isReset = false): Promise<void> {
    return this.#change(input.name, async ({ own, reset }) => {
      if (isLive(own)) requireSameEntries(own, input);
      else await this.#create(input, scopePrefix, own);
      // Also for a new consumer: a worker of a deleted one may still run.
      if (isReset) await this.#put({ ...input, name: resetPrefix + input.name }, reset);
      if (isLive(own)) await this.#put(input, own);
      if (!isReset) await this.#drop(reset);
    });
  }

  /** Like `save`, but leaves a consumer that exists as it is. */
  create(input: ConsumerInput, scopePrefix: string): Promise<void> {
    return this.#change(input.name, async ({ own, reset }) => {
      if (isLive(own)) return;
      await this.#drop(reset);
      await this.#create(input, scopePrefix, own);
    });
  }

  /** Saves how far a worker has come since `previous`. Returns undefined if there is no such consumer. */
  saveProgress(input: ConsumerInput, previous: string): Promise<WorkerNews | undefined> {
    return this.#change(input.name, async ({ own, reset }): Promise<WorkerNews | undefined> => {
      if (!isLive(own)) return undefined;
      requireSameEntries(own, input);
      const { cursor } = input;
      // A worker without a position is starting, and has not seen this consumer yet.
      if (cursor === "" && own.cursor !== "" && !isLive(reset)) return { continueAt: own.cursor };
      if (cursor !== own.cursor) await this.#put(input, own);
      if (!isLive(reset)) return { hasOtherWorker: own.cursor !== previous && own.cursor !== cursor };
      if (reset.cursor !== cursor) return { continueAt: reset.cursor };
      await this.#drop(reset);
      return {};
    });
  }

  /** Returns false if there is no such consumer. */
  delete(name: string): Promise<boolean> {
    return this.#change(name, async ({ own, reset }) => {
      await this.#drop(own && { ...own, savedAtNs: this.#timeAfter(own) });
      await this.#drop(reset);
      return isLive(own);
    });
  }

  async #read(name: string): Promise<StoredRows> {
    const [own, reset] = await Promise.all([this.#table.find(name), this.#table.find(resetPrefix + name)]);
    return { own, reset };
  }

  #change<Result>(name: string, change: (rows: StoredRows) => Promise<Result>): Promise<Result> {
    return this.#changes.run(name, async () => change(await this.#read(name))).catch(rethrowForClient);
  }

  async #create(input: ConsumerInput, scopePrefix: string, own: ConsumerRow | undefined): Promise<void> {
    if (own !== undefined) return await this.#put(input, own);
    await this.#creations.run(async () => {
      await this.#requireRoom(scopePrefix);
      await this.#put(input, own);
    });
  }

  #put({ name, prefix, key, cursor }: ConsumerInput, stored: ConsumerRow | undefined): Promise<void> {
    const row = { name, prefix, key, cursor, savedAtNs: this.#timeAfter(stored), isDeleted: false };
    return this.#table.change({ kind: "put", row });
  }

  /** A row that was saved since it was read stays. A cluster's marker must be newer than the row. */
  async #drop(row: ConsumerRow | undefined): Promise<void> {
    if (isLive(row))
      await this.#table.change({ kind: "drop", row: { ...row, savedAtNs: row.savedAtNs + 1n } });
  }

  /** A clock may step back, or be behind that of the server which took the last save. */
  #timeAfter(stored: ConsumerRow | undefined): bigint {
    const nowNs = this.#clock.nowNs();
    return stored === undefined || nowNs > stored.savedAtNs ? nowNs : stored.savedAtNs + 1n;
  }

  async #requireRoom(scopePrefix: string): Promise<void> {
    const check = async (namePrefix: string, limit: number, subject: string): Promise<void> => {
      const resets = resetPrefix.startsWith(namePrefix) ? await this.#table.count(resetPrefix) : 0;
      const value = (await this.#table.count(namePrefix)) - resets;
      if (value < limit) return;
      const text = `${subject} has ${value} consumers, and may have ${limit}`;
      throw refused("CONSUMERS_TOO_MANY", text, { field: "name", value, limit });
    };
    if (scopePrefix !== "") await check(scopePrefix, limits.consumersPerScopeMax, quote(`${scopePrefix}*`));
    await check("", limits.consumersMax, "the ledger");
  }
}

export function noConsumer(name: string): LedgerError {
  return refused("CONSUMER_NOT_FOUND", `there is no consumer ${quote(name)}`, { field: "name", value: name });
}

function isLive(row: ConsumerRow | undefined): row is ConsumerRow & { readonly isDeleted: false } {
  return row?.isDeleted === false;
}
