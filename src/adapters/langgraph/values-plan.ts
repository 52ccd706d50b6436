/**
 * Decides which stored pieces the large values of one checkpoint name, and which entries they add.
 *
 * @module
 */

import type { NewValue } from "../../client/index.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import { type Chain, earliest, keysOf, type Match, matchedLength, matchesAt } from "./chains.ts";
import type { ChannelValues, ValueKeys } from "./channel-values.ts";
import { isRandomized } from "./digests.ts";
import { entryOf, keyOf, type Namespace, randomName, sendsChannel } from "./layout.ts";
import { isList, type Piece } from "./piece-cache.ts";
import { growthOf } from "./pieces.ts";
import type { Serialized, SerializedSnapshot } from "./serialize.ts";
import { shareLists } from "./share-lists.ts";
import { savedBytesMin } from "./shared-value.ts";

/** The channels that may have a shared value. They are empty at the end of a run, so an older saver can continue from there. */
const inputChannels: ReadonlySet<string> = new Set(["__start__", sendsChannel]);

export interface LargeValue extends SerializedSnapshot {
  /** As in the parent checkpoint. */
  readonly hasSameVersion: boolean;
}

/** The stored pieces that a checkpoint may name. */
export interface Base {
  readonly parent?: { readonly sequence: bigint; readonly valueKeys: ValueKeys } | undefined;
  readonly chains: readonly Chain[];
}

export class ValuesPlan {
  /** To be appended before the checkpoint. */
  readonly entries: NewValue[] = [];
  /** The `values` of the checkpoint's entry. */
  readonly named = new Map<string, readonly string[]>();
  /** The same without shared values. */
  readonly valueKeys = new Map<string, readonly string[]>();
  /** An erasure that is recorded after this sequence may have removed a named entry. Undefined if all of them are new. */
  since: bigint | undefined;

  readonly #known: ChannelValues;
  readonly #namespace: Namespace;
  readonly #base: Base;
  readonly #newPieces: Piece[] = [];
  readonly #ownChains: Chain[] = [];
  /** A checkpoint names no key twice. */
  readonly #namedKeys = new Set<string>();
  /** The keys that its channels have in the parent, which no other channel may take from them. */
  readonly #owners = new Map<string, string>();

  constructor(known: ChannelValues, namespace: Namespace, base: Base) {
    this.#known = known;
    this.#namespace = namespace;
    this.#base = base;
  }

