import { readFailure } from "../../client/index.js";
import { utf8Length } from "../../core/utf8.js";
import { pause } from "../../client/pause.js";
import { limits } from "../../core/limits.js";
import { markerKey, ownSdk } from "./layout.js";
const waitMsMax = 16_384;
export async function addItems(history, items, metadata) {
    const bytes = items.reduce((sum, { payload }) => sum + utf8Length(payload), 0);
    // Within these limits no item is split, and all fit in one batch.
    if (items.length <= limits.batchEntriesMax && bytes <= limits.payloadBytesMax)
        return (await put(history, items, metadata, {})) ?? [];
    const plan = async (_, head) => {
        const { through, newest } = await history.tail(head, 0);
        return { kind: "add", through, newest, adds: items };
    };
    const made = await changeHistory(history, plan, metadata);
    return typeof made === "string" ? [] : made.added;
}
export async function changeHistory(history, plan, metadata) {
    let staged = [];
    let added = [];
    for (;;) {
        const head = await history.head();
        const change = await plan(history, head);
        if (change === undefined)
            return "no change";
        const { adds = [], removes = [], newest, ...fields } = change;
        if (adds.length !== staged.length || adds.some(({ payload }, at) => payload !== staged[at]?.payload)) {
            const stored = await put(history, adds, metadata, { staged: "true" });
            if (stored === undefined)
                return "deleted";
            [staged, added] = [adds, stored];
            continue;
        }
        const marker = {
            ...fields,
            start: removes === "all" ? change.through : head.start,
            removes: removes === "all" ? [] : removes.map(({ sequence }) => Number(sequence)),
            adds: rangesOf(added),
        };
        const sequence = await appendMarker(history, marker, head);
        if (sequence === undefined)
            continue;
        const named = new Map([newest, added.at(-1)].flatMap((place) => (place ? [[place.id, place]] : [])));
        const areThere = await Promise.all([...named.values()].map(async (place) => place.sequence < sequence && (await history.has(place))));
        if (areThere.every(Boolean))
            return { added, removes };
        await history.ledger.erase(history.contextId, sequence, { reason: "named entries that a failover lost" });
        [staged, added] = [[], []];
    }
}
async function put({ ledger, contextId, fence }, items, metadata, marks) {
    const receipts = await ledger.putBatch(contextId, items.map((item) => ({
        ...item,
        metadata: { ...(item.metadata ?? { sdk: ownSdk, ...metadata }), ...marks },
    })));
    return (await fence?.keeps(receipts)) === false ? undefined : receipts;
}
function rangesOf(places) {
    const ranges = [];
    for (const place of places) {
        const sequence = Number(place.sequence);
        const last = ranges.at(-1);
        if (last?.[1] === sequence - 1)
            last[1] = sequence;
        else
            ranges.push([sequence, sequence]);
    }
    return ranges;
}
async function appendMarker(history, marker, head) {
    const { ledger, contextId } = history;
    // Without the id, the ledger would take the equal marker of another writer for a retry.
    const payload = { ...marker, id: crypto.randomUUID() };
    let previous = BigInt(head.sequence);
    for (let waitMs = 1; waitMs <= waitMsMax;) {
        try {
            const { duplicate, entry } = await ledger.append(contextId, markerKey, payload, {
                idempotencyKey: `marker-after:${previous}`,
            });
            // An erased marker keeps its idempotency key, and answers any payload as a duplicate.
            if (!duplicate || entry.erased === undefined)
                return entry.sequence;
            previous = entry.sequence;
        }
        catch (error) {
            if (readFailure(error).reason !== "IDEMPOTENCY_KEY_REUSED")
                throw error;
            // The other marker cannot be read before it is committed.
            await pause(waitMs, undefined);
            if ((await history.head()).sequence !== head.sequence)
                return undefined;
            waitMs *= 2;
        }
    }
    throw new Error(`an entry of ${contextId} has the idempotency key marker-after:${previous}, but is not committed or not a marker: try again, or erase that entry`);
}
