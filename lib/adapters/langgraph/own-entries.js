/**
 * What a saver knows of a thread from the receipts of its own entries.
 *
 * @module
 */
import { Recent } from "./recent.js";
export class OwnEntries {
    #threads = new Recent(10_000);
    /** Notes a call that has succeeded, and returns the range that ends with it. */
    add(contextId, subjects, receipts) {
        const nothing = { from: 1n, to: 0n, greatestId: "", newestKey: undefined };
        let { from, to, greatestId, newestKey } = this.#threads.get(contextId) ?? nothing;
        for (const { sequence } of receipts) {
            if (sequence !== to + 1n)
                from = sequence;
            to = sequence;
        }
        for (const { checkpointId, checkpointKey } of subjects) {
            newestKey = checkpointId > greatestId ? checkpointKey : undefined;
            if (checkpointId > greatestId)
                greatestId = checkpointId;
        }
        const known = { from, to, greatestId, newestKey };
        this.#threads.set(contextId, known);
        return known;
    }
    /**
     * Returns the newest checkpoint under a key if it has no writes, and this saver has stored the whole thread up to it. That holds for
     * as long as the thread ends with it.
     */
    newestCheckpoint(contextId, key) {
        const known = this.#threads.get(contextId);
        return known?.from === 1n && known.newestKey === key
            ? { sequence: known.to, id: known.greatestId }
            : undefined;
    }
    forget(contextId) {
        this.#threads.delete(contextId);
    }
}
