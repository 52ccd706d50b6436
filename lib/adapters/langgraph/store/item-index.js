import { pause } from "../../../client/pause.js";
import { quote } from "../../../core/errors.js";
import { limits } from "../../../core/limits.js";
import { inLanes } from "../../../system/in-lanes.js";
import { callsMax } from "../../concurrently.js";
import { currentItem } from "./items.js";
import { bestFirst, itemNameOf, kinds, millisecondOf, newestFirst, stateKinds, } from "./layout.js";
import { areFewer, currentItems, ifWanted } from "./scan.js";
const newestHitsMax = 1000;
const itemsPerHit = 4;
const indexPollMs = 500;
const filterValuesMax = 64;
const rankedKinds = [kinds.indexedItem, kinds.text];
export class ItemIndex {
    #selection;
    #fields;
    #indexWaitMs;
    #states = new Map();
    #allItems;
    constructor(selection, fields, indexWaitMs) {
        this.#selection = selection;
        this.#fields = fields;
        this.#indexWaitMs = indexWaitMs;
    }
    async best(ranking, count) {
        let matches = this.#allItems === undefined ? await this.#fromIndex(ranking, count) : undefined;
        matches ??= await this.#scored(ranking, (this.#allItems ??= await currentItems(this.#selection)), count);
        return matches.sort(bestFirst).slice(0, count);
    }
    async newest(offset, limit) {
        const wanted = offset + limit;
        const usesIndex = Object.keys(this.#fields).length > 0 && wanted < newestHitsMax;
        const items = this.#allItems ?? (usesIndex ? await this.#newestFromIndex(wanted) : undefined);
        return items?.slice(offset, wanted) ?? (await currentItems(this.#selection, offset, limit));
    }
    async #newestFromIndex(wanted) {
        const matches = await this.#fromIndex(undefined, wanted + 1);
        const items = matches?.map(({ context, entry }) => ({ context, entry })).sort(newestFirst);
        if (items === undefined || items.length <= wanted)
            return items;
        const milliseconds = items.map(millisecondOf);
        return milliseconds[wanted - 1] === milliseconds.at(-1) ? undefined : items;
    }
    async #fromIndex(ranking, wanted) {
        const where = { "meta.kind": ranking ? rankedKinds : stateKinds, ...this.#fields };
        const read = async (limit, pageToken) => {
            const page = await this.#page(ranking, where, limit, pageToken);
            if (page.complete || ranking === undefined || pageToken !== "")
                return page;
            // Scores need the index in any case. A search without hits has a gap only while the index lags.
            await this.#completePage(ranking, ["none"], 1, "");
            return await this.#page(ranking, where, limit, pageToken);
        };
        const matches = new Map();
        const updated = new Map();
        let checked = 0;
        for await (const { hits, complete, nextPageToken } of pages(wanted, read)) {
            if (!complete)
                return undefined;
            for (const match of await inLanes(hits, callsMax, (hit) => this.#check(hit))) {
                const kept = ranking && match?.score === undefined ? updated : matches;
                if (match !== undefined && !kept.has(itemNameOf(match)))
                    kept.set(itemNameOf(match), match);
            }
            if (matches.size >= wanted || nextPageToken === "")
                break;
            checked += hits.length;
            if (await areFewer(this.#selection, Math.max(filterValuesMax, itemsPerHit * checked)))
                return undefined;
        }
        // An update during the search must not hide an item of which both versions match.
        const unscored = [...updated.values()].filter((item) => !matches.has(itemNameOf(item)));
        return [...matches.values(), ...(ranking ? await this.#scored(ranking, unscored, wanted) : [])];
    }
    async #check(hit) {
        const { context } = hit;
        const name = itemNameOf(hit);
        if (!this.#states.has(name))
            this.#states.set(name, currentItem(this.#selection.ledger, context, hit.entry.key));
        const entry = await this.#states.get(name);
        if (entry === undefined || !(await ifWanted(this.#selection, { context, entry })))
            return undefined;
        const isCurrent = hit.entry.sequence === entry.sequence || (await this.#versionOf(hit)) === entry.metadata["version"];
        return { context, entry, ...(isCurrent && { score: hit.score }) };
    }
    async #versionOf({ context, entry, shortened }) {
        if (!shortened)
            return entry.metadata["version"];
        const [whole] = await this.#selection.ledger.last(context, { before: entry.sequence + 1n, limit: 1 });
        return whole?.metadata["version"];
    }
    async #scored(ranking, items, wanted) {
        const groups = Array.from({ length: Math.ceil(items.length / filterValuesMax) }, (_, at) => items.slice(at * filterValuesMax, (at + 1) * filterValuesMax));
        return (await inLanes(groups, callsMax, (group) => this.#scoredGroup(ranking, group, wanted))).flat();
    }
    async #scoredGroup(ranking, items, wanted) {
        const waiting = new Map(items.map((item) => [itemNameOf(item), item]));
        const versions = items.map(({ entry }) => entry.metadata["version"] ?? "");
        const matches = [];
        for await (const { hits } of pages(wanted, (limit, token) => this.#completePage(ranking, versions, limit, token))) {
            for (const hit of hits) {
                const item = waiting.get(itemNameOf(hit));
                if (item !== undefined)
                    matches.push({ ...item, score: hit.score });
                waiting.delete(itemNameOf(hit));
            }
            if (waiting.size === 0 || matches.length >= wanted)
                break;
        }
        return matches;
    }
    async #completePage(ranking, versions, limit, pageToken) {
        const where = { "meta.kind": rankedKinds, "meta.version": versions };
        const endMs = performance.now() + this.#indexWaitMs;
        for (;;) {
            const page = await this.#page(ranking, where, limit, pageToken);
            if (page.complete)
                return page;
            if (performance.now() >= endMs)
                throw new Error(`the search below ${quote(this.#selection.prefix)} would miss items (${page.gaps.join("; ")}): try again later, or check the server's --index`);
            await pause(indexPollMs, undefined);
        }
    }
    async #page(ranking, where, limit, pageToken) {
        const { ledger, prefix } = this.#selection;
        const meaning = ranking?.vector !== undefined;
        return await ledger.search({ ...ranking, prefix, where, near: false, meaning, limit, pageToken });
    }
}
async function* pages(wanted, read) {
    let page = await read(Math.min(wanted, limits.searchHitsMax), "");
    yield page;
    while (page.nextPageToken !== "") {
        page = await read(limits.searchHitsMax, page.nextPageToken);
        yield page;
    }
}
