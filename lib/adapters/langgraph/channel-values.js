/**
 * The values of a checkpoint's channels. Small ones are in its entry. Others have entries of their own, whose keys it names, and
 * which later checkpoints name again for as long as the value begins with them.
 *
 * @module
 */
import { entryOf, keyOf, randomName, typeOf } from "./layout.js";
import { growthOf, joinPieces } from "./pieces.js";
import { Recent } from "./recent.js";
const inlineBytesMax = 256;
const cachedCharactersMax = 32 * 1024 * 1024;
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
export class ChannelValues {
    /** By context and key. No key is used twice, so a text is never out of date. */
    #texts = new Recent(cachedCharactersMax, ({ length }) => length);
    /** Returns undefined for a small value. `earlier` are the keys that the channel has in the parent checkpoint. */
    async plan(namespace, [channel, value], earlier) {
        const [type, bytes] = await namespace.serde.dumpsTyped(value);
        if (type === "json" && bytes.length <= inlineBytesMax)
            return undefined;
        const key = `${await keyOf("value", namespace, channel)}:${randomName()}`;
        const text = jsonText(type, bytes);
        if (text === undefined)
            return { keys: [key], entry: entryOf(key, [type, bytes]) };
        const pieces = earlier.map((each) => this.#texts.get(cacheKey(namespace, each)));
        const { kept, added } = growthOf(text, pieces);
        for (const replaced of earlier.slice(kept))
            this.#texts.delete(cacheKey(namespace, replaced));
        if (added === undefined)
            return { keys: earlier.slice(0, kept) };
        const payload = kept === 0 ? bytes : encoder.encode(added);
        // A slice of the text would keep all of it in memory.
        this.#texts.set(cacheKey(namespace, key), kept === 0 ? text : decoder.decode(payload));
        return { keys: [...earlier.slice(0, kept), key], entry: entryOf(key, [type, payload]) };
    }
    async read(thread, keys) {
        const pieces = await Promise.all(keys.map((key) => this.#piece(thread, key)));
        const opaque = pieces.find((piece) => typeof piece !== "string");
        if (opaque !== undefined)
            return await thread.serde.loadsTyped(...opaque);
        const text = joinPieces(pieces.filter((piece) => typeof piece === "string"));
        return await thread.serde.loadsTyped("json", encoder.encode(text));
    }
    forget({ contextId }) {
        this.#texts.deleteAll(`${contextId} `);
    }
    async #piece(thread, key) {
        const { ledger, contextId } = thread;
        const cached = this.#texts.get(cacheKey(thread, key));
        if (cached !== undefined)
            return cached;
        const [entry] = await ledger.last(contextId, { key, limit: 1 });
        if (entry === undefined)
            throw new Error(`the checkpoint needs the entry ${key} of ${contextId}, which is erased: call deleteThread to begin the thread again`);
        const bytes = await ledger.read(contextId, entry).bytes();
        const text = jsonText(typeOf(entry), bytes);
        if (text === undefined)
            return [typeOf(entry), Uint8Array.from(bytes)];
        this.#texts.set(cacheKey(thread, key), text);
        return text;
    }
}
function cacheKey({ contextId }, key) {
    return `${contextId} ${key}`;
}
/** A serializer that encrypts may call its output JSON too. */
function jsonText(type, bytes) {
    try {
        return type === "json" ? decoder.decode(bytes) : undefined;
    }
    catch {
        return undefined;
    }
}
