import { readFailure } from "../client/index.js";
export const erasureKey = "converge-ledger/erasure";
export function isErasureRecord({ key, metadata }) {
    return key === erasureKey && metadata["converge-ledger/erases"] !== undefined;
}
export function erasedRangeOf(record) {
    return record.json();
}
export async function eraseContexts(ledger, contextIds, reason) {
    const unconfirmed = [];
    for (const contextId of contextIds) {
        try {
            const { pending } = await ledger.erase(contextId, "all", { reason });
            for (const { node, why } of pending)
                unconfirmed.push(`${JSON.stringify(contextId)} on ${node || "the server"} (${why})`);
        }
        catch (error) {
            if (readFailure(error).reason !== "CONTEXT_NOT_FOUND")
                throw error;
        }
    }
    if (unconfirmed.length > 0)
        throw new Error(`the erasure is recorded, but not confirmed for ${unconfirmed.join(", ")}; it continues by itself: delete again to see whether it has finished`);
}
