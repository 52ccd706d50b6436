/**
 * Remembers the known copies that an erasure has left. What led to them is erased, so its repetition finds them only here.
 *
 * @module
 */

import { causeOf } from "../../../record/erasure/erasures.ts";
import type { LinkParts } from "../links/link-recorder.ts";
import { LinkStore } from "../links/link-store.ts";
import { hasContents, type KnownCopy } from "../model/parts.ts";
import type { ErasurePort, RememberedCopy, StayingCopies, UnconfirmedRecord } from "../model/port.ts";

/** `sequence` is the end of the range. */
type StoredCopy = UnconfirmedRecord & Pick<KnownCopy, "kind"> & { readonly from: number };

export class ServerStayingCopies implements StayingCopies {
  readonly #store: LinkStore;
  readonly #port: ErasurePort;

  constructor({ ledger, erasures }: LinkParts, port: ErasurePort) {
    this.#store = new LinkStore(ledger, erasures);
    this.#port = port;
  }

  async recall(subject: string): Promise<RememberedCopy[]> {
    const stored = await this.#unlessFailed(() => this.#read(subject));
    return (stored ?? []).filter(({ isLeft }) => isLeft).map(({ copy }) => copy);
  }

  async remember(subject: string, copies: readonly RememberedCopy[]): Promise<RememberedCopy[]> {
    const left = new Map(copies.map((copy) => [placeOf(copy), copy]));
    await this.#unlessFailed(async () => {
      const stored = await this.#read(subject);
      const known = new Set(stored.map(({ copy }) => placeOf(copy)));
      for (const [place, { from, to, ...rest }] of left) {
        const record: StoredCopy = { ...rest, from: Number(from), sequence: Number(to) };
        if (!known.has(place)) await this.#store.addUnconfirmed(keyOf(subject), record);
      }
      for (const { copy, isLeft } of stored) if (isLeft) left.getOrInsert(placeOf(copy), copy);
      const gone = stored.filter(({ isLeft }) => !isLeft).map(({ sequence }) => BigInt(sequence));
      await this.#store.eraseUnconfirmed(gone, this.#port.signal);
    });
    return [...left.values()];
  }

  async #read(subject: string): Promise<{ copy: RememberedCopy; sequence: number; isLeft: boolean }[]> {
    return await Array.fromAsync(await this.#store.unconfirmedOf(keyOf(subject)), async (stored) => {
      const { from, sequence: to, ...rest } = stored.record as StoredCopy;
      const copy = { ...rest, from: BigInt(from), to: BigInt(to) };
      return { copy, sequence: stored.sequence, isLeft: await this.#isLeft(copy) };
    });
  }

  #isLeft({ contextId, from, to }: KnownCopy): Promise<boolean> {
    return this.#port.unrestricted().read(async (outlines) => {
      for await (const entry of outlines.entries(contextId, from - 1n))
        if (entry.sequence > to || hasContents(entry)) return entry.sequence <= to;
      return false;
    });
  }

  async #unlessFailed<Result>(work: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await work();
    } catch (error) {
      this.#port.signal.throwIfAborted();
      const cause = causeOf(error);
      this.#port.gaps.add(`the copies that stay could not be checked (${cause}); repeat the erasure`);
      return undefined;
    }
  }
}

/** No subject of an unconfirmed erasure begins like this. */
function keyOf(subject: string): string {
  return `\0copies\0${subject}`;
}

function placeOf({ contextId, from, to }: KnownCopy): string {
  return `${from} ${to} ${contextId}`;
}
