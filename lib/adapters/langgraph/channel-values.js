import { decodeUtf8, encodeUtf8, textIfUtf8 } from "../../core/utf8.js";
import { entryOf, keyOf, randomName, typeOf } from "./layout.js";
import { growthOf, joinPieces } from "./pieces.js";
import { Recent } from "./recent.js";
const cachedCharactersMax = 32 * 1024 * 1024;
const digestsMax = 50_000;
export class ChannelValues {
    #texts = new Recent(cachedCharactersMax, ({ length }) => length);
    #digests = new Recent(digestsMax);
    async plan(namespace, { channel, value, serialized }, earlier, hasSameVersion) {
        const digest = await digestOf(serialized);
        if (earlier.length > 0) {
            // The version does not show a change in place.
            if (digest === this.#digests.get(digestKey(namespace, earlier)))
                return { keys: earlier };
            if (hasSameVersion && (await isRandomized(namespace, value)))
                return { keys: earlier };
        }
        const plan = await this.#planChanged(namespace, channel, serialized, earlier);
        this.#digests.set(digestKey(namespace, plan.keys), digest);
        return plan;
    }
    async #planChanged(namespace, channel, [type, bytes], earlier) {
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
        const payload = kept === 0 ? bytes : encodeUtf8(added);
        // A slice of the text would keep all of it in memory.
        this.#texts.set(cacheKey(namespace, key), kept === 0 ? text : decodeUtf8(payload));
        return { keys: [...earlier.slice(0, kept), key], entry: entryOf(key, [type, payload]) };
    }
    async read(thread, keys) {
        const pieces = await Promise.all(keys.map((key) => this.#piece(thread, key)));
        const opaque = pieces.find((piece) => typeof piece !== "string");
        const texts = pieces.filter((piece) => typeof piece === "string");
        const serialized = opaque ?? ["json", encodeUtf8(joinPieces(texts))];
        const key = digestKey(thread, keys);
        if (this.#digests.get(key) === undefined)
            this.#digests.set(key, await digestOf(serialized));
        return await thread.serde.loadsTyped(...serialized);
    }
    forget({ contextId }) {
        for (const remembered of [this.#texts, this.#digests])
            remembered.deleteAll(`${contextId} `);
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
function digestKey(thread, keys) {
    return cacheKey(thread, keys.at(-1) ?? "");
}
async function digestOf([type, bytes]) {
    const digest = await crypto.subtle.digest("SHA-256", bytes);
    return type + String.fromCharCode(...new Uint8Array(digest));
}
async function isRandomized({ serde }, value) {
    const twice = await Promise.all([serde.dumpsTyped(value), serde.dumpsTyped(value)]);
    const [first, second] = await Promise.all(twice.map(digestOf));
    return first !== second;
}
function jsonText(type, bytes) {
    return type === "json" ? textIfUtf8(bytes) : undefined;
}
