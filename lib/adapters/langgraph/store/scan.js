import { firstDefined } from "../../concurrently.js";
import { pastDeadline } from "./expiry.js";
import { hasKind, itemKinds, itemNameOf, namespaceOf, newestFirst, stateKinds, } from "./layout.js";
const states = { "meta.kind": stateKinds };
const pageEntriesMax = 1000;
export async function areFewer(selection, count) {
    const last = await latest(selection, { offset: count - 1, limit: 1, payloads: false }).catch(() => undefined);
    return last?.length === 0;
}
export async function currentItems(selection, offset = 0, limit = Infinity) {
    // The server can pass over items only if none of them may fail here.
    const expired = { where: pastDeadline(), limit: 1, payloads: false };
    const skips = offset > 0 && selection.where === undefined && (await latest(selection, expired)).length === 0;
    const skipped = skips ? Math.min(offset, 2 ** 32 - 1) : 0;
    const wanted = offset - skipped + limit;
    for (let count = wanted;; count *= 16) {
        const read = await latest(selection, { offset: skipped, limit: count });
        // An item that is updated between two pages of the server moves to the front.
        const since = skipped === 0 && read.length > pageEntriesMax && read[0]?.entry.appendedAtNs;
        const items = since ? distinctItems([...read, ...(await latest(selection, { since }))]) : read;
        const found = await firstDefined(items, wanted, (item) => ifWanted(selection, item));
        if (found.length === wanted || read.length < count)
            return found.slice(offset - skipped);
    }
}
async function latest({ ledger, prefix, where }, options) {
    const items = { prefix, among: states, where: { "meta.kind": itemKinds, ...where } };
    const { entries } = await ledger.latest({ ...items, newestFirst: true, ...options });
    return entries.map(({ contextId, entry }) => ({ context: contextId, entry }));
}
export async function ifWanted({ storePrefix, passes }, item) {
    const isItem = hasKind(item.entry, itemKinds) && namespaceOf(storePrefix, item.context) !== undefined;
    return isItem && (await passes(item)) ? item : undefined;
}
function distinctItems(items) {
    return [...new Map(items.map((item) => [itemNameOf(item), item])).values()].sort(newestFirst);
}
