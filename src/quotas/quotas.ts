/**
 * Limits for tenants: every append and load of a client passes here, at the server that the client has called.
 *
 * @module
 */

import { LedgerError } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import type { Clock } from "../core/ports.ts";
import type { AppendInput } from "../core/validate.ts";
import type { Receipt } from "../ledger/append-unit.ts";
import type { LedgerApi, StoredKeys } from "../ledger/ledger-api.ts";
import { createLoadReader, type LoadReaderOptions } from "../snapshots/format/load-reader.ts";
import type { LoadedEntry } from "../snapshots/format/snapshot-entry.ts";
import type { LoadInput, LoadResult } from "../snapshots/loader.ts";
import type { Account, Write } from "./account.ts";
import { Accounts } from "./accounts.ts";
import { type Amount, minus, nothing, plus } from "./amount.ts";

export interface QuotasParts extends Omit<LoadReaderOptions, "allowUnverified"> {
  readonly ledger: LedgerApi & StoredKeys;
  readonly clock: Clock;
}

/** Entries for one context. */
export interface Appending {
  readonly contextId: string;
  readonly inputs: readonly AppendInput[];
  /** The bytes that each will be stored with. */
  readonly sizes: readonly number[];
}

/** A load that has been sent is not refused for a wait as short as appends beside it cause. */
const loadGraceMs = 1000;

export class Quotas {
  readonly accounts: Accounts;
  /** By the name of the limit. */
  readonly refusals = new Map<string, number>();
  readonly #parts: QuotasParts;

  constructor(parts: QuotasParts) {
    this.#parts = parts;
    this.accounts = new Accounts(parts.ledger, parts.clock);
  }

  /** Calls `run` if all accounts allow it. Rejects with RESOURCE_EXHAUSTED otherwise. */
  async append<Result extends Receipt | readonly Receipt[]>(
    accounts: readonly Account[],
    { contextId, inputs, sizes }: Appending,
    run: () => Promise<Result>,
  ): Promise<Result> {
    this.#checkRates(accounts);
    const write = {
      cost: sumOf(sizes),
      added: nothing,
      discount: async (): Promise<void> => {
        const keys = inputs.map(({ idempotencyKey }) => idempotencyKey);
        if (keys.length > limits.batchEntriesMax || keys.every((key) => key === "")) return;
        const known = new Set(await this.#parts.ledger.storedKeys(contextId, keys));
        const isNew = (key = ""): boolean => key === "" || known.size < known.add(key).size;
        write.cost = sumOf(sizes.filter((_, i) => isNew(keys[i])));
      },
    };
    return await this.#spend(accounts, write, async () => {
      try {
        const result = await run();
        const receipts: readonly Receipt[] = "sequence" in result ? [result] : result;
        write.added = sumOf(sizes.filter((_, i) => receipts[i]?.duplicate !== true));
        return result;
      } catch (error) {
        if (mayBeWritten(error)) write.added = write.cost;
        throw error;
      }
    });
  }

  /**
   * Loads a snapshot. Its size shows only when it is unpacked, and that may happen on another node: so it is read here too, and the
   * ledger learns of its end, which publishes it, only if there is room.
   */
  async load(
    accounts: readonly Account[],
    input: LoadInput,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<LoadResult> {
    this.#checkRates(accounts);
    const write = { cost: nothing, added: nothing, discount: () => Promise.resolve() };
    const ended = Promise.withResolvers<void>();
    let spending: Promise<void> | undefined;
    const admit = (cost: Amount): Promise<void> =>
      new Promise((resolve, reject) => {
        // Loads that began together have all passed the first check.
        this.#checkRates(accounts, loadGraceMs);
        write.cost = cost;
        const run = (): Promise<void> => {
          resolve();
          return ended.promise;
        };
        spending = this.#spend(accounts, write, run).catch(reject);
      });
    try {
      const result = await this.#parts.ledger.load(input, this.#measured(accounts, input, chunks, admit));
      if (result.entriesAdded > 0) write.added = write.cost;
      return result;
    } catch (error) {
      if (mayBeWritten(error)) write.added = write.cost;
      throw error;
    } finally {
      ended.resolve();
      await spending;
    }
  }

  async *#measured(
    accounts: readonly Account[],
    { contextId, allowUnverified }: LoadInput,
    chunks: AsyncIterable<Uint8Array>,
    admit: (cost: Amount) => Promise<void>,
  ): AsyncGenerator<Uint8Array, void> {
    const { ledger, clock } = this.#parts;
    const existing = await ledger.describe(contextId).then(
      ({ head }) => head.latest,
      (error: unknown) =>
        error instanceof LedgerError && error.code === "NOT_FOUND" ? 0 : Promise.reject(error),
    );
    const reader = createLoadReader({ ...this.#parts, allowUnverified });
    let cost = nothing;
    const measure = async (batches: Iterable<readonly LoadedEntry[]>): Promise<void> => {
      for (const batch of batches) {
        cost = plus(
          cost,
          sumOf(batch.filter(({ sequence }) => sequence > existing).map(({ bytes }) => bytes)),
        );
        // What can never fit does not fill the disk first.
        for (const account of accounts) this.#refuse(account.tooMuch(nothing, cost));
        await clock.yield();
      }
    };
    for await (const chunk of chunks) {
      await measure(reader.push(chunk));
      yield chunk;
    }
    await measure(reader.finish());
    await admit(cost);
  }

  async #spend<Result>(
    accounts: readonly Account[],
    write: Write,
    run: () => Promise<Result>,
  ): Promise<Result> {
    const { cost } = write;
    const from = (index: number): Promise<Result> =>
      accounts[index]?.spend(write, () => from(index + 1)) ?? run();
    this.#charge(accounts, cost);
    try {
      return await from(0);
    } catch (error) {
      if (error instanceof LedgerError && error.facts.reason === "QUOTA_EXCEEDED") this.#refuse(error);
      throw error;
    } finally {
      if (write.added.entries !== cost.entries) this.#charge(accounts, minus(write.added, cost));
    }
  }

  #charge(accounts: readonly Account[], amount: Amount): void {
    const nowMs = this.#parts.clock.monotonicMs();
    for (const account of accounts) account.charge(amount, nowMs);
  }

  /** Throws the refusal with the longest wait, if that is above `graceMs`. */
  #checkRates(accounts: readonly Account[], graceMs = 0): void {
    const nowMs = this.#parts.clock.monotonicMs();
    let longest: LedgerError | undefined;
    for (const account of accounts) {
      const refusal = account.tooSoon(nowMs);
      if ((refusal?.facts.retryAfterMs ?? 0) > (longest?.facts.retryAfterMs ?? graceMs)) longest = refusal;
    }
    this.#refuse(longest);
  }

  #refuse(refusal: LedgerError | undefined): void {
    if (refusal === undefined) return;
    const { field = "" } = refusal.facts;
    this.refusals.set(field, (this.refusals.get(field) ?? 0) + 1);
    throw refusal;
  }
}

function sumOf(sizes: readonly number[]): Amount {
  return { entries: sizes.length, bytes: sizes.reduce((sum, size) => sum + size, 0) };
}

function mayBeWritten(error: unknown): boolean {
  return (
    error instanceof LedgerError && ["OUTCOME_UNKNOWN", "MIN_COPIES_NOT_REACHED"].includes(error.facts.reason)
  );
}
