import { sha256Of } from "../text.js";
import { encodeItems } from "./layout.js";
export function planTransaction({ operationId, transaction }) {
    if (typeof operationId !== "string" || operationId.trim() === "")
        throw new TypeError("operationId is missing or blank: give text that stays the same in a retry");
    if (transaction?.type !== "append_items" && transaction?.type !== "replace_suffix")
        throw new TypeError('transaction.type is unknown: give "append_items" or "replace_suffix"');
    const [expected, adds] = transaction.type === "append_items"
        ? [[], encodeItems("items", transaction.items)]
        : [
            encodeItems("expectedSuffix", transaction.expectedSuffix),
            encodeItems("replacement", transaction.replacement),
        ];
    const suffix = canonicalJson(expected.map(({ payload }) => JSON.parse(payload)));
    const kind = transaction.type === "append_items" ? "add" : "replace";
    const contents = canonicalJson({ operationId, transaction });
    return async (history, head) => {
        const digest = await sha256Of(contents);
        const applied = await history.operation(head, operationId);
        if (applied?.digest === digest)
            return undefined;
        if (applied !== undefined)
            throw new Error(`operation ${operationId} was applied with a different transaction: use a new operationId`);
        const { entries, ...read } = await history.tail(head, expected.length);
        if (canonicalJson(await history.items(entries)) === suffix)
            return { kind, ...read, removes: entries, adds, operation: { id: operationId, digest } };
        // The same transaction of another writer may have changed the suffix just now.
        if ((await history.operation(head, operationId))?.digest === digest)
            return undefined;
        throw new Error("the history no longer ends with expectedSuffix: read it again");
    };
}
export function planMutations(mutations) {
    const known = structuredClone(mutations.filter(({ type }) => type === "replace_function_call"));
    return async (history, head) => {
        const { entries, ...read } = await history.tail(head, Infinity);
        const stored = await history.items(entries);
        let items = stored;
        for (const { callId, replacement } of known) {
            const isCall = (item) => item.type === "function_call" && item.callId === callId;
            const first = items.findIndex(isCall);
            if (first >= 0)
                items = items.filter((item) => !isCall(item)).toSpliced(first, 0, replacement);
        }
        const from = stored.findIndex((item, at) => item !== items[at]);
        if (from < 0)
            return undefined;
        const adds = encodeItems("replacement", items.slice(from));
        return { kind: "replace", ...read, removes: entries.slice(from), adds };
    };
}
function canonicalJson(value) {
    return JSON.stringify(value, (_, field) => typeof field === "object" && field !== null && !Array.isArray(field)
        ? Object.fromEntries(Object.entries(field).toSorted(([left], [right]) => (left < right ? -1 : 1)))
        : field);
}
