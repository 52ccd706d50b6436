/**
 * Finds the items of one search with the server's index. The index names candidates, and each is checked against the current version of
 * its item. If it does not lead to the answer, or reading the items is quicker, they are read. So an answer is never short.
 *
 * @module
 */

import type { LedgerEntry, SearchHit, SearchOptions, SearchResult } from "../../../client/index.ts";
import { pause } from "../../../client/pause.ts";
import { quote } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import { callsMax } from "../../concurrently.ts";
import { currentItem } from "./items.ts";
import {
  bestFirst,
  itemNameOf,
  kinds,
  type Located,
  millisecondOf,
  newestFirst,
  stateKinds,
} from "./layout.ts";
import { areFewer, currentItems, ifWanted, type ItemSelection } from "./scan.ts";

/** Words or a vector. */
export type Ranking = Pick<SearchOptions, "text" | "vector" | "vectorModel">;

type Where = Record<string, readonly string[]>;

/** For more of the newest items, reading them is quicker than pages of the index. */
const newestHitsMax = 1000;
/** Checking a hit takes about as long as reading and scoring so many items. */
const itemsPerHit = 4;
const indexPollMs = 500;
const filterValuesMax = 64;
const rankedKinds = [kinds.indexedItem, kinds.text];

export class ItemIndex {
  readonly #selection: ItemSelection;
  readonly #fields: Where;
  readonly #indexWaitMs: number;
  readonly #states = new Map<string, Promise<LedgerEntry | undefined>>();
  #allItems: Located[] | undefined;

  /** `fields` are filters of the index that every entry of a wanted item passes. */
  constructor(selection: ItemSelection, fields: Where, indexWaitMs: number) {
    this.#selection = selection;
    this.#fields = fields;
    this.#indexWaitMs = indexWaitMs;
  }

  /** Returns the best first. */
  async best(ranking: Ranking, count: number): Promise<Located[]> {
    let matches = this.#allItems === undefined ? await this.#fromIndex(ranking, count) : undefined;
    matches ??= await this.#scored(ranking, (this.#allItems ??= await currentItems(this.#selection)), count);
    return matches.sort(bestFirst).slice(0, count);
  }

