/**
 * Holds the whole commit order against the heads of all contexts, in constant memory.
 *
 * Each change adds a hash of its context at the size `through` to a sum, and takes away the hash at the size `after`. If the changes of
 * a context form a chain from 0 to its head, only the hash of that head remains.
 *
 * @module
 */

import { compareCodePoints } from "../../core/entry.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import type { OrderedChange, Store } from "../ledger/store-port.ts";
import { orderRemedy, startOf } from "../store/order-damage.ts";

export type AuditedStore = Pick<Store, "order" | "changes" | "list">;

/** Is told how many rows were read. Resolves with false to end the audit without a finding. */
export type AuditPace = (rows: number) => Promise<boolean>;

const pageRows = 1000;

/** Returns what is wrong with the order, if anything. The store may be written meanwhile. Rejects with StoreError. */
export async function orderFault(
  store: AuditedStore,
  pace: AuditPace = () => Promise.resolve(true),
): Promise<string | undefined> {
  const order = await store.order();
  const audit = new OrderAudit(store);
  while (audit.position < order.end) {
    const { changes, end } = await audit.nextPage();
    for (const change of changes) audit.addChange(change);
    if (end < order.end || !(await pace(changes.length))) return undefined;
  }
  for (let after: string | undefined = ""; after !== undefined;) {
    after = await audit.subtractHeads(after);
    if (after !== undefined && !(await pace(pageRows))) return undefined;
  }
  // A database that has lost commits meanwhile has another order.
  if (audit.isBalanced || !sameBytes((await store.order()).id, order.id)) return undefined;
  return `the commit order does not fit the heads of the contexts, so followers may miss entries; ${orderRemedy}`;
}

class OrderAudit {
  /** Changes up to here are read. */
  position = 0;
  readonly #store: AuditedStore;
  #sum = 0;
  #hasGap = false;

  constructor(store: AuditedStore) {
    this.#store = store;
  }

  get isBalanced(): boolean {
    return this.#sum === 0 && !this.#hasGap;
  }

  /** The first change lacks what was read of it before it grew. */
  async nextPage(): Promise<{ changes: OrderedChange[]; end: number }> {
    const page = await this.#store.changes({ after: this.position, prefix: "", limit: pageRows });
    const changes = page.changes.map((change, index) => {
      const known = this.position - startOf(change);
      this.#hasGap ||= known < 0 || (known > 0 && index > 0);
      this.position = change.position;
      return known > 0 ? { ...change, after: change.after + known } : change;
    });
    this.#hasGap ||= this.position !== page.searched;
    this.position = page.searched;
    return { changes, end: page.end };
  }

  addChange({ contextId, after, through }: OrderedChange): void {
    this.#sum = (this.#sum + sizeHash(contextId, through) - sizeHash(contextId, after)) | 0;
  }

  /** Takes one page of heads out of the sum. Returns its last id, or undefined if no page follows. */
  async subtractHeads(after: string): Promise<string | undefined> {
    const contexts = await this.#store.list({ prefix: "", startAfter: after, limit: pageRows });
    const last = contexts[pageRows - 1]?.contextId;
    const sizes = new Map(contexts.map(({ contextId, head }) => [contextId, head.latest]));
    // Commits since the last page. The contexts of earlier pages are settled, and those of this page get the size that the order has.
    for (let end = Infinity; this.position < end;) {
      const page = await this.nextPage();
      end = Math.min(end, page.end);
      for (const change of page.changes) {
        if (!isAfter(change.contextId, after)) continue;
        this.addChange(change);
        if (last === undefined || !isAfter(change.contextId, last))
          sizes.set(change.contextId, change.through);
      }
    }
    for (const [contextId, size] of sizes) this.#sum = (this.#sum - sizeHash(contextId, size)) | 0;
    // Ids that are out of order could lead round and round.
    return last !== undefined && isAfter(last, after) ? last : undefined;
  }
}

function isAfter(id: string, other: string): boolean {
  return compareCodePoints(id, other) > 0;
}

/** Returns 32 bits, and 0 for the size 0. */
function sizeHash(contextId: string, size: number): number {
  if (size === 0) return 0;
  let hash = mix(mix(size | 0) ^ (size / 2 ** 32));
  for (let index = 0; index < contextId.length; index += 1) hash = mix(hash ^ contextId.charCodeAt(index));
  return hash;
}

function mix(value: number): number {
  const product = Math.imul(value + 1, 0x9e3779b1);
  return product ^ (product >>> 15);
}
