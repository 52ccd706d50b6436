import { referenceText } from "../core/causes.js";
import { accountsFor, erasureKey, recordedErasure } from "../core/erasure.js";
import { limits } from "../core/limits.js";
import { checkChainBound } from "../core/tlog/chain-file.js";
import { inLanes } from "../system/in-lanes.js";
import { storedFields } from "./entry.js";
const gapMax = 8;
export const callsMax = 8;
export class ChainReader {
    #client;
    #signal;
    #entries = new Map();
    #payloadBytes = 0;
    constructor(client, signal) {
        this.#client = client;
        this.#signal = signal;
    }
    at(reference) {
        return this.#entries.get(referenceText(reference));
    }
    async read(references) {
        await inLanes(runsOf(references), callsMax, async ({ contextId, first, last, wanted }) => {
            const run = { first, leaves: [] };
            const range = { after: BigInt(first - 1), limit: last - first + 1, signal: this.#signal };
            for await (const entry of this.#client.get(contextId, range)) {
                // A view would keep the whole page in memory.
                run.leaves.push(new Uint8Array(entry.contentHash));
                if (wanted.has(Number(entry.sequence)))
                    this.#keep(contextId, entry, run);
            }
        });
    }
    async erasureRecord({ contextId, sequence }, mark) {
        const known = this.at({ contextId, sequence: Number(mark.recordSequence) });
        if (known !== undefined && accountsFor(recordedErasure(known), sequence, mark))
            return known;
        // A record that was re-appended after a fork is elsewhere than the entry says.
        const range = { after: BigInt(sequence), key: erasureKey, signal: this.#signal };
        for await (const entry of this.#client.get(contextId, range)) {
            if (!accountsFor(recordedErasure(storedFields(entry)), sequence, mark))
                continue;
            const first = Number(entry.sequence);
            return (this.at({ contextId, sequence: first }) ??
                this.#keep(contextId, entry, { first, leaves: [entry.contentHash] }));
        }
        return undefined;
    }
    #keep(contextId, entry, run) {
        this.#payloadBytes += entry.payload.length;
        // The file has them in base64.
        checkChainBound((this.#payloadBytes * 4) / 3, limits.chainBytesMax, "bytes");
        const [payload, contentHash] = [new Uint8Array(entry.payload), new Uint8Array(entry.contentHash)];
        const read = { ...storedFields(entry), payload, contextId, contentHash, run };
        this.#entries.set(referenceText(read), read);
        return read;
    }
}
function runsOf(references) {
    const runs = [];
    const newest = new Map();
    for (const { contextId, sequence } of [...references].sort((a, b) => a.sequence - b.sequence)) {
        let run = newest.get(contextId);
        if (run === undefined || sequence - run.last > gapMax + 1) {
            run = { contextId, first: sequence, last: sequence, wanted: new Set() };
            runs.push(run);
            newest.set(contextId, run);
        }
        run.last = sequence;
        run.wanted.add(sequence);
    }
    return runs;
}
