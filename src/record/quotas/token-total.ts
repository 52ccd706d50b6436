/**
 * What a token has written. A server claims an amount before it writes, with an entry in the token's context of usage. A claim counts
 * if it fits its limit after the claims before it, so all servers agree on it without a lock, and a crash can only lose what was
 * claimed and not used.
 *
 * @module
 */

import { serverAuthor } from "../access/records.ts";
import { usagePrefix } from "../../core/own-contexts.ts";
import type { Quota } from "../../core/quota.ts";
import { jsonIfValid } from "../../core/unless-thrown.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { appendOwnRecord, OwnContextReader, type PagesSince } from "../own-contexts/own-context.ts";
import type { Total } from "./account.ts";
import {
  type Amount,
  amountOf,
  exceeded,
  isNothing,
  minus,
  nothing,
  plus,
  type Unit,
  units,
} from "./amount.ts";

/** A server claims ahead this part of the limit, and at most that part of what is left of it. */
const aheadOfLimit = 1 / 1024;
const aheadOfRoom = 1 / 16;

/** Each claim takes disk itself, so a small limit of overhead is claimed in steps of this size. */
const overheadAheadMin = 8 * 1024;

const key = "claimed";

/** The payload of an entry. Negative amounts are given back. */
interface Claim extends Amount {
  readonly limit: Quota;
}

export class TokenTotal implements Total {
  readonly id: string;
  readonly #contextId: string;
  readonly #ledger: Pick<LedgerApi, "append" | "get">;
  readonly #reader: OwnContextReader;
  /** By all servers, up to the position of `#reader`. */
  #claimed = nothing;
  /** Claimed by this server, and not used yet. */
  #held = nothing;
  #returning: Promise<unknown> = Promise.resolve();

  constructor(tokenId: string, ledger: Pick<LedgerApi, "append" | "get">) {
    this.id = tokenId;
    this.#contextId = `${usagePrefix}${tokenId}`;
    this.#ledger = ledger;
    this.#reader = new OwnContextReader(ledger, this.#contextId);
  }

  get used(): Amount {
    return minus(this.#claimed, this.#held);
  }

  covers(quota: Quota, wanted: Amount): boolean {
    return (
      units.every((unit) => quota[unit] === undefined || wanted[unit] <= this.#held[unit]) &&
      exceeded(quota, this.used, wanted) === undefined
    );
  }

  async provide(quota: Quota, wanted: () => Amount, beforeClaim?: () => Promise<void>): Promise<void> {
    await this.#returning;
    await this.#read(0);
    while (!this.covers(quota, wanted()) && exceeded(quota, this.used, wanted()) === undefined) {
      await beforeClaim?.();
      const amount = amountOf((unit) => {
        const missing = wanted()[unit] - this.#held[unit];
        return quota[unit] === undefined
          ? 0
          : Math.max(0, missing + this.#ahead(quota, unit, Math.max(0, missing)));
      });
      await this.#read(await this.#append({ ...amount, limit: quota }));
    }
  }

  add(quota: Quota, added: Amount): void {
    this.#held = amountOf((unit) => this.#held[unit] - (quota[unit] === undefined ? 0 : added[unit]));
  }

  /** Tells if more is held than a server claims ahead, as after a write that failed, or if as much is used without a claim. */
  hasSurplus(quota: Quota): boolean {
    return units.some((unit) => Math.abs(this.#held[unit]) > stepOf(quota, unit));
  }

  /** Gives back what is held. No write may be under way. Never rejects: the amount stays claimed then. */
  async giveBack(): Promise<void> {
    const held = this.#held;
    this.#held = nothing;
    if (!isNothing(held))
      this.#returning = this.#append({ ...minus(nothing, held), limit: {} }).catch(() => {});
    await this.#returning;
  }

  #ahead(quota: Quota, unit: Unit, missing: number): number {
    const limit = quota[unit] ?? 0;
    return Math.floor(Math.min(stepOf(quota, unit), aheadOfRoom * (limit - this.#claimed[unit] - missing)));
  }

  #append(claim: Claim): Promise<number> {
    return appendOwnRecord(this.#ledger, this.#contextId, { key, value: claim, author: serverAuthor });
  }

  /** Reads new claims. The one at `ownSequence` is this server's. */
  async #read(ownSequence: number): Promise<void> {
    const collect = async (since: PagesSince, isRestart: boolean): Promise<void> => {
      let claimed = isRestart ? nothing : this.#claimed;
      let granted = nothing;
      for await (const { entries } of since(key)) {
        for (const { sequence, payload } of entries) {
          const claim = claimOf(payload);
          if (claim === undefined || exceeded(claim.limit, claimed, claim) !== undefined) continue;
          claimed = plus(claimed, claim);
          if (sequence === ownSequence) granted = claim;
        }
      }
      this.#claimed = claimed;
      this.#held = plus(isRestart ? nothing : this.#held, granted);
    };
    await this.#reader.readNew(collect, { minSequence: ownSequence });
  }
}

/** Returns the most that a server claims ahead. */
function stepOf(quota: Quota, unit: Unit): number {
  return Math.max(aheadOfLimit * (quota[unit] ?? 0), unit === "overhead" ? overheadAheadMin : 0);
}

/** Returns undefined for anything else, which a released version may have let a client append. */
function claimOf(payload: Uint8Array): Claim | undefined {
  // The claims of released versions have only entries and bytes.
  const claim = { contexts: 0, overhead: 0, ...(jsonIfValid(payload) as object) } as Claim;
  const isValid = units.every((unit) => Number.isSafeInteger(claim[unit]));
  return isValid ? { ...claim, limit: { ...claim.limit } } : undefined;
}
