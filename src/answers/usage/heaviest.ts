/**
 * Rankings in bounded memory.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";
import { compareCodePoints } from "../../core/entry.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";

export interface Weighted {
  readonly id: string;
  readonly weight: number;
}

/** Equal weights are in the order of the ids, so that the order of counting does not matter. */
export function heaviestFirst(a: Weighted, b: Weighted): number {
  return b.weight - a.weight || compareCodePoints(a.id, b.id);
}

/** The heaviest of the items that it was offered. */
export class Top<Item extends Weighted> {
  readonly items: Item[] = [];
  readonly #size: number;

  constructor(size: number) {
    this.#size = size;
  }

  offer(item: Item): void {
    const { items } = this;
    if (items.length === this.#size && heaviestFirst(item, items.at(-1) ?? item) >= 0) return;
    const place = firstIndexWhere(items.length, (at) => heaviestFirst(item, items[at] ?? item) < 0);
    items.splice(place, 0, item);
    if (items.length > this.#size) items.pop();
  }
}

interface Shard<Group> {
  readonly groups: Map<string, Group>;
  bytes: number;
}

const groupBytes = 300;
/** Each is thinned out by itself, so that this never takes long. */
const shardCount = 16;

/** Groups by key. When their memory is used up, the lighter half is forgotten, and a key that comes again begins anew. */
export class HeaviestGroups<Group extends Weighted> {
  /** An estimate of its memory. */
  bytes = 0;
  size = 0;
  hasForgotten = false;
  readonly #bytesMax: number;
  readonly #newGroup: (key: string) => Group;
  readonly #shards: (Shard<Group> | undefined)[] = [];

  constructor(bytesMax: number, newGroup: (key: string) => Group) {
    this.#bytesMax = bytesMax;
    this.#newGroup = newGroup;
  }

  groupOf(key: string): Group {
    return this.#groupIn(Bun.hash.xxHash32(key) % shardCount, key, this.#bytesMax / shardCount);
  }

  #groupIn(place: number, key: string, shardBytesMax: number): Group {
    const shard = (this.#shards[place] ??= {
      groups: new Map<string, Group>(),
      bytes: 0,
    });
    const known = shard.groups.get(key);
    if (known !== undefined) return known;
    if (shard.bytes > shardBytesMax) this.#forgetLighterHalf(shard);
    this.#account(shard, key, 1);
    return shard.groups.getOrInsert(key, this.#newGroup(key));
  }

  merge(other: HeaviestGroups<Group>, add: (sum: Group, group: Group) => void): void {
    for (let place = 0; place < shardCount; place += 1)
      this.#mergeShard(other, place, add, this.#bytesMax / shardCount);
  }

  /**
   * Adds the last groups, and keeps only those that `top(size)` may return. It takes one shard after the other, so each can use all
   * the memory.
   */
  async mergeLast(
    others: readonly HeaviestGroups<Group>[],
    add: (sum: Group, group: Group) => void,
    size: number,
    slot: ScanSlot,
  ): Promise<void> {
    for (let place = 0; place < shardCount; place += 1) {
      for (const other of others) {
        if (slot.mustPause) await slot.pause();
        this.#mergeShard(other, place, add, this.#bytesMax);
      }
      const shard = this.#shards[place];
      if (shard !== undefined) this.#keepHeaviest(shard, size);
    }
  }

  #mergeShard(
    other: HeaviestGroups<Group>,
    place: number,
    add: (sum: Group, group: Group) => void,
    shardBytesMax: number,
  ): void {
    this.hasForgotten ||= other.hasForgotten;
    other.#shards[place]?.groups.forEach((group, key) =>
      add(this.#groupIn(place, key, shardBytesMax), group),
    );
  }

  #keepHeaviest(shard: Shard<Group>, size: number): void {
    const top = new Top<Group>(size);
    shard.groups.forEach((group) => top.offer(group));
    const kept = new Set(top.items);
    shard.groups.forEach((group, key) => {
      if (!kept.has(group)) this.#remove(shard, key);
    });
  }

  #remove(shard: Shard<Group>, key: string): void {
    shard.groups.delete(key);
    this.#account(shard, key, -1);
  }

  top(size: number): Group[] {
    const top = new Top<Group>(size);
    for (const shard of this.#shards) shard?.groups.forEach((group) => top.offer(group));
    return top.items;
  }

  #forgetLighterHalf(shard: Shard<Group>): void {
    const ranked = Array.from(shard.groups, ([key, { weight }]) => ({ key, weight }));
    ranked.sort((a, b) => b.weight - a.weight);
    for (const { key } of ranked.slice(ranked.length >> 1)) this.#remove(shard, key);
    this.hasForgotten = true;
  }

  #account(shard: Shard<Group>, key: string, change: 1 | -1): void {
    const bytes = change * (groupBytes + 2 * key.length);
    shard.bytes += bytes;
    this.bytes += bytes;
    this.size += change;
  }
}
