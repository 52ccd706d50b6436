import { partListOf, readFailure } from "../../../client/index.js";
import { quote } from "../../../core/errors.js";
import { inLanes } from "../../../system/in-lanes.js";
import { callsMax } from "../../concurrently.js";
import { unconfirmedIn } from "../../erase.js";
import { newestOf } from "./items.js";
import { allKinds, hasKind, kinds } from "./layout.js";
const deleted = { reason: "the item was deleted from a LangGraph store" };
const expired = { reason: "the item expired in a LangGraph store" };
export async function deleteItem(ledger, context, key, erases) {
    // A put that broke off may have left texts without their item.
    const newest = await newestOf(ledger, context, key, allKinds);
    if (newest === undefined)
        return [];
    const { sequence } = hasKind(newest, [kinds.deletion])
        ? newest
        : await ledger.put(context, key, {}, { metadata: { kind: kinds.deletion } });
    if (!erases)
        return [];
    try {
        return await eraseThrough(ledger, context, key, sequence, deleted);
    }
    catch (cause) {
        const { reason, message } = readFailure(cause);
        const remedy = reason === "SCOPE_MISSING"
            ? "delete it again with a token that may erase, or set the option erase to false"
            : "delete it again";
        throw new Error(`the item ${quote(key)} of ${quote(context)} is deleted, but its versions are not all erased (${message}): ${remedy}`, { cause });
    }
}
export async function eraseExpired(ledger, { context, entry }) {
    const unconfirmed = await eraseThrough(ledger, context, entry.key, entry.sequence - 1n, expired);
    if (unconfirmed.length > 0)
        return unconfirmed;
    return unconfirmedIn(context, await ledger.eraseValue(context, entry.sequence, expired));
}
async function eraseThrough(ledger, context, key, marker, options) {
    const ranges = [];
    const splitValues = [];
    for await (const entry of ledger.get(context, { key, before: marker + 1n })) {
        if (!hasKind(entry, allKinds))
            continue;
        const last = ranges.at(-1);
        if (partListOf(entry) !== undefined)
            splitValues.push(entry);
        else if (last?.to === entry.sequence - 1n)
            last.to = entry.sequence;
        else
            ranges.push({ from: entry.sequence, to: entry.sequence });
    }
    // The newest version and the marker go last, so that no reader takes an older version for the current one.
    const newest = ranges.splice(-2);
    const answers = [
        ...(await inLanes(splitValues, callsMax, (entry) => ledger.eraseValue(context, entry, options))),
        ...(await inLanes(ranges, callsMax, (range) => ledger.erase(context, range, options))),
    ];
    for (const { from, to } of newest) {
        // The marker stays while a node may serve an older version.
        const last = to === marker && answers.some(({ pending }) => pending.length > 0) ? to - 1n : to;
        if (from <= last)
            answers.push(await ledger.erase(context, { from, to: last }, options));
    }
    return answers.flatMap((answer) => unconfirmedIn(context, answer));
}
