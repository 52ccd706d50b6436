import { readFailure } from "../../client/index.js";
import { erasedRangeOf, isErasureRecord } from "../erase.js";
import { nameOf } from "../names.js";
import { isStartEvent } from "./chunks.js";
const startKey = "start";
const messageKey = "message";
export const chunksKey = "chunks";
const stateKeyOf = (start) => `state:${start}`;
export function changeIn(entry, { start }) {
    if (entry.key === startKey)
        return "replaced";
    if (entry.key === stateKeyOf(start))
        return entry.json().state;
    if (!isErasureRecord(entry))
        return undefined;
    const { from, to } = erasedRangeOf(entry);
    return from <= start && start <= to ? "deleted" : undefined;
}
export class StreamLog {
    ledger;
    contextId;
    constructor(ledger, contextId) {
        this.ledger = ledger;
        this.contextId = contextId;
    }
    async newest(key = "") {
        return (await this.ledger.last(this.contextId, { key, limit: 1 }))[0];
    }
    async latestSequence() {
        return (await this.newest())?.sequence ?? 0n;
    }
    async current() {
        const start = await this.newest(startKey);
        return start && (await this.#streamOf(start));
    }
    async *before({ start }) {
        for await (const entry of this.ledger.get(this.contextId, {
            key: startKey,
            before: start,
            newestFirst: true,
        }))
            yield await this.#streamOf(entry);
    }
    async message({ sequence }) {
        for await (const entry of this.ledger.get(this.contextId, { after: BigInt(sequence - 1), limit: 1 }))
            if (entry.key === messageKey)
                return await this.ledger.read(this.contextId, entry).json();
        return undefined;
    }
    async #streamOf(start) {
        const stream = started(start.sequence, start.json());
        const changed = await this.newest(stateKeyOf(stream.start));
        if (changed === undefined)
            return stream;
        return { ...stream, state: changed.json().state, since: changed.sequence };
    }
    async start(silenceMs, request, metadata = {}) {
        const { continued, ...questions } = request ?? {};
        const continues = continued && (await this.#storeMessage(continued, metadata));
        const start = continues === undefined ? { silenceMs } : { silenceMs, continues };
        const { entry } = await this.ledger.append(this.contextId, startKey, { ...start, ...questions }, { metadata });
        return started(entry.sequence, start);
    }
    async #storeMessage(message, metadata) {
        const { sequence } = await this.ledger.put(this.contextId, messageKey, JSON.stringify(message), {
            metadata,
        });
        return { sequence: Number(sequence), partCount: message.parts.length };
    }
    async putBatch(stream, batch, count) {
        const put = (more, idempotencyKey) => this.ledger.put(this.contextId, chunksKey, JSON.stringify(batch), {
            metadata: { producer: String(stream.since), batch: String(count), ...more },
            ...(idempotencyKey !== undefined && { idempotencyKey }),
        });
        const messageId = stream.continues === undefined ? batch.find(isStartEvent)?.["messageId"] : undefined;
        if (typeof messageId !== "string" || messageId === "")
            return (await put()).sequence;
        let begunAt;
        try {
            begunAt = (await put(undefined, `message:${await nameOf(messageId)}`)).sequence;
            // A repeated key is not refused if its entry is erased.
            if (begunAt > stream.since)
                return begunAt;
        }
        catch (error) {
            const { reason, sequence = "0" } = readFailure(error);
            if (reason !== "IDEMPOTENCY_KEY_REUSED")
                throw error;
            begunAt = BigInt(sequence);
        }
        return (await put(begunAt < stream.start ? { begunAt: String(begunAt) } : undefined)).sequence;
    }
    async startFirst(silenceMs, metadata) {
        const latest = await this.latestSequence();
        if ((await this.newest(startKey)) !== undefined)
            return undefined;
        const start = await this.#claim(latest, startKey, { silenceMs }, metadata);
        return start === undefined ? undefined : started(start, { silenceMs });
    }
    async change(stream, state) {
        const since = await this.#claim(stream.since, stateKeyOf(stream.start), { state });
        return since === undefined ? undefined : { ...stream, state, since };
    }
    async #claim(after, key, payload, ofStream) {
        const idempotencyKey = `${key}:after:${after}`;
        // Tells a retry of this call from the call of another process.
        const metadata = { claim: crypto.randomUUID(), ...ofStream };
        try {
            const { entry } = await this.ledger.append(this.contextId, key, payload, { idempotencyKey, metadata });
            return entry.metadata["claim"] === metadata.claim ? entry.sequence : undefined;
        }
        catch (error) {
            const { reason, sequence = "0" } = readFailure(error);
            if (reason !== "IDEMPOTENCY_KEY_REUSED")
                throw error;
            // A claim is refused as soon as the other one is queued, which may be before it can be read.
            await this.ledger.last(this.contextId, { key, limit: 1, minSequence: BigInt(sequence) });
            return undefined;
        }
    }
}
function started(start, payload) {
    return { ...payload, start, state: "running", since: start };
}
