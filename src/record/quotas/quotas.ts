/**
 * Limits for tenants: every append and load of a client passes here, at the server that the client has called.
 *
 * @module
 */

import type { Caller } from "../access/caller.ts";
import type { RecordCharges } from "../access/record-charges.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Log } from "../../core/log.ts";
import type { Clock } from "../../core/ports.ts";
import type { AppendInput } from "../../core/validate.ts";
import type { Receipt } from "../ledger/append-unit.ts";
import type { ChangeFeed, LedgerApi, StoredKeys } from "../ledger/ledger-api.ts";
import { createLoadReader, type LoadReaderOptions } from "../snapshots/format/load-reader.ts";
import type { LoadedEntry } from "../snapshots/format/snapshot-entry.ts";
import type { LoadInput, LoadResult } from "../snapshots/loader.ts";
import type { Account, SpendHooks, Write } from "./account.ts";
import { Accounts } from "./accounts.ts";
import { type Amount, minus, nothing, plus } from "./amount.ts";
import { LimitWarnings } from "./limit-warnings.ts";
import { claimCost, contextCost, entriesCost, recordCost } from "./overhead.ts";

export interface QuotasParts extends Omit<LoadReaderOptions, "allowUnverified"> {
  readonly ledger: LedgerApi & StoredKeys & ChangeFeed;
  readonly clock: Clock;
  readonly log: Log;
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

const knownContextsMax = 10_000;

/** A caller, and the accounts that its write falls under. */
export interface Payer {
  readonly caller: Caller;
  readonly accounts: readonly Account[];
}

export class Quotas implements RecordCharges {
  readonly accounts: Accounts;
  /** By the name of the limit. */
  readonly refusals = new Map<string, number>();
  readonly warnings: LimitWarnings;
  readonly #parts: QuotasParts;
  /** Contexts that exist. A write to any other is taken to begin it, until a total has no room for that. */
  readonly #knownContexts = new Set<string>();

  constructor(parts: QuotasParts) {
    this.#parts = parts;
    this.accounts = new Accounts(parts.ledger, parts.clock, parts.hasher);
    this.warnings = new LimitWarnings(parts.log, parts.clock);
  }

