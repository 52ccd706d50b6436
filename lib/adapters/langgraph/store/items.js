import { parseUnrounded } from "../../../client/long-numbers.js";
import { quote } from "../../../core/errors.js";
import { unlessThrown } from "../../../core/unless-thrown.js";
import { readBackwards } from "../../backwards.js";
import { isObject } from "../../json.js";
import { isExpired } from "./expiry.js";
import { hasKind, itemKeyOf, itemKinds, stateKinds } from "./layout.js";
import { createdNsOf, updatedNsOf } from "./times.js";
export async function newestOf(ledger, context, key, kinds) {
    for await (const entry of readBackwards(ledger, context, { key }, 1))
        if (hasKind(entry, kinds))
            return entry;
    return undefined;
}
export async function currentItem(ledger, context, key) {
    const state = await newestOf(ledger, context, key, stateKinds);
    return state !== undefined && hasKind(state, itemKinds) ? state : undefined;
}
export async function hasItems(ledger, context) {
    const gone = new Set();
    for await (const entry of readBackwards(ledger, context, {}, 1)) {
        if (!hasKind(entry, stateKinds) || gone.has(entry.key))
            continue;
        if (hasKind(entry, itemKinds) && !(await isExpired(ledger, { context, entry })))
            return true;
        gone.add(entry.key);
    }
    return false;
}
export async function valueOf(ledger, { context, entry }) {
    const json = await ledger.read(context, entry).text();
    const value = unlessThrown(() => parseUnrounded(json));
    if (isObject(value))
        return value;
    throw new TypeError(`the item ${quote(itemKeyOf(entry))} of ${quote(context)} is no readable JSON object: put or delete it`);
}
export async function itemOf(ledger, namespace, { context, entry }) {
    return {
        value: await valueOf(ledger, { context, entry }),
        key: itemKeyOf(entry),
        namespace: [...namespace],
        createdAt: new Date(Number(createdNsOf(entry) / 1000000n)),
        updatedAt: new Date(Number(updatedNsOf(entry) / 1000000n)),
    };
}
