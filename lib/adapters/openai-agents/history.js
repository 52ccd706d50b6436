import { readBackwards } from "../backwards.js";
import { isItem, isStaged, markerKey, markerOf, ownSdk } from "./layout.js";
import { formerSequenceOf, renumbered } from "./re-appended.js";
export class History {
    ledger;
    contextId;
    fence;
    constructor(ledger, contextId, fence) {
        this.fence = fence;
        this.ledger = ledger;
        this.contextId = contextId;
    }
    async head() {
        for await (const entry of this.#backwards({ key: markerKey }, 1)) {
            const marker = await this.#markerOf(entry);
            if (marker !== undefined)
                return { sequence: Number(entry.sequence), start: marker.start };
        }
        return { sequence: 0, start: 0 };
    }
    async tail(head, limit) {
        const entries = [];
        const removed = new Set();
        const collect = (entry) => {
            if (isItem(entry) && !removed.has(Number(entry.sequence)))
                entries.push(entry);
        };
        const collectAdded = async ({ adds }) => {
            for (const [from, to] of adds.toReversed())
                if (entries.length < limit)
                    for await (const entry of this.#backwards({ after: from - 1, before: to + 1 }, limit)) {
                        collect(entry);
                        if (entries.length === limit)
                            break;
                    }
        };
        let { start } = head;
        let newest;
        let waiting;
        for await (const entry of this.#backwards({ after: start }, limit + 1)) {
            newest ??= entry;
            const marker = entry.key === markerKey ? await this.#markerOf(entry) : undefined;
            if (waiting !== undefined && (entry.sequence <= waiting.through || marker !== undefined)) {
                await collectAdded(waiting);
                waiting = undefined;
            }
            if (entry.sequence <= start || entries.length === limit)
                break;
            if (marker !== undefined) {
                waiting = marker;
                start = Math.max(start, marker.start);
                for (const sequence of marker.removes)
                    removed.add(sequence);
            }
            else if (!isStaged(entry))
                collect(entry);
            if (entries.length === limit)
                break;
        }
        if (waiting !== undefined)
            await collectAdded(waiting);
        return { through: Number(newest?.sequence ?? 0), newest, entries: entries.toReversed() };
    }
    async items(entries) {
        const items = [];
        for (const entry of entries) {
            const sdk = entry.metadata["sdk"];
            if (sdk !== ownSdk)
                throw new Error(`entry ${entry.sequence} of ${this.contextId} is an item of the ${sdk} SDK, whose format the ${ownSdk} SDK cannot use: continue the session in that language, or use another session id`);
            items.push(await this.ledger.read(this.contextId, entry).json());
        }
        return items;
    }
    async operation({ start }, id) {
        for await (const entry of this.#backwards({ key: markerKey, after: start }, Infinity)) {
            const operation = markerOf(entry)?.operation;
            if (operation?.id === id)
                return operation;
        }
        return undefined;
    }
    async has({ sequence, id }) {
        const [entry] = await this.ledger.last(this.contextId, { before: sequence + 1n, limit: 1 });
        return entry?.sequence === sequence && (entry.id === id || entry.erased !== undefined);
    }
    async #markerOf(entry) {
        const marker = markerOf(entry);
        let lowest = formerSequenceOf(entry.metadata);
        if (marker === undefined || lowest === undefined)
            return marker;
        const moved = new Map([[lowest, Number(entry.sequence)]]);
        for await (const { sequence, metadata } of this.#backwards({ before: Number(entry.sequence) }, 16)) {
            if (sequence < lowest)
                break;
            const former = formerSequenceOf(metadata);
            if (former !== undefined && former < lowest)
                moved.set((lowest = former), Number(sequence));
        }
        return { ...marker, ...renumbered(marker, moved) };
    }
    #backwards(range, expected) {
        return readBackwards(this.ledger, this.contextId, range, expected);
    }
}
