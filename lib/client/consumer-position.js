import { SerialQueue } from "../system/tasks/serial.js";
import { readFailure } from "./failure.js";
import { pause } from "./pause.js";
const finishMs = 5000;
const retryMs = 250;
export class ConsumerPosition {
    #parts;
    #saves = new SerialQueue();
    #cursor;
    #savedCursor;
    #handledItems = 0;
    #savedItems = 0;
    #timer;
    constructor(parts) {
        this.#parts = parts;
        this.#cursor = parts.cursor;
        this.#savedCursor = parts.cursor;
    }
    moved = (cursor) => {
        this.#cursor = cursor;
        this.#timer ??= setTimeout(() => this.#saveInBackground(), this.#parts.saveAfterMs);
    };
    async advance(cursor) {
        const { saveAfterEntries, ending } = this.#parts;
        this.#handledItems += 1;
        this.moved(cursor);
        if (this.#handledItems - this.#savedItems >= saveAfterEntries)
            await this.#saves.run(() => this.#save(ending.signal));
    }
    async finish() {
        clearTimeout(this.#timer);
        this.#parts.ending.abort();
        const late = new AbortController();
        const text = `the consumer's position was not saved within ${finishMs} ms; its last entries will be repeated`;
        const deadline = setTimeout(() => late.abort(new Error(text)), finishMs);
        await this.#saves.run(() => this.#save(late.signal)).finally(() => clearTimeout(deadline));
    }
    #saveInBackground() {
        const { ending } = this.#parts;
        const save = () => {
            // Only now, so that saves do not pile up behind one that waits for the server.
            this.#timer = undefined;
            return this.#save(ending.signal);
        };
        this.#saves.run(save).catch((error) => ending.abort(error));
    }
    async #save(signal) {
        for (;;) {
            const items = this.#handledItems;
            const cursor = this.#cursor;
            try {
                if (cursor !== this.#savedCursor)
                    await this.#parts.save(cursor, signal);
                this.#savedCursor = cursor;
                this.#savedItems = items;
                return;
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
