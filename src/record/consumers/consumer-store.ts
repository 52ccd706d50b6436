/**
 * Saves, finds and deletes consumers within their limits. The last save wins: there are no leases and no conditional writes.
 *
 * @module
 */

import type { ConsumerTable } from "./consumer-table.ts";
import type { ConsumerRow } from "../../core/consumer.ts";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { rethrowForClient } from "../ledger/store-failure.ts";
import { KeyedSerialQueue, SerialQueue } from "../../system/tasks/serial.ts";
import type { ConsumerInput } from "./consumer-checks.ts";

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

  async get(name: string): Promise<ConsumerRow> {
    const row = await this.#table.find(name).catch(rethrowForClient);
    if (row !== undefined && !row.isDeleted) return row;
    throw refused("CONSUMER_NOT_FOUND", `there is no consumer ${quote(name)}`, {
      field: "name",
      value: name,
    });
  }

  /** Yields consumers in the byte order of their names. */
  async *list(startAfter: string): AsyncGenerator<ConsumerRow, void> {
    for (;;) {
      const page = await this.#table.list({ startAfter, limit: pageRows }).catch(rethrowForClient);
      yield* page.filter(({ isDeleted }) => !isDeleted);
      const last = page[pageRows - 1];
      if (last === undefined) return;
      startAfter = last.name;
    }
  }

  /** A new consumer counts towards the limit of names that begin with `scopePrefix`, unless that is empty. */
  save(input: ConsumerInput, scopePrefix: string): Promise<void> {
    const { name, prefix, key, cursor } = input;
    const save = async (): Promise<void> => {
      const stored = await this.#table.find(name);
      if (stored?.isDeleted === false) requireSameEntries(stored, input);
      const row = { name, prefix, key, cursor, savedAtNs: this.#timeAfter(stored), isDeleted: false };
      if (stored !== undefined) return await this.#table.change({ kind: "put", row });
      await this.#creations.run(async () => {
        await this.#requireRoom(scopePrefix);
        await this.#table.change({ kind: "put", row });
      });
    };
    return this.#changes.run(name, save).catch(rethrowForClient);
  }

  /** Returns false if there is no such consumer. */
  delete(name: string): Promise<boolean> {
    const drop = async (): Promise<boolean> => {
      const stored = await this.#table.find(name);
      if (stored === undefined || stored.isDeleted) return false;
      await this.#table.change({ kind: "drop", row: { ...stored, savedAtNs: this.#timeAfter(stored) } });
      return true;
    };
    return this.#changes.run(name, drop).catch(rethrowForClient);
  }

  /** A clock may step back, or be behind that of the server which took the last save. */
  #timeAfter(stored: ConsumerRow | undefined): bigint {
    const nowNs = this.#clock.nowNs();
    return stored === undefined || nowNs > stored.savedAtNs ? nowNs : stored.savedAtNs + 1n;
  }

  async #requireRoom(scopePrefix: string): Promise<void> {
    const check = async (namePrefix: string, limit: number, subject: string): Promise<void> => {
      const value = await this.#table.count(namePrefix);
      if (value < limit) return;
      const text = `${subject} has ${value} consumers, and may have ${limit}`;
      throw refused("CONSUMERS_TOO_MANY", text, { field: "name", value, limit });
    };
    if (scopePrefix !== "") await check(scopePrefix, limits.consumersPerScopeMax, quote(`${scopePrefix}*`));
    await check("", limits.consumersMax, "the ledger");
  }
}

/** With another prefix or key, the saved position would skip earlier entries that the consumer has never seen. */
function requireSameEntries(stored: ConsumerRow, input: ConsumerInput): void {
  const field = (["prefix", "key"] as const).find((name) => stored[name] !== input[name]);
  if (field === undefined) return;
  const text = `consumer ${quote(stored.name)} has the ${field} ${quote(stored[field])}, not ${quote(input[field])}`;
  throw refused("CONSUMER_DIFFERS", text, { field, value: input[field] });
}
