import { readFailure, } from "../../../client/index.js";
import { quote } from "../../../core/errors.js";
import { pause } from "../../../client/pause.js";
import { limits } from "../../../core/limits.js";
import { inLanes } from "../../../system/in-lanes.js";
import { callsMax } from "../../concurrently.js";
import { isExpired, refresh } from "./expiry.js";
import { matchesFilter, requiredStrings, serverFilters } from "./filter.js";
import { currentItem, itemOf, valueOf } from "./items.js";
import { bestFirst, fieldFilters, itemNameOf, kinds, millisecondOf, namespaceOf, newestFirst, stateKinds, } from "./layout.js";
import { areFewer, currentItems, ifWanted } from "./scan.js";
const rejectedMax = 300;
const indexHitsMax = 1000;
const repeatsMax = 4;
const indexPollMs = 500;
const filterValuesMax = 64;
const queryWordsMax = 64;
const rankedKinds = [kinds.indexedItem, kinds.text];
export function rankingByWords(query) {
    const words = new Set(query.toWellFormed().split(/[\s"“”„‟＂«»「」]+/));
    words.delete("");
    const text = [...words].slice(0, queryWordsMax).join(" ");
    return /^[* ]+$/.test(text) ? {} : { text };
}
export async function searchItems(scope, ranking, offset, limit) {
    if (limit === 0 || ranking.text === "")
        return [];
    const page = await new Search(scope, ranking).page(offset, limit);
    if (scope.refreshes)
        await refresh(scope.ledger, page);
    return await inLanes(page, callsMax, async (match) => ({
        ...(await itemOf(scope.ledger, namespaceOf(scope.storePrefix, match.context) ?? [], match)),
        ...(match.score !== undefined && { score: match.score }),
    }));
}
class Search {
    #scope;
    #selection;
    #isRanked;
    #fields;
    #ranking;
    constructor(scope, ranking) {
        this.#scope = scope;
        const where = Object.keys(scope.filter).length === 0 ? undefined : serverFilters(scope.filter);
        this.#selection = { ...scope, where, passes: (item) => this.#passes(item) };
        this.#ranking = ranking;
        this.#isRanked = ranking.text !== undefined || ranking.vector !== undefined;
        this.#fields = fieldFilters(requiredStrings(scope.filter));
    }
    async page(offset, limit) {
        const wanted = offset + limit;
        if (!this.#isRanked) {
            const newest = Object.keys(this.#fields).length > 0 ? await this.#newestFromIndex(wanted) : undefined;
            return newest?.slice(offset, wanted) ?? (await currentItems(this.#selection, offset, limit));
        }
        let matches = await this.#fromIndex(wanted);
        matches ??= await this.#scored(await currentItems(this.#selection), wanted);
        matches.sort(bestFirst);
        if (this.#ranking.vector !== undefined && matches.length < wanted) {
            // As in InMemoryStore, items without a vector follow.
            const scored = new Set(matches.map(itemNameOf));
            const newest = await new Search(this.#scope, {}).page(0, wanted);
            matches = matches.concat(newest.filter((match) => !scored.has(itemNameOf(match))));
        }
        return matches.slice(offset, wanted);
    }
    async #newestFromIndex(wanted) {
        const matches = (await this.#fromIndex(wanted + 1))?.sort(newestFirst);
        if (matches === undefined || matches.length <= wanted)
            return matches;
        const milliseconds = matches.map(millisecondOf);
        return milliseconds[wanted - 1] === milliseconds.at(-1) ? undefined : matches;
    }
    async #fromIndex(wanted) {
        if (wanted > indexHitsMax)
            return undefined;
        const where = { "meta.kind": this.#isRanked ? rankedKinds : stateKinds, ...this.#fields };
        const states = new Map();
        const matches = new Map();
        const updated = new Map();
        let checked = 0;
        let mayBeFew = true;
        for await (const { hits, complete } of pages(wanted, (limit, token) => this.#page(where, limit, token))) {
            if (!complete)
                return undefined;
            for (const match of await inLanes(hits, callsMax, (hit) => this.#check(hit, states))) {
                const kept = this.#isRanked && match?.score === undefined ? updated : matches;
                if (match !== undefined && !kept.has(itemNameOf(match)))
                    kept.set(itemNameOf(match), match);
            }
            if (matches.size >= wanted)
                break;
            checked += hits.length;
            if (checked - matches.size > rejectedMax + matches.size)
                return undefined;
            if (!mayBeFew || checked < 2 * states.size + repeatsMax)
                continue;
            // The hits are mostly versions of the same items, which may be all that there are.
            mayBeFew = false;
            if (await areFewer(this.#selection, filterValuesMax))
                return undefined;
        }
        // An update during the search must not hide an item of which both versions match.
        const unscored = [...updated.values()].filter((item) => !matches.has(itemNameOf(item)));
        return [...matches.values(), ...(await this.#scored(unscored, wanted))];
    }
    async #check(hit, states) {
        const { ledger } = this.#scope;
        const { context } = hit;
        const name = itemNameOf(hit);
        if (!states.has(name))
            states.set(name, currentItem(ledger, context, hit.entry.key));
        const entry = await states.get(name);
        if (entry === undefined || !(await ifWanted(this.#selection, { context, entry })))
            return undefined;
        const isScored = this.#isRanked &&
            (hit.entry.sequence === entry.sequence || (await this.#versionOf(hit)) === entry.metadata["version"]);
        return { context, entry, ...(isScored && { score: hit.score }) };
    }
    async #versionOf({ context, entry, shortened }) {
        if (!shortened)
            return entry.metadata["version"];
        const [whole] = await this.#scope.ledger.last(context, { before: entry.sequence + 1n, limit: 1 });
        return whole?.metadata["version"];
    }
    async #passes(item) {
        const { ledger, filter, filterRules } = this.#scope;
        if (await isExpired(ledger, item))
            return false;
        return (Object.keys(filter).length === 0 || matchesFilter(await valueOf(ledger, item), filter, filterRules));
    }
    async #scored(items, wanted) {
        const groups = Array.from({ length: Math.ceil(items.length / filterValuesMax) }, (_, at) => items.slice(at * filterValuesMax, (at + 1) * filterValuesMax));
        const matches = [];
        for (const group of groups) {
            const waiting = new Map(group.map((item) => [itemNameOf(item), item]));
            const versions = group.map(({ entry }) => entry.metadata["version"] ?? "");
            const where = { "meta.kind": rankedKinds, "meta.version": versions };
            for await (const { hits } of pages(wanted, (limit, token) => this.#completePage(where, limit, token))) {
                for (const hit of hits) {
                    const item = waiting.get(itemNameOf(hit));
                    if (item !== undefined)
                        matches.push({ ...item, score: hit.score });
                    waiting.delete(itemNameOf(hit));
                }
                if (waiting.size === 0 || group.length - waiting.size >= wanted)
                    break;
            }
        }
        return matches;
    }
    async #completePage(where, limit, pageToken) {
        const { prefix, indexWaitMs } = this.#scope;
        const endMs = performance.now() + indexWaitMs;
        for (;;) {
            const page = await this.#page(where, limit, pageToken);
            if (page.complete)
                return page;
            if (performance.now() >= endMs)
                throw new Error(`the search below ${quote(prefix)} would miss items (${page.gaps.join("; ")}): try again later, or check the server's --index`);
            await pause(indexPollMs, undefined);
        }
    }
    async #page(where, limit, pageToken) {
        const { ledger, prefix } = this.#scope;
        const { text = "", vector } = this.#ranking;
        try {
            const meaning = vector !== undefined;
            return await ledger.search({ ...this.#ranking, prefix, where, near: false, meaning, limit, pageToken });
        }
        catch (error) {
            const { reason, field } = readFailure(error);
            if (reason !== "PARAMETER_INVALID" || field !== "text" || text.length < 2)
                throw error;
            this.#ranking = { text: text.slice(0, text.length / 2).toWellFormed() };
            return await this.#page(where, limit, pageToken);
        }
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
