import { readFailure } from "../../../client/index.js";
import { pageBytes } from "../../../client/read-pages.js";
import { splitValue } from "../../../client/split-value.js";
import { limits } from "../../../core/limits.js";
import { erasedRangeOf, isErasureRecord, requireConfirmed, unconfirmedIn } from "../../erase.js";
import { ChatHistory } from "./history.js";
import { keys, randomName } from "./layout.js";
const ownKeys = new Set(Object.values(keys));
export class ChatLog {
    ledger;
    contextId;
    history = new ChatHistory();
    seen = 0n;
    isOutdated = false;
    requests = 0;
    #written = [];
    #erasures = [];
    #erasedRanges = new Map();
    #messageMetadata;
    constructor(ledger, contextId, messageMetadata = {}) {
        this.#messageMetadata = messageMetadata;
        this.ledger = ledger;
        this.contextId = contextId;
    }
    async read() {
        this.#erasures.length = 0;
        // An erasure between the two reads may have taken messages. One that both attempts have found is older than the second.
        let known;
        do {
            known = this.#erasures.splice(0).length;
            await this.#readOnce();
        } while (this.#erasures.length > known && this.history.tree.head !== undefined);
        this.isOutdated = false;
        this.#erasures.length = 0;
        return this;
    }
    async #readOnce() {
        this.history = new ChatHistory();
        for await (const entry of this.#get({ key: keys.message }))
            await this.add(entry);
        this.seen = this.history.base;
        await this.catchUp();
    }
    async readIfRunning() {
        const [newest] = await this.ledger.last(this.contextId, { limit: 1 });
        const hasEnded = newest === undefined || (newest.key === keys.message && "node" in newest.metadata);
        return hasEnded ? this : await this.read();
    }
    watch(options) {
        // The client also asks for the hash of the entry that it continues after.
        this.requests += 2;
        return this.ledger.watch(this.contextId, { ...options, after: this.seen });
    }
    async catchUp(before = 0n) {
        for await (const entry of this.#get({ after: this.seen, before }))
            await this.add(entry);
    }
    async add(entry) {
        const { sequence, key, metadata } = entry;
        this.seen = sequence;
        if (entry.erased === undefined && isErasureRecord(entry)) {
            this.#erasures.push(erasedRangeOf(entry));
            this.#erasedRanges.set(sequence, erasedRangeOf(entry));
            this.history.version = sequence;
        }
        else if (entry.erased !== undefined || this.#isInErasedRange(sequence))
            this.history.addErased(sequence);
        else {
            if (ownKeys.has(key))
                this.history.add(sequence, entry.time.getTime(), {
                    key,
                    metadata,
                    value: await this.#valueOf(entry),
                });
            return;
        }
        this.isOutdated = true;
    }
    append(value) {
        return this.#write([value], undefined);
    }
    claim(values) {
        const completed = values.map((value) => value.key === keys.message
            ? { ...value, metadata: { ...value.metadata, ...this.#messageMetadata } }
            : value);
        return this.#write(completed, `after:${this.history.base}`);
    }
    async #write(values, claimKey) {
        const { base } = this.history;
        const { entries, ends, bytes } = await entriesOf(values, claimKey);
        this.requests += Math.ceil(bytes / (limits.batchBytesMax - limits.payloadBytesMax));
        let sequences;
        let isOwn = true;
        try {
            const receipts = await this.ledger.putBatch(this.contextId, entries);
            sequences = receipts.map(({ sequence }) => sequence);
            // A repeated key is not refused if its entry is erased.
            if (claimKey !== undefined && receipts.at(-1)?.duplicate)
                isOwn = !(await this.#isErased(sequences.at(-1) ?? 0n));
        }
        catch (error) {
            const { reason, sequence = "0" } = readFailure(error);
            if (reason !== "IDEMPOTENCY_KEY_REUSED")
                throw error;
            // A claim is refused as soon as the other one is queued, which may be before it can be read.
            for await (const entry of this.#get({ after: this.seen, minSequence: BigInt(sequence) }))
                await this.add(entry);
            return await this.#outcome("overtaken", base);
        }
        if (!isOwn)
            sequences.pop();
        for (const [at, sequence] of sequences.entries()) {
            if (sequence > this.seen + 1n)
                await this.catchUp(sequence);
            const value = ends.get(at);
            if (value !== undefined && sequence > this.seen)
                this.history.add(sequence, Date.now(), value);
            if (sequence > this.seen)
                this.seen = sequence;
        }
        if (!isOwn)
            await this.catchUp();
        return await this.#outcome(isOwn ? "stored" : "overtaken", base, sequences);
    }
    async #outcome(result, base, added = []) {
        const anchors = this.#written.length > 0 ? this.#written : [base];
        const deletion = this.#erasures
            .splice(0)
            .findLast(({ from, to }) => anchors.some((anchor) => from <= anchor && anchor <= to));
        for (const sequence of added)
            this.#written.push(sequence);
        if (deletion === undefined)
            return result;
        this.history = new ChatHistory();
        await this.#eraseOwn(this.#written.splice(0).filter((sequence) => sequence > deletion.to));
        return "deleted";
    }
    async #eraseOwn(sequences) {
        const ranges = [];
        for (const sequence of sequences) {
            const last = ranges.at(-1);
            if (last?.to === sequence - 1n)
                last.to = sequence;
            else
                ranges.push({ from: sequence, to: sequence });
        }
        const unconfirmed = [];
        for (const range of ranges)
            unconfirmed.push(...unconfirmedIn(this.contextId, await this.ledger.erase(this.contextId, range, { reason: "chat deleted" })));
        requireConfirmed(unconfirmed);
    }
    #isInErasedRange(sequence) {
        for (const { from, to } of this.#erasedRanges.values())
            if (from <= sequence && sequence <= to)
                return true;
        return false;
    }
    async #isErased(sequence) {
        for await (const entry of this.#get({ after: sequence - 1n, limit: 1 }))
            return entry.erased !== undefined;
        return true;
    }
    async *#get(range) {
        let bytes = 0;
        this.requests += 1;
        for await (const entry of this.ledger.get(this.contextId, range)) {
            bytes += entry.payload.length;
            if (bytes > pageBytes)
                [this.requests, bytes] = [this.requests + 1, entry.payload.length];
            yield entry;
        }
    }
    async #valueOf(entry) {
        try {
            const text = await this.ledger.read(this.contextId, entry).text();
            if (text.length > entry.payload.length)
                this.requests += Math.ceil(text.length / (pageBytes / 2));
            return JSON.parse(text);
        }
        catch (error) {
            if (error instanceof Error && "code" in error)
                throw error;
            return undefined;
        }
    }
}
async function entriesOf(values, claimKey) {
    const entries = [];
    const ends = new Map();
    let bytes = 0;
    for (const value of values) {
        for await (const entry of splitValue({
            key: value.key,
            metadata: value.metadata,
            payload: JSON.stringify(value.value),
        })) {
            entries.push(entry);
            bytes += entry.payload.length;
        }
        ends.set(entries.length - 1, value);
    }
    const last = entries.at(-1);
    // The random text tells a repetition of this call from the same entry of another process.
    if (last !== undefined && claimKey !== undefined)
        entries[entries.length - 1] = {
            ...last,
            idempotencyKey: claimKey,
            metadata: { ...last.metadata, claim: randomName() },
        };
    return { entries, ends, bytes };
}
