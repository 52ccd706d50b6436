import { readFailure } from "../../client/index.js";
import { limits } from "../limits.js";
import { sleep } from "../sleep.js";
import { utf8Length } from "../text.js";
import { markerKey, ownSdk } from "./layout.js";
const waitMsMax = 16_384;
export class Writer {
    #ledger;
    #contextId;
    #history;
    constructor(ledger, contextId, history) {
        this.#ledger = ledger;
        this.#contextId = contextId;
        this.#history = history;
    }
    async add(items) {
        const bytes = items.reduce((sum, { payload }) => sum + utf8Length(payload), 0);
        // Within these limits no item is split, and all fit in one batch.
        if (items.length <= limits.batchEntriesMax && bytes <= limits.payloadBytesMax)
            await this.#put(items, { sdk: ownSdk });
        else
            await this.changeAtEnd({ kind: "add", adds: items });
    }
    async changeAtEnd(change) {
        await this.change(async (head) => ({ ...change, through: (await this.#history.tail(head, 0)).through }));
    }
    async change(plan) {
        let staged = [];
        let ranges = [];
        for (;;) {
            const head = await this.#history.head();
            const change = await plan(head);
            if (change === undefined)
                return;
            const { adds = [], removes = [], ...fields } = change;
            if (adds.length !== staged.length || adds.some(({ payload }, at) => payload !== staged[at]?.payload)) {
                staged = adds;
                ranges = await this.#put(adds, { sdk: ownSdk, staged: "true" });
                continue;
            }
            const marker = {
                ...fields,
                start: removes === "all" ? change.through : head.start,
                removes: removes === "all" ? [] : removes.map(({ sequence }) => Number(sequence)),
                adds: ranges,
            };
            if (await this.#appendMarker(marker, head))
                return;
        }
    }
    async #put(items, metadata) {
        const values = items.map((item) => ({ ...item, metadata }));
        const ranges = [];
        for (const receipt of await this.#ledger.putBatch(this.#contextId, values)) {
            const sequence = Number(receipt.sequence);
            const last = ranges.at(-1);
            if (last?.[1] === sequence - 1)
                last[1] = sequence;
            else
                ranges.push([sequence, sequence]);
        }
        return ranges;
    }
    async #appendMarker(marker, head) {
        // Without the id, the ledger would take the equal marker of another writer for a retry.
        const payload = { ...marker, id: crypto.randomUUID() };
        let previous = BigInt(head.sequence);
        for (let waitMs = 1; waitMs <= waitMsMax;) {
            try {
                const { duplicate, entry } = await this.#ledger.append(this.#contextId, markerKey, payload, {
                    idempotencyKey: `marker-after:${previous}`,
                });
                // An erased marker keeps its idempotency key, and answers any payload as a duplicate.
                if (!duplicate || entry.erased === undefined)
                    return true;
                previous = entry.sequence;
            }
            catch (error) {
                if (readFailure(error).reason !== "IDEMPOTENCY_KEY_REUSED")
                    throw error;
                // The other marker cannot be read before it is committed.
                await sleep(waitMs);
                if ((await this.#history.head()).sequence !== head.sequence)
                    return false;
                waitMs *= 2;
            }
        }
        throw new Error(`an entry of ${this.#contextId} has the idempotency key marker-after:${previous}, but is not committed or not a marker: try again, or erase that entry`);
    }
}
