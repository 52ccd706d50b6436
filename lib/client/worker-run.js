import { referenceText } from "../core/causes.js";
import { ConsumerPosition } from "./consumer-position.js";
import { HandlerWindow, } from "./handler-window.js";
const heldUpMs = 10_000;
export class WorkerRun {
    #parts;
    #cursor;
    #ending = new AbortController();
    #position;
    #window;
    #wake = () => { };
    #hasBegun = false;
    #wasOverwritten = false;
    #heldUp;
    constructor(parts, cursor) {
        this.#parts = parts;
        this.#cursor = cursor;
        this.#position = new ConsumerPosition({
            ...parts,
            cursor,
            ending: this.#ending,
            onSaved: ({ hasOtherWorker }) => {
                // One such save may be that of an earlier run, one that was cut off, or the cluster's own.
                if (hasOtherWorker && this.#wasOverwritten)
                    parts.onOtherWorker();
                this.#wasOverwritten = hasOtherWorker;
                this.#wake();
            },
        });
        this.#window = new HandlerWindow({
            ...parts,
            onPassed: this.#position.moved,
            onEnded: () => {
                if (this.#window.failure !== undefined)
                    this.#ending.abort();
                this.#wake();
            },
        });
        this.#ending.signal.addEventListener("abort", () => this.#wake());
    }
    get hasBegun() {
        return this.#hasBegun;
    }
    async run() {
        const { signal } = this.#parts;
        const window = this.#window;
        const end = () => {
            window.stop();
            this.#ending.abort(signal?.reason);
        };
        // Edge runtimes have no AbortSignal.any.
        signal?.addEventListener("abort", end);
        if (signal?.aborted)
            end();
        const errors = [];
        await this.#read().catch((error) => {
            const isReset = this.#position.continueAt !== undefined && error === this.#ending.signal.reason;
            if (!isReset)
                errors.push(error);
        });
        if (window.failure === undefined)
            window.stop();
        while (!window.isIdle)
            await this.#change();
        signal?.removeEventListener("abort", end);
        const isAbort = (error) => signal?.aborted === true && error === signal.reason;
        if (window.failure !== undefined && !isAbort(window.failure.error))
            errors.unshift(withEntry(window.failure, this.#parts.onUnnamedFailure));
        const failures = errors.filter((error) => !isAbort(error));
        // The first failure matters more, and an older position only repeats entries.
        await this.#position.finish().catch((error) => failures.push(error));
        if (failures.length > 0)
            throw failures[0];
        return signal?.aborted ? undefined : this.#position.continueAt;
    }
    async #read() {
        const { watch, onNotice, onErased, untilCaughtUp } = this.#parts;
        const { signal } = this.#ending;
        await this.#position.begin();
        signal.throwIfAborted();
        this.#hasBegun = true;
        const items = watch({
            ...(this.#cursor === "" ? {} : { after: this.#cursor }),
            onErased: async (notice) => {
                await this.#drain();
                await onErased(notice);
            },
            onProgress: this.#window.moved,
            signal,
        });
        for await (const item of items) {
            signal.throwIfAborted();
            if (item.kind === "entry") {
                this.#window.add({ contextId: item.contextId, entry: item.entry }, item.cursor);
            }
            else {
                await this.#drain();
                await onNotice(item);
                this.#position.moved(item.cursor, 1);
                if (item.kind === "caught-up" && untilCaughtUp)
                    return;
            }
            while (!signal.aborted && (!this.#window.wantsEntry || this.#isFull)) {
                this.#noteObstacle(this.#window.obstacle);
                await this.#change();
            }
            this.#noteObstacle(undefined);
            signal.throwIfAborted();
        }
    }
    get #isFull() {
        return this.#window.length + this.#position.unsavedItems >= this.#parts.saveAfterEntries;
    }
    async #drain() {
        while (!this.#window.isIdle && !this.#ending.signal.aborted)
            await this.#change();
        this.#ending.signal.throwIfAborted();
    }
    #change() {
        return new Promise((resolve) => (this.#wake = resolve));
    }
    #noteObstacle(obstacle) {
        if (obstacle === this.#heldUp?.obstacle)
            return;
        clearTimeout(this.#heldUp?.timer);
        this.#heldUp = obstacle && {
            obstacle,
            timer: setTimeout(() => this.#parts.onHeldUp(placeOf(obstacle)), heldUpMs),
        };
    }
}
function placeOf({ contextId, entry }) {
    return referenceText({ contextId, sequence: Number(entry.sequence) });
}
function withEntry({ error, consumed }, onUnnamed) {
    const note = ` (in the handler of entry ${placeOf(consumed)})`;
    if (typeof error === "string")
        return new Error(error + note, { cause: error });
    if (!(error instanceof Error)) {
        onUnnamed(placeOf(consumed));
        return error;
    }
    const { message, stack } = error;
    if (message.endsWith(note))
        return error;
    const changed = { message: message + note, stack: stack?.replace(/(?=\n +at )|$/, () => note) };
    // Some errors have getters for these, and a frozen one takes neither.
    for (const [name, value] of Object.entries(changed))
        Reflect.defineProperty(error, name, { value, writable: true, configurable: true });
    return error;
}
