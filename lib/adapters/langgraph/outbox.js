/**
 * Sends the writes of a step in one call with its checkpoint. LangGraph hands them over separately, and the checkpoint only when the
 * one before it is stored.
 *
 * @module
 */
import { Recent } from "./recent.js";
export class Outbox {
    #ledger;
    /** Of the contexts that have entries waiting or under way. */
    #boxes = new Map();
    #ranges = new Recent(10_000);
    constructor(ledger) {
        this.#ledger = ledger;
    }
    /** Stores entries; the range ends with their call. `soon` waits for the calls under way, and a millisecond more, for entries sent `now`. */
    async send(contextId, entries, when) {
        const box = this.#boxes.get(contextId) ?? { waiting: [], calls: 0 };
        this.#boxes.set(contextId, box);
        const stored = new Promise((settle) => box.waiting.push({ entries, settle }));
        if (when === "now")
            this.#call(contextId, box);
        else if (box.waiting.length === 1)
            this.#whenIdle(contextId, box);
        return await stored;
    }
    #call(contextId, box) {
        clearTimeout(box.timer);
        const taken = box.waiting.splice(0);
        const entries = taken.flatMap((each) => each.entries);
        box.calls += 1;
        const sent = this.#ledger
            .putBatch(contextId, entries)
            .then((receipts) => this.#extend(contextId, receipts))
            .finally(() => {
            box.calls -= 1;
            this.#whenIdle(contextId, box);
        });
        for (const { settle } of taken)
            settle(sent);
    }
    #extend(contextId, receipts) {
        let range = this.#ranges.get(contextId) ?? { from: 1n, to: 0n };
        for (const { sequence } of receipts)
            range = { from: sequence === range.to + 1n ? range.from : sequence, to: sequence };
        this.#ranges.set(contextId, range);
        return range;
    }
    #whenIdle(contextId, box) {
        if (box.calls > 0)
            return;
        if (box.waiting.length === 0)
            this.#boxes.delete(contextId);
        else
            box.timer = setTimeout(() => this.#call(contextId, box), 1);
    }
}
