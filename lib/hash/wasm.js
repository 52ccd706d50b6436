import { createSHA256 } from "hash-wasm";
import { batchHashing } from "../core/merkle/batch-hashing.js";
export async function loadWasmHasher() {
    const [oneShot, shared] = await Promise.all([createSHA256(), createSHA256()]);
    const streams = new SharedStreams(shared);
    return batchHashing({
        sha256: (bytes) => oneShot.init().update(bytes).digest("binary"),
        stream: () => streams.begin(),
    });
}
class SharedStreams {
    #instance;
    #inUse;
    constructor(instance) {
        this.#instance = instance;
    }
    begin() {
        this.#putAway();
        this.#instance.init();
        this.#inUse = new SharedStream((stream) => this.#take(stream));
        return this.#inUse;
    }
    #take(stream) {
        if (this.#inUse !== stream) {
            this.#putAway();
            this.#instance.load(stream.state);
            this.#inUse = stream;
        }
        return this.#instance;
    }
    #putAway() {
        if (this.#inUse !== undefined && !this.#inUse.ended)
            this.#inUse.state = this.#instance.save();
        this.#inUse = undefined;
    }
}
class SharedStream {
    state = new Uint8Array(0);
    ended = false;
    #take;
    constructor(take) {
        this.#take = take;
    }
    update(bytes) {
        this.#take(this).update(bytes);
    }
    digest() {
        const digest = this.#take(this).digest("binary");
        this.ended = true;
        return digest;
    }
}