  async addAll(values: readonly LargeValue[]): Promise<void> {
    const isInput = ({ channel }: LargeValue): boolean =>
      this.#namespace.sharesLists === true && inputChannels.has(channel);
    for (const { channel } of values) {
      // A state is read with its channels in this order.
      this.named.set(channel, []);
      for (const key of this.#parentKeys(channel)) this.#owners.set(key, channel);
    }
    for (const value of values) if (!isInput(value)) await this.#addPlain(value);
    for (const value of values.filter(isInput))
      if (!(await this.#addShared(value))) await this.#addPlain(value);
  }

  /** Caches the new pieces once the checkpoint is stored, in place of those that they replace. */
  acknowledge(sequence: bigint): void {
    const { pieces, chains } = this.#known;
    const namespace = this.#namespace;
    for (const piece of this.#newPieces) pieces.set(namespace, piece);
    this.#known.addChains(namespace, sequence, this.valueKeys);
    for (const key of this.#owners.keys())
      if (!this.#namedKeys.has(key) && !this.#isBorrowed(key) && !chains.includes(namespace, key))
        pieces.delete(namespace, key);
  }

  /** Returns false if the value has no list to share. */
  async #addShared({ channel, serialized }: LargeValue): Promise<boolean> {
    if (typeof serialized !== "string" || !this.#known.deltaGraphs.allowsSharedValues(this.#namespace))
      return false;
    const sharing = shareLists(serialized, [...this.#ownChains, ...this.#base.chains], this.#namedKeys);
    if (sharing === undefined) return false;
    this.since = earliest(this.since, sharing.since);
    this.#name(channel, [...sharing.addedKeys, await this.#addEntry(channel, sharing.serialized)]);
    return true;
  }

  async #addPlain(value: LargeValue): Promise<void> {
    const keys = await this.#planPlain(value);
    this.#name(value.channel, keys);
    this.valueKeys.set(value.channel, keys);
    await this.#known.digests.add(this.#namespace, keys, value.serialized);
  }

  async #planPlain(large: LargeValue): Promise<readonly string[]> {
    const { channel, value, serialized, hasSameVersion } = large;
    const namespace = this.#namespace;
    const parentKeys = this.#parentKeys(channel);
    const earlier = parentKeys.some((key) => this.#namedKeys.has(key)) ? [] : parentKeys;
    const pieces = this.#known.pieces.leading(namespace, earlier);
    const own = matchOf(typeof serialized === "string" ? serialized : "", {
      pieces,
      sequence: this.#base.parent?.sequence,
    });
    if (earlier.length > 0) {
      // The version does not show a change in place.
      const isUnchanged =
        typeof serialized === "string" && pieces.length === earlier.length
          ? isWhole(serialized, own, earlier.length)
          : await this.#known.digests.matches(namespace, earlier, serialized);
      if (isUnchanged || (hasSameVersion && (await isRandomized(namespace, value)))) {
        this.since = earliest(this.since, own.sequence);
        this.#ownChains.push({ pieces, sequence: undefined });
        return earlier;
      }
    }
    if (typeof serialized !== "string") return [await this.#addEntry(channel, serialized)];
    return await this.#extend(channel, serialized, this.#bestMatch(channel, serialized, own));
  }

  #bestMatch(channel: string, text: string, own: Match): Match {
    if (!isList(text)) return own;
    const isFree = ({ key }: Piece): boolean =>
      !this.#namedKeys.has(key) && (this.#owners.get(key) ?? channel) === channel;
    return matchesAt(text, 0, this.#base.chains)
      .filter((match) => matchedLength(match) >= savedBytesMin && match.pieces.every(isFree))
      .reduce((best, match) => (hasLongerPieces(match, best) ? match : best), own);
  }

  async #extend(channel: string, text: string, match: Match): Promise<string[]> {
    const borrowed = match.pieces.findLastIndex(({ key }) => this.#isBorrowed(key)) + 1;
    const { kept, added } = growthOf(text, match.texts, borrowed);
    const pieces = match.pieces.slice(0, kept);
    if (kept > 0) this.since = earliest(this.since, match.sequence);
    if (added !== undefined) {
      const payload = encodeUtf8(added);
      const key = await this.#addEntry(channel, ["json", payload]);
      // A slice of the text would keep all of it in memory.
      const piece = { key, text: kept === 0 ? text : decodeUtf8(payload), bytes: payload.length };
      this.#newPieces.push(piece);
      pieces.push(piece);
    }
    this.#ownChains.push({ pieces, sequence: undefined });
    return keysOf({ pieces });
  }

  /** The root graph treats all pieces as its own, because it outlives the runs of its subgraphs. */
  #isBorrowed(key: string): boolean {
    const { name } = this.#namespace;
    return name !== "" && !key.startsWith(`value:${name}:`);
  }

  #parentKeys(channel: string): readonly string[] {
    return this.#base.parent?.valueKeys.get(channel) ?? [];
  }

  async #addEntry(channel: string, serialized: Serialized): Promise<string> {
    const key = `${await keyOf("value", this.#namespace, channel)}:${randomName()}`;
    this.entries.push(entryOf(key, serialized));
    return key;
  }

  #name(channel: string, keys: readonly string[]): void {
    this.named.set(channel, keys);
    for (const key of keys) this.#namedKeys.add(key);
  }
}

/** The pieces of anything but a list are left for `growthOf` to compare. */
function matchOf(text: string, chain: Chain): Match {
  const [match] = isList(text) ? matchesAt(text, 0, [chain]) : [];
  return match ?? { ...chain, texts: chain.pieces.map((piece) => piece.text) };
}

function isWhole(text: string, { texts }: Match, count: number): boolean {
  const { kept, added } = growthOf(text, texts);
  return kept === count && added === undefined;
}

/** The first pieces that differ in length decide. The longest match could undo a merge, which the next step would then repeat. */
function hasLongerPieces(a: Match, b: Match): boolean {
  for (const [at, { length }] of a.texts.entries()) {
    const otherLength = b.texts[at]?.length ?? 0;
    if (length !== otherLength) return length > otherLength;
  }
  return false;
}
