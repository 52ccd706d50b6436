import { readFailure } from "../../../client/index.js";
import { hasKind, itemKeyOf, itemKinds, stateKinds } from "./layout.js";
import { createdNsOf } from "./version.js";
export async function stateOf(ledger, context, key) {
    for await (const entry of newestStates(ledger, context, { key }))
        return entry;
    return undefined;
}
export async function currentItem(ledger, context, key) {
    const state = await stateOf(ledger, context, key);
    return state !== undefined && hasKind(state, itemKinds) ? state : undefined;
}
export async function hasItems(ledger, context) {
    const deleted = new Set();
    for await (const entry of newestStates(ledger, context, {})) {
        if (!hasKind(entry, itemKinds))
            deleted.add(entry.key);
        else if (!deleted.has(entry.key))
            return true;
    }
    return false;
}
export async function itemOf(ledger, namespace, { context, entry }) {
    return {
        value: await ledger.read(context, entry).json(),
        key: itemKeyOf(entry),
        namespace: [...namespace],
        createdAt: new Date(Number(createdNsOf(entry) / 1000000n)),
        updatedAt: entry.time,
    };
}
async function* newestStates(ledger, context, filter) {
    let range = {};
    for (let limit = 1;; limit = Math.min(limit * 16, 4096)) {
        let count = 0;
        try {
            for await (const entry of ledger.get(context, { ...filter, ...range, limit, newestFirst: true })) {
                count += 1;
                range = { before: entry.sequence };
                if (hasKind(entry, stateKinds))
                    yield entry;
            }
        }
        catch (error) {
            if (readFailure(error).reason !== "CONTEXT_NOT_FOUND")
                throw error;
        }
        if (count < limit)
            return;
    }
}
