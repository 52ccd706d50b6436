import { encodeResumeToken } from "../core/cursor.js";
import { Read } from "../gen/converge/context/v1/context_pb.js";
import { ledgerEntry } from "./entry.js";
import { readFailure } from "./failure.js";
import { pageBytes } from "./read-pages.js";
import { isBehind } from "./replaced-history.js";
export async function* readNewest(contextId, range, get) {
    const { after = 0n, limit = Infinity, key = "", minSequence = 0n } = range;
    const read = range.read === "any" ? Read.ANY : Read.UNSPECIFIED;
    const fixed = { key, minSequence, read, afterSequence: after, resumeToken: new Uint8Array(0) };
    let { before = 0n } = range;
    let from;
    for (let left = limit; left > 0;) {
        const bounds = { limit: left === Infinity ? 0 : Math.min(left, 2 ** 32 - 1), maxBytes: pageBytes };
        const page = await get({ ...fixed, ...bounds, newestFirst: true, beforeSequence: before });
        const entries = page.entries.map((entry) => ledgerEntry(entry, contextId));
        // The page is of the history that the entries before it are of, if their cursor is still good after it was read.
        if (from !== undefined)
            await checkCursor(from, { ...fixed, beforeSequence: before + 1n }, get);
        yield* entries;
        const last = entries.at(-1);
        if (last === undefined || !page.more)
            return;
        left -= entries.length;
        before = last.sequence;
        from = last;
    }
}
async function checkCursor({ sequence, contentHash }, range, get) {
    try {
        const resumeToken = encodeResumeToken(Number(sequence), contentHash);
        await get({ ...range, resumeToken, limit: 1, maxBytes: 1 });
    }
    catch (error) {
        if (!isBehind(readFailure(error)))
            throw error;
    }
}
