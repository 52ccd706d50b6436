/**
 * Rankings in bounded memory.
 *
 * @module
 */

import { firstIndexWhere } from "../core/bisect.ts";

export interface Weighted {
  readonly weight: number;
}

/** The heaviest of the items that it was offered. Of equal ones the earlier comes first. */
export class Top<Item extends Weighted> {
  readonly items: Item[] = [];
  readonly #size: number;

  constructor(size: number) {
    this.#size = size;
  }

  offer(item: Item): void {
    const { items } = this;
    const { weight } = item;
    if (items.length === this.#size && weight <= (items.at(-1)?.weight ?? weight)) return;
    const place = firstIndexWhere(items.length, (at) => (items[at]?.weight ?? weight) < weight);
    items.splice(place, 0, item);
    if (items.length > this.#size) items.pop();
  }
}

const groupBytes = 300;

/** Groups by key. When their memory is used up, the lighter half is forgotten, and a key that comes again begins anew. */
export class HeaviestGroups<Group extends Weighted> {
  /** An estimate of its memory. */
  bytes = 0;
  hasForgotten = false;
  readonly #bytesMax: number;
  readonly #groups = new Map<string, Group>();

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get size(): number {
    return this.#groups.size;
  }

  get(key: string): Group | undefined {
    return this.#groups.get(key);
  }

  /** Takes a key that it lacks. */
  add(key: string, group: Group): Group {
    if (this.bytes > this.#bytesMax) this.#forgetLighterHalf();
    this.#groups.set(key, group);
    this.bytes += bytesOf(key);
    return group;
  }

  top(size: number): Group[] {
    const top = new Top<Group>(size);
    for (const group of this.#groups.values()) top.offer(group);
    return top.items;
  }

  #forgetLighterHalf(): void {
    const weights = new Float64Array(this.#groups.size);
    let at = 0;
    this.#groups.forEach(({ weight }) => (weights[at++] = weight));
    const middle = weights.length >> 1;
    const median = weights.sort()[middle] ?? 0;
    let tiesLeft = middle + 1 - weights.indexOf(median);
    this.#groups.forEach(({ weight }, key) => {
      if (weight > median || (weight === median && tiesLeft === 0)) return;
      if (weight === median) tiesLeft -= 1;
      this.#groups.delete(key);
      this.bytes -= bytesOf(key);
    });
    this.hasForgotten = true;
  }
}

function bytesOf(key: string): number {
  return groupBytes + 2 * key.length;
}
