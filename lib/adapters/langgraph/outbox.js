/**
 * Sends the writes of a step in one call with its checkpoint. LangGraph hands them over separately, and the checkpoint only when the
 * one before it is stored.
 *
 * @module
 */
export class Outbox {
    #ledger;
    /** Of the contexts that have entries waiting or under way. */
    #boxes = new Map();
    constructor(ledger) {
        this.#ledger = ledger;
    }
    /** Resolves when the entries are stored. `soon` waits for the calls under way, and a millisecond more, for entries sent `now`. */
    async send(contextId, entries, when) {
        const box = this.#boxes.get(contextId) ?? { waiting: [], calls: 0 };
        this.#boxes.set(contextId, box);
        const stored = new Promise((settle) => box.waiting.push({ entries, settle }));
        if (when === "now")
            this.#call(contextId, box);
        else if (box.waiting.length === 1)
            this.#whenIdle(contextId, box);
        await stored;
    }
    #call(contextId, box) {
        clearTimeout(box.timer);
        const taken = box.waiting.splice(0);
        const entries = taken.flatMap((each) => each.entries);
        box.calls += 1;
        const sent = this.#ledger.putBatch(contextId, entries).finally(() => {
            box.calls -= 1;
            this.#whenIdle(contextId, box);
        });
        for (const { settle } of taken)
            settle(sent);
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