  /** Calls `run` if all accounts allow it. Rejects with RESOURCE_EXHAUSTED otherwise. */
  async append<Result extends Receipt | readonly Receipt[]>(
    payer: Payer,
    { contextId, inputs, sizes }: Appending,
    run: () => Promise<Result>,
  ): Promise<Result> {
    this.#checkRates(payer.accounts);
    const costOf = (added: readonly number[], isFirst: boolean): Amount =>
      plus(entriesCost(contextId, added), isFirst && added.length > 0 ? contextCost(contextId) : nothing);
    const write = {
      cost: costOf(sizes, !this.#knownContexts.has(contextId)),
      added: nothing,
      discount: async (): Promise<void> => {
        const keys = inputs.map(({ idempotencyKey }) => idempotencyKey);
        const mayRepeat = keys.length <= limits.batchEntriesMax && keys.some((key) => key !== "");
        const known = new Set(mayRepeat ? await this.#parts.ledger.storedKeys(contextId, keys) : []);
        const isNew = (key = ""): boolean => !mayRepeat || key === "" || known.size < known.add(key).size;
        const isFirst =
          known.size === 0 && !this.#knownContexts.has(contextId) && (await this.#sizeOf(contextId)) === 0;
        write.cost = costOf(
          sizes.filter((_, i) => isNew(keys[i])),
          isFirst,
        );
      },
    };
    return await this.#spend(payer, write, async () => {
      try {
        const result = await run();
        const receipts: readonly Receipt[] = "sequence" in result ? [result] : result;
        const isFirst = receipts.some(({ sequence, duplicate }) => sequence === 1 && !duplicate);
        write.added = costOf(
          sizes.filter((_, i) => receipts[i]?.duplicate !== true),
          isFirst,
        );
        if (receipts.length > 0) this.#noteContext(contextId);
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
  async load(payer: Payer, input: LoadInput, chunks: AsyncIterable<Uint8Array>): Promise<LoadResult> {
    const { accounts } = payer;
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
        spending = this.#spend(payer, write, run).catch(reject);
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

  spendOnRecord<Result>(
    caller: Caller,
    bytes: number,
    run: () => Promise<Result>,
    kind?: "refusal",
  ): Promise<Result> {
    const accounts = kind === "refusal" ? this.accounts.ofRefusals(caller) : this.accounts.ofRecords(caller);
    const payer = { caller, accounts };
    return this.#spend(payer, ...fixedWrite(recordCost(bytes), run));
  }

  addRecord(caller: Caller, bytes: number): void {
    for (const { total, quota } of this.accounts.ofRecords(caller)) total.add(quota, recordCost(bytes));
  }

  /** Returns how many entries a context has. */
  async #sizeOf(contextId: string): Promise<number> {
    try {
      const { head } = await this.#parts.ledger.describe(contextId);
      this.#noteContext(contextId);
      return head.latest;
    } catch (error) {
      if (error instanceof LedgerError && error.code === "NOT_FOUND") return 0;
      throw error;
    }
  }

  #noteContext(contextId: string): void {
    if (this.#knownContexts.size >= knownContextsMax) this.#knownContexts.clear();
    this.#knownContexts.add(contextId);
  }

  async *#measured(
    accounts: readonly Account[],
    { contextId, allowUnverified }: LoadInput,
    chunks: AsyncIterable<Uint8Array>,
    admit: (cost: Amount) => Promise<void>,
  ): AsyncGenerator<Uint8Array, void> {
    const { clock } = this.#parts;
    const existing = await this.#sizeOf(contextId);
    const reader = createLoadReader({ ...this.#parts, allowUnverified });
    let cost = nothing;
    const measure = async (batches: Iterable<readonly LoadedEntry[]>): Promise<void> => {
      for (const batch of batches) {
        const added = batch.filter(({ sequence }) => sequence > existing);
        cost = plus(
          cost,
          entriesCost(
            contextId,
            added.map(({ bytes }) => bytes),
          ),
        );
        if (added[0]?.sequence === 1) cost = plus(cost, contextCost(contextId));
        // What can never fit does not fill the disk first.
        for (const account of accounts) this.#refuse(account, account.tooMuch(nothing, cost));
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
    { caller, accounts }: Payer,
    write: Write,
    run: () => Promise<Result>,
  ): Promise<Result> {
    const { cost } = write;
    const onRefusal = (account: Account, refusal: LedgerError): void =>
      this.warnings.noteRefusal(account, refusal);
    const beforeClaim = (claiming: Account): Promise<void> =>
      spendInOrder(
        this.accounts.ofClaims(caller, claiming),
        ...fixedWrite(claimCost, () => Promise.resolve()),
        { onRefusal },
      );
    this.#charge(accounts, cost);
    try {
      return await spendInOrder(accounts, write, run, { beforeClaim, onRefusal });
    } catch (error) {
      // Not in `onRefusal`: the writes in line behind a refused claim share its refusal.
      if (error instanceof LedgerError && error.facts.reason === "QUOTA_EXCEEDED") this.#count(error);
      throw error;
    } finally {
      if (write.added.entries !== cost.entries) this.#charge(accounts, minus(write.added, cost));
      for (const account of accounts) this.warnings.checkUsage(account);
    }
  }

  #charge(accounts: readonly Account[], amount: Amount): void {
    const nowMs = this.#parts.clock.monotonicMs();
    for (const account of accounts) account.charge(amount, nowMs);
  }

  /** Throws the refusal with the longest wait, if that is above `graceMs`. */
  #checkRates(accounts: readonly Account[], graceMs = 0): void {
    const nowMs = this.#parts.clock.monotonicMs();
    let longest: { account: Account; refusal: LedgerError | undefined } | undefined;
    for (const account of accounts) {
      const refusal = account.tooSoon(nowMs);
      if ((refusal?.facts.retryAfterMs ?? 0) > (longest?.refusal?.facts.retryAfterMs ?? graceMs))
        longest = { account, refusal };
    }
    if (longest !== undefined) this.#refuse(longest.account, longest.refusal);
  }

  #refuse(account: Account, refusal: LedgerError | undefined): void {
    if (refusal === undefined) return;
    this.#count(refusal);
    this.warnings.noteRefusal(account, refusal);
    throw refusal;
  }

  #count(refusal: LedgerError): void {
    const { field = "" } = refusal.facts;
    this.refusals.set(field, (this.refusals.get(field) ?? 0) + 1);
  }
}

/** Calls `run` once each account has room for the write. */
function spendInOrder<Result>(
  accounts: readonly Account[],
  write: Write,
  run: () => Promise<Result>,
  hooks: SpendHooks,
): Promise<Result> {
  const from = (index: number): Promise<Result> => {
    const account = accounts[index];
    return account?.spend(write, () => from(index + 1), hooks) ?? run();
  };
  return from(0);
}

/** Returns a write whose cost is known, and the function that runs it. */
function fixedWrite<Result>(cost: Amount, run: () => Promise<Result>): [Write, () => Promise<Result>] {
  const write = { cost, added: nothing, discount: () => Promise.resolve() };
  const counted = (): Promise<Result> => {
    write.added = cost;
    return run().catch((error: unknown) => {
      if (!mayBeWritten(error)) write.added = nothing;
      throw error;
    });
  };
  return [write, counted];
}

function mayBeWritten(error: unknown): boolean {
  return (
    error instanceof LedgerError && ["OUTCOME_UNKNOWN", "MIN_COPIES_NOT_REACHED"].includes(error.facts.reason)
  );
}
