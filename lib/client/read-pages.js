import { ledgerEntry } from "./entry.js";
import { readFailure } from "./failure.js";
import { beginsAgainAfter, isBehind } from "./replaced-history.js";
import { Read } from "../gen/converge/context/v1/context_pb.js";
const none = new Uint8Array(0);
export const pageBytes = 4 * 1024 * 1024;
export async function* readPages(contextId, { after = 0n, before = 0n, limit, key = "", read: copy = "home", minSequence = 0n, onReset }, get) {
    let cursor = {
        afterSequence: after,
        resumeToken: none,
    };
    let left = limit ?? Infinity;
    const fixed = { key, maxBytes: pageBytes, minSequence, beforeSequence: before };
    let read = copy === "any" ? Read.ANY : Read.UNSPECIFIED;
    while (left > 0) {
        const pageLimit = left === Infinity ? 0 : Math.min(left, 2 ** 32 - 1);
        let page;
        try {
            page = await get({ ...fixed, ...cursor, read, limit: pageLimit });
        }
        catch (error) {
            const failure = readFailure(error);
            const again = beginsAgainAfter(failure);
            if (read === Read.ANY && isBehind(failure))
                read = Read.UNSPECIFIED;
            else if (again === undefined || onReset === undefined)
                throw error;
            else {
                // What is left out before `after` stays out.
                const afterSequence = again > after ? again : after;
                cursor = { afterSequence, resumeToken: none };
                onReset(afterSequence);
            }
            continue;
        }
        for (const entry of page.entries)
            yield ledgerEntry(entry, contextId);
        if (!page.more)
            return;
        left -= page.entries.length;
        cursor = { afterSequence: after, resumeToken: page.resumeToken };
    }
}
