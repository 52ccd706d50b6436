import { userMetadata } from "../user.js";
import { checkpointKey, checkpointKeyPrefix, keyOf } from "./layout.js";
export const window = 8;
const pageEntriesMax = 1024;
export function idOfEntry({ metadata }) {
    return metadata["id"] ?? "";
}
export async function idEntry(namespace, id, user) {
    return { key: await keyOf("id", namespace, id), payload: {}, metadata: userMetadata(user) };
}
export async function findCheckpoint(namespace, id) {
    const { ledger, contextId } = namespace;
    const marks = ledger.get(contextId, { key: await keyOf("id", namespace, id), newestFirst: true });
    for await (const { sequence } of marks) {
        // It is the next one, unless it was too large for one batch and another writer came in between.
        for (const limit of [1, pageEntriesMax])
            for await (const entry of ledger.get(contextId, {
                key: checkpointKey(namespace),
                after: sequence,
                limit,
            }))
                if (idOfEntry(entry) === id)
                    return entry;
    }
    return undefined;
}
export async function isErased({ ledger, contextId }, { sequence }) {
    for await (const entry of ledger.get(contextId, { after: sequence - 1n, limit: 1 }))
        return entry.erased !== undefined;
    return false;
}
export async function newestCheckpoint(namespace) {
    return await newestAmong(namespace, await lastCheckpoints(namespace));
}
export function lastCheckpoints(namespace, before = 0n) {
    return namespace.ledger.last(namespace.contextId, { key: checkpointKey(namespace), before, limit: window });
}
export function isDetached({ metadata }, last) {
    const parentId = metadata["parent"];
    return last.length > 1 && parentId !== undefined && last.every((entry) => idOfEntry(entry) !== parentId);
}
export async function newestAmong(namespace, last) {
    const id = greatestId(last);
    if (id === "")
        return undefined;
    return (last.findLast((entry) => idOfEntry(entry) === id) ??
        (await findCheckpoint(namespace, id)) ??
        // The one that they name is erased.
        last.toSorted(byId).at(-1));
}
export async function* checkpointsOf(namespace) {
    const seen = new Set();
    const waiting = [];
    let before = 0n;
    for (let limit = 2 * window;; limit = Math.min(4 * limit, pageEntriesMax)) {
        const page = await namespace.ledger.last(namespace.contextId, {
            key: checkpointKey(namespace),
            before,
            limit,
        });
        for (const entry of page.toReversed()) {
            if (!seen.has(idOfEntry(entry)))
                waiting.push(entry);
            seen.add(idOfEntry(entry));
        }
        waiting.sort(byId);
        const isLast = page.length < limit;
        const unreadMax = isLast ? "" : greatestId(page.slice(0, window));
        yield* waiting.splice(waiting.findLastIndex((entry) => idOfEntry(entry) < unreadMax) + 1).toReversed();
        if (isLast)
            return;
        before = page[0]?.sequence ?? 0n;
    }
}
export async function allCheckpointsOf({ ledger, contextId }) {
    const found = new Map();
    for await (const entry of ledger.get(contextId)) {
        // A payload is a view of its page, which has the values too.
        if (entry.key.startsWith(checkpointKeyPrefix))
            found.set(`${entry.key} ${idOfEntry(entry)}`, Object.assign(entry, copiedBytes(entry)));
    }
    return [...found.values()].toSorted(byId).toReversed();
}
function copiedBytes({ payload, contentHash }) {
    return { payload: Uint8Array.from(payload), contentHash: Uint8Array.from(contentHash) };
}
export function greatestId(entries) {
    const ids = entries.map((entry) => entry.metadata["newest"] ?? idOfEntry(entry));
    return ids.toSorted().at(-1) ?? "";
}
function byId(a, b) {
    return Number(idOfEntry(a) > idOfEntry(b)) - Number(idOfEntry(a) < idOfEntry(b));
}
