import { erasureKey, isErasureRecord } from "../erase.js";
import { isObject } from "../json.js";
import { isLine, readLine, readObject } from "./transcript.js";
const summaryKey = "summary";
export const staleSummaryReason = "summary of erased lines";
const entriesPerSummary = 16n;
export class Summaries {
    #ledger;
    #fold;
    constructor(ledger, fold) {
        this.#ledger = ledger;
        this.#fold = fold;
    }
    async read(contextId, key) {
        const [entry] = await this.#ledger.last(contextId, { key: summaryKey, limit: 1 });
        const stored = entry && (await this.#storedIn(contextId, entry));
        return await this.#foldAfter(contextId, key, stored ?? { through: 0 });
    }
    async update(contextId, key, appended) {
        if (!appended.some(({ sequence, duplicate }) => !duplicate && sequence % entriesPerSummary === 0n))
            return;
        const folded = await this.read(contextId, key);
        const { sequence } = await this.#ledger.put(contextId, summaryKey, JSON.stringify(folded));
        const after = BigInt(folded.through);
        if (sequence === after + 1n)
            return;
        // Another process may have erased what the summary quotes, after it was read.
        for await (const entry of this.#ledger.get(contextId, { key: erasureKey, after, before: sequence })) {
            if (!isErasureRecord(entry))
                continue;
            await this.#ledger.eraseValue(contextId, sequence, { reason: staleSummaryReason });
            return;
        }
    }
    async #storedIn(contextId, entry) {
        const { through, data } = (await readObject(this.#ledger, contextId, entry)) ?? {};
        if (typeof through !== "number" || !Number.isInteger(through) || !isObject(data))
            return undefined;
        return through > 0 && through < entry.sequence ? { through, data } : undefined;
    }
    async #foldAfter(contextId, key, known) {
        let { through, data } = known;
        for await (const entry of this.#ledger.get(contextId, { after: BigInt(through) })) {
            // The known summary may quote what was erased.
            if (isErasureRecord(entry) && known.through > 0)
                return await this.#foldAfter(contextId, key, { through: 0 });
            through = Number(entry.sequence);
            const line = isLine(entry) ? await readLine(this.#ledger, contextId, entry) : undefined;
            if (line === undefined)
                continue;
            ({ data } = this.#fold(data && { sessionId: key.sessionId, mtime: 0, data }, key, [line]));
        }
        return { through, data };
    }
}