  async newest(offset: number, limit: number): Promise<Located[]> {
    const wanted = offset + limit;
    const usesIndex = Object.keys(this.#fields).length > 0 && wanted < newestHitsMax;
    const items = this.#allItems ?? (usesIndex ? await this.#newestFromIndex(wanted) : undefined);
    return items?.slice(offset, wanted) ?? (await currentItems(this.#selection, offset, limit));
  }

  /** Returns undefined if the page may end within a millisecond: there the index is not in the order of time. */
  async #newestFromIndex(wanted: number): Promise<Located[] | undefined> {
    const matches = await this.#fromIndex(undefined, wanted + 1);
    const items = matches?.map(({ context, entry }) => ({ context, entry })).sort(newestFirst);
    if (items === undefined || items.length <= wanted) return items;
    const milliseconds = items.map(millisecondOf);
    return milliseconds[wanted - 1] === milliseconds.at(-1) ? undefined : items;
  }

  /** Returns undefined if the items are to be read. */
  async #fromIndex(ranking: Ranking | undefined, wanted: number): Promise<Located[] | undefined> {
    const where = { "meta.kind": ranking ? rankedKinds : stateKinds, ...this.#fields };
    const read = async (limit: number, pageToken: string): Promise<SearchResult> => {
      const page = await this.#page(ranking, where, limit, pageToken);
      if (page.complete || ranking === undefined || pageToken !== "") return page;
      // Scores need the index in any case. A search without hits has a gap only while the index lags.
      await this.#completePage(ranking, ["none"], 1, "");
      return await this.#page(ranking, where, limit, pageToken);
    };
    const matches = new Map<string, Located>();
    const updated = new Map<string, Located>();
    let checked = 0;
    for await (const { hits, complete, nextPageToken } of pages(wanted, read)) {
      if (!complete) return undefined;
      for (const match of await inLanes(hits, callsMax, (hit) => this.#check(hit))) {
        const kept = ranking && match?.score === undefined ? updated : matches;
        if (match !== undefined && !kept.has(itemNameOf(match))) kept.set(itemNameOf(match), match);
      }
      if (matches.size >= wanted || nextPageToken === "") break;
      checked += hits.length;
      if (await areFewer(this.#selection, Math.max(filterValuesMax, itemsPerHit * checked))) return undefined;
    }
    // An update during the search must not hide an item of which both versions match.
    const unscored = [...updated.values()].filter((item) => !matches.has(itemNameOf(item)));
    return [...matches.values(), ...(ranking ? await this.#scored(ranking, unscored, wanted) : [])];
  }

  /** Returns the current item of a hit if it passes the filter, with the score if the hit belongs to that version. */
  async #check(hit: SearchHit): Promise<Located | undefined> {
    const { context } = hit;
    const name = itemNameOf(hit);
    if (!this.#states.has(name))
      this.#states.set(name, currentItem(this.#selection.ledger, context, hit.entry.key));
    const entry = await this.#states.get(name);
    if (entry === undefined || !(await ifWanted(this.#selection, { context, entry }))) return undefined;
    const isCurrent =
      hit.entry.sequence === entry.sequence || (await this.#versionOf(hit)) === entry.metadata["version"];
    return { context, entry, ...(isCurrent && { score: hit.score }) };
  }

  async #versionOf({ context, entry, shortened }: SearchHit): Promise<string | undefined> {
    if (!shortened) return entry.metadata["version"];
    const [whole] = await this.#selection.ledger.last(context, { before: entry.sequence + 1n, limit: 1 });
    return whole?.metadata["version"];
  }

  /** Asks the index for exactly these versions. A filter changes no score, so the scores of all questions can be compared. */
  async #scored(ranking: Ranking, items: readonly Located[], wanted: number): Promise<Located[]> {
    const groups = Array.from({ length: Math.ceil(items.length / filterValuesMax) }, (_, at) =>
      items.slice(at * filterValuesMax, (at + 1) * filterValuesMax),
    );
    return (await inLanes(groups, callsMax, (group) => this.#scoredGroup(ranking, group, wanted))).flat();
  }

  async #scoredGroup(ranking: Ranking, items: readonly Located[], wanted: number): Promise<Located[]> {
    const waiting = new Map(items.map((item) => [itemNameOf(item), item]));
    const versions = items.map(({ entry }) => entry.metadata["version"] ?? "");
    const matches: Located[] = [];
    for await (const { hits } of pages(wanted, (limit, token) =>
      this.#completePage(ranking, versions, limit, token),
    )) {
      for (const hit of hits) {
        const item = waiting.get(itemNameOf(hit));
        if (item !== undefined) matches.push({ ...item, score: hit.score });
        waiting.delete(itemNameOf(hit));
      }
      if (waiting.size === 0 || matches.length >= wanted) break;
    }
    return matches;
  }

  /** Waits for an index that lags, as it does after many puts. */
  async #completePage(
    ranking: Ranking,
    versions: readonly string[],
    limit: number,
    pageToken: string,
  ): Promise<SearchResult> {
    const where = { "meta.kind": rankedKinds, "meta.version": versions };
    const endMs = performance.now() + this.#indexWaitMs;
    for (;;) {
      const page = await this.#page(ranking, where, limit, pageToken);
      if (page.complete) return page;
      if (performance.now() >= endMs)
        throw new Error(
          `the search below ${quote(this.#selection.prefix)} would miss items (${page.gaps.join("; ")}): try again later, or check the server's --index`,
        );
      await pause(indexPollMs, undefined);
    }
  }

  async #page(
    ranking: Ranking | undefined,
    where: Where,
    limit: number,
    pageToken: string,
  ): Promise<SearchResult> {
    const { ledger, prefix } = this.#selection;
    const meaning = ranking?.vector !== undefined;
    return await ledger.search({ ...ranking, prefix, where, near: false, meaning, limit, pageToken });
  }
}

async function* pages(
  wanted: number,
  read: (limit: number, pageToken: string) => Promise<SearchResult>,
): AsyncGenerator<SearchResult, void> {
  let page = await read(Math.min(wanted, limits.searchHitsMax), "");
  yield page;
  while (page.nextPageToken !== "") {
    page = await read(limits.searchHitsMax, page.nextPageToken);
    yield page;
  }
}
