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
    #own;
    constructor(ledger, own) {
        this.#own = own;
        this.#ledger = ledger;
    }
    /** Stores entries; the range ends with their call. Writes wait for the calls under way, and a millisecond more, for a checkpoint. */
    async send(contextId, entries, subject) {
        const box = this.#boxes.get(contextId) ?? { waiting: [], calls: 0 };
        this.#boxes.set(contextId, box);
        const stored = new Promise((settle) => box.waiting.push({ entries, subject, settle }));
        if (subject.checkpointKey !== undefined)
            this.#call(contextId, box);
        else if (box.waiting.length === 1)
            this.#whenIdle(contextId, box);
        return await stored;
    }
    #call(contextId, box) {
        clearTimeout(box.timer);
        const taken = box.waiting.splice(0);
        const entries = taken.flatMap((each) => each.entries);
        const subjects = taken.map((each) => each.subject);
        box.calls += 1;
        const sent = this.#ledger
            .putBatch(contextId, entries)
            .then((receipts) => this.#own.add(contextId, subjects, receipts))
            .finally(() => {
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
