/**
 * The changed contexts of one store, from its commit order.
 *
 * @module
 */

import { hex } from "../../core/hex.ts";
import { refused } from "../../core/reasons.ts";
import { changedRanges } from "../derived/change-ranges.ts";
import type { IndexSource } from "../derived/index-parts.ts";
import { fitsOrder, followsOrder, markAt, type OrderPlace } from "../derived/position-mark.ts";
import type { ChangePage, CommitOrder, OrderedChange } from "../../record/ledger/store-port.ts";
import { delay } from "../../system/tasks/delay.ts";
import type { CatalogFeed, FeedPage, PageSize } from "./catalog-parts.ts";
import { inertContexts } from "./inert-changes.ts";

export interface StoreFeedParts extends IndexSource {
  /** As `Ledger.readableSizeOf`. */
  readonly readableSizeOf: (contextId: string) => number | undefined;
}

export interface StoredChanges extends Pick<FeedPage, "position" | "behind"> {
  readonly changes: readonly OrderedChange[];
}

const pageChanges: Readonly<Record<PageSize, number>> = { small: 32, medium: 64, large: 512 };
/** A page goes on over changes of the same few contexts. */
const readsPerPageMax = 16;
/** The file is read on the thread of appends, and checks each change: about a millisecond. */
const changesPerFileRead = 64;
const commitEndMsMax = 1000;

export class StoreFeed implements CatalogFeed {
  readonly #parts: StoreFeedParts;
  /** The end of the last page. While the stored catalog has this position, the store has not gone back behind it. */
  #lastPosition: string | undefined;

  constructor(parts: StoreFeedParts) {
    this.#parts = parts;
  }

  async page(after: string, size?: PageSize): Promise<FeedPage | undefined> {
    const pageSize = this.#parts.others === undefined ? size : "large";
    const page = await changesAfter(this.#parts, after, pageSize, after === this.#lastPosition);
    this.#lastPosition = page?.position;
    return page && (await this.#feedPageOf(page));
  }

  async replay(after: string): Promise<FeedPage | undefined> {
    const page = await changesAfter(this.#parts, after);
    return page && (await this.#feedPageOf(page));
  }

  async #feedPageOf(page: StoredChanges): Promise<FeedPage> {
    const latest = new Map(page.changes.map((change) => [change.contextId, change]));
    await this.#untilVisible([...latest.values()]);
    const inertAmong = (contextIds: readonly string[]): Promise<string[]> => {
      const asked = new Set(contextIds);
      const changes = page.changes.filter(({ contextId }) => asked.has(contextId));
      return inertContexts(this.#parts, changedRanges(changes).added);
    };
    return { contextIds: [...latest.keys()], inertAmong, position: page.position, behind: page.behind };
  }

  async behind(after: string): Promise<number> {
    const order = await this.#parts.store.order();
    const place = placeOf(after, order);
    return order.end - (fitsOrder(place, order) ? place.position : 0);
  }

  /** A file is ahead of the ledger while a commit ends. On a shared database each read asks for the head. */
  async #untilVisible(changes: readonly OrderedChange[]): Promise<void> {
    const { others, readableSizeOf, clock } = this.#parts;
    if (others !== undefined) return;
    const isHidden = ({ contextId, through }: OrderedChange): boolean =>
      (readableSizeOf(contextId) ?? through) < through;
    for (let waitedMs = 0; changes.some(isHidden); waitedMs += 1) {
      if (waitedMs === commitEndMsMax) throw refused("STORAGE_RESTARTING", "a commit has not ended");
      await (waitedMs === 0 ? clock.yield() : delay(clock, 1));
    }
  }
}

/** Returns the changes of one page, whether reads see them or not; undefined if the position is not of this history. */
export async function changesAfter(
  source: IndexSource,
  after: string,
  size: PageSize = "large",
  isMarkChecked = false,
): Promise<StoredChanges | undefined> {
  const { store } = source;
  const order = await store.order();
  const from = placeOf(after, order);
  if (!(isMarkChecked ? fitsOrder(from, order) : await followsOrder(source, from, order))) return undefined;
  if (from.position === order.end) return { changes: [], position: after, behind: 0 };
  const changes: OrderedChange[] = [];
  const contextIds = new Set<string>();
  let { position } = from;
  for (let reads = 0; position < order.end && reads < readsPerPageMax; reads += 1) {
    const page = await readChanges(source, position, pageChanges[size]);
    if (page.end < order.end) return undefined;
    for (const change of page.changes) {
      changes.push(partAfter(position, change));
      contextIds.add(change.contextId);
    }
    position = page.searched;
    if (contextIds.size >= pageChanges[size] / 2) break;
    await source.clock.yield();
  }
  const place: OrderPlace = { ...from, position, mark: await markAt(source, position) };
  return { changes, position: JSON.stringify(place), behind: Math.max(0, order.end - position) };
}

async function readChanges(
  { store, clock, others }: IndexSource,
  after: number,
  limit: number,
): Promise<ChangePage> {
  const changesPerRead = others === undefined ? changesPerFileRead : limit;
  const changes: OrderedChange[] = [];
  for (let from = after; ; await clock.yield()) {
    const wanted = Math.min(changesPerRead, limit - changes.length);
    const page = await store.changes({ after: from, prefix: "", limit: wanted });
    changes.push(...page.changes);
    if (page.changes.length < wanted || changes.length >= limit) return { ...page, changes };
    from = page.searched;
  }
}

/** The first change of a page may begin before it. */
function partAfter(position: number, change: OrderedChange): OrderedChange {
  return { ...change, after: Math.max(change.after, change.through - (change.position - position)) };
}

function placeOf(position: string, order: CommitOrder): OrderPlace {
  return position === "" ? { orderId: hex(order.id), position: 0 } : (JSON.parse(position) as OrderPlace);
}
