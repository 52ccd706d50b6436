/**
 * What a token has written. A server claims an amount before it writes, with an entry in the token's context of usage. A claim counts
 * if it fits its limit after the claims before it, so all servers agree on it without a lock, and a crash can only lose what was
 * claimed and not used.
 *
 * @module
 */

import { serverAuthor } from "../access/records.ts";
import { usagePrefix } from "../core/own-contexts.ts";
import { LedgerError } from "../core/errors.ts";
import type { Quota } from "../core/quota.ts";
import { decodeUtf8, encodeUtf8 } from "../core/utf8.ts";
import { decodeStored } from "../ledger/data-loss.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { Total } from "./account.ts";
import { type Amount, amountOf, exceeded, minus, nothing, plus, type Unit, units } from "./amount.ts";

/** A server claims ahead this part of the limit, and at most that part of what is left of it. */
const aheadOfLimit = 1 / 1024;
const aheadOfRoom = 1 / 16;

const key = "claimed";

/** The payload of an entry. Negative amounts are given back. */
interface Claim extends Amount {
  readonly limit: Quota;
}

export class TokenTotal implements Total {
  readonly #contextId: string;
  readonly #ledger: Pick<LedgerApi, "append" | "get">;
  /** By all servers, up to `#cursor`. */
  #claimed = nothing;
  #cursor: Uint8Array = new Uint8Array();
  /** Claimed by this server, and not used yet. */
  #held = nothing;
  #returning: Promise<unknown> = Promise.resolve();

  constructor(tokenId: string, ledger: Pick<LedgerApi, "append" | "get">) {
    this.#contextId = `${usagePrefix}${tokenId}`;
    this.#ledger = ledger;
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

  async provide(quota: Quota, wanted: () => Amount): Promise<void> {
    await this.#returning;
    await this.#read(0);
    while (!this.covers(quota, wanted()) && exceeded(quota, this.used, wanted()) === undefined) {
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

  /** Tells if more is held than a server claims ahead, as after a write that failed. */
  hasSurplus(quota: Quota): boolean {
    return units.some((unit) => this.#held[unit] > aheadOfLimit * (quota[unit] ?? 0));
  }

  /** Gives back what is held. No write may be under way. Never rejects: the amount stays claimed then. */
  async giveBack(): Promise<void> {
    const held = this.#held;
    this.#held = nothing;
    if (units.some((unit) => held[unit] !== 0))
      this.#returning = this.#append({ ...minus(nothing, held), limit: {} }).catch(() => {});
    await this.#returning;
  }

  #ahead(quota: Quota, unit: Unit, missing: number): number {
    const limit = quota[unit] ?? 0;
    return Math.floor(Math.min(aheadOfLimit * limit, aheadOfRoom * (limit - this.#claimed[unit] - missing)));
  }

  async #append(claim: Claim): Promise<number> {
    const payload = encodeUtf8(JSON.stringify(claim));
    const input = { key, payload, metadata: [], receivedLamport: 0n, idempotencyKey: crypto.randomUUID() };
    return (await this.#ledger.append(this.#contextId, input, { minCopies: 0, author: serverAuthor }))
      .sequence;
  }

  /** Reads new claims. The one at `ownSequence` is this server's. */
  async #read(ownSequence: number): Promise<void> {
    const range = {
      contextId: this.#contextId,
      key,
      afterSequence: 0n,
      limit: 1000,
      maxBytes: 1 << 20,
      minSequence: BigInt(ownSequence),
    };
    try {
      for (let more = true; more;) {
        const page = await this.#ledger.get({ ...range, resumeToken: this.#cursor });
        const claims = page.entries.map((row) => ({
          sequence: row.sequence,
          claim: claimOf(decodeStored(row).payload),
        }));
        for (const { sequence, claim } of claims) {
          if (claim === undefined || exceeded(claim.limit, this.#claimed, claim) !== undefined) continue;
          this.#claimed = plus(this.#claimed, claim);
          if (sequence === ownSequence) this.#held = plus(this.#held, claim);
        }
        this.#cursor = page.resumeToken;
        more = page.more;
      }
    } catch (error) {
      const isOtherHistory = error instanceof LedgerError && ["ABORTED", "OUT_OF_RANGE"].includes(error.code);
      if (!isOtherHistory || this.#cursor.length === 0) throw error;
      [this.#cursor, this.#claimed, this.#held] = [new Uint8Array(), nothing, nothing];
      await this.#read(ownSequence);
    }
  }
}

/** Returns undefined for anything else, which a released version may have let a client append. */
function claimOf(payload: Uint8Array): Claim | undefined {
  try {
    const claim = JSON.parse(decodeUtf8(payload)) as Claim;
    return units.every((unit) => Number.isSafeInteger(claim[unit]))
      ? { ...claim, limit: { ...claim.limit } }
      : undefined;
  } catch {
    return undefined;
  }
}
