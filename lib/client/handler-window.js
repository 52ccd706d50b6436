import { parseCauses } from "../core/causes.js";
import { causesMetadataName } from "../core/entry.js";
const payloadBytesMax = 64 * 1024 * 1024;
export class HandlerWindow {
    #parts;
    #oldest;
    #newest;
    #lastOf = new Map();
    #ready = [];
    #added = 0;
    #passed = 0;
    #running = 0;
    #payloadBytes = 0;
    #startsBefore = Infinity;
    #failure;
    constructor(parts) {
        this.#parts = parts;
    }
    get length() {
        return this.#added - this.#passed;
    }
    get isIdle() {
        return this.#running === 0;
    }
    get wantsEntry() {
        return this.#running < this.#parts.concurrency && this.#payloadBytes < payloadBytesMax;
    }
    get obstacle() {
        return this.#running < this.#parts.concurrency ? this.#oldest?.consumed : undefined;
    }
    get failure() {
        return this.#failure;
    }
    add(consumed, cursor) {
        const { contextId, entry } = consumed;
        const earlier = this.#lastOf.get(contextId);
        const slot = {
            order: this.#added++,
            cursor,
            consumed,
            earlier,
            blockers: 0,
            blocked: [],
            next: undefined,
        };
        if (earlier !== undefined)
            block(slot, earlier);
        if (this.#running > 0)
            for (const cause of parseCauses(entry.metadata[causesMetadataName])) {
                let blocker = this.#lastOf.get(cause.contextId);
                while (blocker?.consumed !== undefined && blocker.consumed.entry.sequence > cause.sequence)
                    blocker = blocker.earlier;
                if (blocker?.consumed !== undefined)
                    block(slot, blocker);
            }
        this.#lastOf.set(contextId, slot);
        this.#payloadBytes += entry.payload.length;
        if (this.#newest === undefined)
            this.#oldest = slot;
        else
            this.#newest.next = slot;
        this.#newest = slot;
        if (slot.blockers === 0)
            this.#ready.unshift(slot);
        this.#startReady();
    }
    moved = (cursor) => {
        if (this.#newest === undefined)
            this.#parts.onPassed(cursor, 0);
        else
            this.#newest.cursor = cursor;
    };
    stop() {
        this.#startsBefore = 0;
    }
    #startReady() {
        while (this.#running < this.#parts.concurrency) {
            const slot = this.#ready.at(-1);
            if (slot?.consumed === undefined || slot.order >= this.#startsBefore)
                return;
            this.#ready.pop();
            this.#running += 1;
            void this.#run(slot, slot.consumed);
        }
    }
    async #run(slot, consumed) {
        const payloadBytes = consumed.entry.payload.length;
        try {
            await this.#parts.handler(consumed);
            this.#payloadBytes -= payloadBytes;
            this.#release(slot, consumed.contextId);
        }
        catch (error) {
            const { order } = slot;
            this.#startsBefore = Math.min(this.#startsBefore, order);
            if (order < (this.#failure?.order ?? Infinity))
                this.#failure = { error, consumed, order };
        }
        this.#running -= 1;
        this.#startReady();
        this.#parts.onEnded();
    }
    #release(slot, contextId) {
        slot.consumed = undefined;
        slot.earlier = undefined;
        if (this.#lastOf.get(contextId) === slot)
            this.#lastOf.delete(contextId);
        for (const waiting of slot.blocked)
            if (--waiting.blockers === 0)
                this.#ready.splice(this.#ready.findLastIndex(({ order }) => order > waiting.order) + 1, 0, waiting);
        if (slot !== this.#oldest)
            return;
        let last = slot;
        while (last.next !== undefined && last.next.consumed === undefined)
            last = last.next;
        this.#oldest = last.next;
        if (last.next === undefined)
            this.#newest = undefined;
        this.#passed = last.order + 1;
        this.#parts.onPassed(last.cursor, this.#passed - slot.order);
    }
}
function block(slot, blocker) {
    slot.blockers += 1;
    blocker.blocked.push(slot);
}
