import { defined } from "../core/defined.js";
import { randomKey } from "./random-id.js";
export function erasureCalls(service, call, callOneNode) {
    return {
        async erase(contextId, entries, { reason = "", signal, attachmentsOf } = {}) {
            const request = {
                contextId,
                reason,
                idempotencyKey: randomKey(),
                ...rangeOf(entries),
                ...defined({ attachmentsOf }),
            };
            return await call(signal, (how) => service.erase(request, how));
        },
        compact: ({ signal } = {}) => callOneNode(signal, (how) => service.compact({}, how)),
    };
}
export function isSequence(value) {
    return (typeof value === "bigint" || Number.isSafeInteger(value)) && Number(value) >= 1;
}
function rangeOf(entries) {
    if (entries === "all")
        return { whole: true };
    const range = typeof entries === "object" && entries !== null ? entries : { from: entries, to: entries };
    for (const [name, value] of Object.entries(range)) {
        if (!isSequence(value) || (name !== "from" && name !== "to"))
            throw new TypeError(`${name}: ${String(value)} does not say what to erase: give a sequence, { from, to }, or "all"`);
    }
    const { from, to } = range;
    return defined({
        fromSequence: from === undefined ? from : BigInt(from),
        toSequence: to === undefined ? to : BigInt(to),
    });
}
