import { SerialQueue } from "../system/tasks/serial.js";
import { readFailure } from "./failure.js";
import { pause } from "./pause.js";
const finishMs = 5000;
const retryMs = 250;
const pollMs = 5000;
export class ConsumerPosition {
    #parts;
    #saves = new SerialQueue();
    #cursor;
    #savedCursor;
    #handledItems = 0;
    #sentItems = 0;
    #savedItems = 0;
    #isSaveQueued = false;
    #timer;
    #poll;
    #continueAt;
    constructor(parts) {
        this.#parts = parts;
        this.#cursor = parts.cursor;
        this.#savedCursor = parts.cursor;
    }
    get unsavedItems() {
        return this.#handledItems - this.#savedItems;
    }
    get continueAt() {
        return this.#continueAt;
    }
    async begin() {
        await this.#save(this.#parts.ending.signal);
        this.#poll = setInterval(() => this.#saveInBackground(), pollMs);
    }
    moved = (cursor, items) => {
        const { saveAfterMs, saveAfterEntries } = this.#parts;
        this.#cursor = cursor;
        this.#handledItems += items;
        this.#timer ??= setTimeout(() => this.#saveInBackground(), saveAfterMs);
        if (2 * (this.#handledItems - this.#sentItems) >= saveAfterEntries)
            this.#saveInBackground();
    };
    async finish() {
        clearTimeout(this.#timer);
        clearInterval(this.#poll);
        this.#parts.ending.abort();
        const late = new AbortController();
        const text = `the consumer's position was not saved within ${finishMs} ms; its last entries will be repeated`;
        const deadline = setTimeout(() => late.abort(new Error(text)), finishMs);
        const save = async () => {
            if (this.#cursor !== this.#savedCursor)
                await this.#save(late.signal);
        };
        await this.#saves.run(save).finally(() => clearTimeout(deadline));
    }
    #saveInBackground() {
        const { ending } = this.#parts;
        if (this.#isSaveQueued || ending.signal.aborted)
            return;
        this.#isSaveQueued = true;
        const save = async () => {
            // Only now, so that saves do not pile up behind one that waits for the server.
            this.#isSaveQueued = false;
            clearTimeout(this.#timer);
            this.#timer = undefined;
            await this.#save(ending.signal);
        };
        this.#saves.run(save).catch((error) => ending.abort(error));
    }
    async #save(signal) {
        while (this.#continueAt === undefined) {
            this.#sentItems = this.#handledItems;
            const cursor = this.#cursor;
            try {
                const answer = await this.#parts.save(cursor, this.#savedCursor, signal);
                this.#savedCursor = cursor;
                this.#savedItems = this.#sentItems;
                this.#continueAt = answer.continueAt;
                if (answer.continueAt !== undefined)
                    this.#parts.ending.abort();
                return this.#parts.onSaved(answer);
            }
            catch (error) {
                signal.throwIfAborted();
                const { transient, code, retryAfterMs } = readFailure(error);
                if (!transient && code !== "DEADLINE_EXCEEDED")
                    throw error;
                await pause(Math.max(retryMs, retryAfterMs), signal);
            }
        }
    }
}
