import type { Holder } from "../../core/shared-pool.ts";

/** The key of a holder's own items, beside the ids of the tokens that it issued. */
const ownItems = Symbol("own items");

type Key = string | typeof ownItems;

/** Waiting items. Callers take turns at each level of issuers, so a caller gains no turns by issuing tokens. */
export class FairLine<Item> {
  /** In the order of their turns. None is empty. */
  readonly #branches = new Map<Key, FairLine<Item>>();
  /** Only a leaf has any. */
  readonly #items = new Set<Item>();

  add(holder: Holder, item: Item): void {
    this.#add(pathOf(holder), item);
  }

  /** Returns false if the item is not waiting. */
  remove(holder: Holder, item: Item): boolean {
    return this.#remove(pathOf(holder), item);
  }

  /** Removes and returns the oldest item of the caller whose turn it is. */
  take(): Item | undefined {
    for (const item of this.#items) {
      this.#items.delete(item);
      return item;
    }
    for (const [key, branch] of this.#branches) {
      const item = branch.take();
      this.#branches.delete(key);
      if (!branch.#isEmpty) this.#branches.set(key, branch);
      return item;
    }
    return undefined;
  }

  #add([key, ...rest]: readonly Key[], item: Item): void {
    if (key === undefined) this.#items.add(item);
    else this.#branches.getOrInsertComputed(key, () => new FairLine()).#add(rest, item);
  }

  #remove([key, ...rest]: readonly Key[], item: Item): boolean {
    if (key === undefined) return this.#items.delete(item);
    const branch = this.#branches.get(key);
    if (branch === undefined || !branch.#remove(rest, item)) return false;
    if (branch.#isEmpty) this.#branches.delete(key);
    return true;
  }

  get #isEmpty(): boolean {
    return this.#items.size + this.#branches.size === 0;
  }
}

function pathOf(holder: Holder): Key[] {
  const path: Key[] = [ownItems];
  for (let each: Holder | undefined = holder; each !== undefined; each = each.maker) path.unshift(each.id);
  return path;
}
