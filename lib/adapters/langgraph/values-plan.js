import { decodeUtf8, encodeUtf8 } from "../../core/utf8.js";
import { earliest, keysOf, matchedLength, matchesAt } from "./chains.js";
import { isRandomized } from "./digests.js";
import { entryOf, keyOf, randomName, sendsChannel } from "./layout.js";
import { isList } from "./piece-cache.js";
import { growthOf } from "./pieces.js";
import { shareLists } from "./share-lists.js";
import { savedBytesMin } from "./shared-value.js";
const inputChannels = new Set(["__start__", sendsChannel]);
export class ValuesPlan {
    entries = [];
    named = new Map();
    valueKeys = new Map();
    since;
    #known;
    #namespace;
    #base;
    #newPieces = [];
    #ownChains = [];
    #namedKeys = new Set();
    #owners = new Map();
    constructor(known, namespace, base) {
        this.#known = known;
        this.#namespace = namespace;
        this.#base = base;
    }
    async addAll(values) {
        const isInput = ({ channel }) => this.#namespace.sharesLists === true && inputChannels.has(channel);
        for (const { channel } of values) {
            // A state is read with its channels in this order.
            this.named.set(channel, []);
            for (const key of this.#parentKeys(channel))
                this.#owners.set(key, channel);
        }
        for (const value of values)
            if (!isInput(value))
                await this.#addPlain(value);
        for (const value of values.filter(isInput))
            if (!(await this.#addShared(value)))
                await this.#addPlain(value);
    }
    acknowledge(sequence) {
        const { pieces, chains } = this.#known;
        const namespace = this.#namespace;
        for (const piece of this.#newPieces)
            pieces.set(namespace, piece);
        this.#known.addChains(namespace, sequence, this.valueKeys);
        for (const key of this.#owners.keys())
            if (!this.#namedKeys.has(key) && !this.#isBorrowed(key) && !chains.includes(namespace, key))
                pieces.delete(namespace, key);
    }
    async #addShared({ channel, serialized }) {
        if (typeof serialized !== "string" || !this.#known.deltaGraphs.allowsSharedValues(this.#namespace))
            return false;
        const sharing = shareLists(serialized, [...this.#ownChains, ...this.#base.chains], this.#namedKeys);
        if (sharing === undefined)
            return false;
        this.since = earliest(this.since, sharing.since);
        this.#name(channel, [...sharing.addedKeys, await this.#addEntry(channel, sharing.serialized)]);
        return true;
    }
    async #addPlain(value) {
        const keys = await this.#planPlain(value);
        this.#name(value.channel, keys);
        this.valueKeys.set(value.channel, keys);
        await this.#known.digests.add(this.#namespace, keys, value.serialized);
    }
    async #planPlain(large) {
        const { channel, value, serialized, hasSameVersion } = large;
        const namespace = this.#namespace;
        const parentKeys = this.#parentKeys(channel);
        const earlier = parentKeys.some((key) => this.#namedKeys.has(key)) ? [] : parentKeys;
        const pieces = this.#known.pieces.leading(namespace, earlier);
        const own = matchOf(typeof serialized === "string" ? serialized : "", {
            pieces,
            sequence: this.#base.parent?.sequence,
        });
        if (earlier.length > 0) {
            // The version does not show a change in place.
            const isUnchanged = typeof serialized === "string" && pieces.length === earlier.length
                ? isWhole(serialized, own, earlier.length)
                : await this.#known.digests.matches(namespace, earlier, serialized);
            if (isUnchanged || (hasSameVersion && (await isRandomized(namespace, value)))) {
                this.since = earliest(this.since, own.sequence);
                this.#ownChains.push({ pieces, sequence: undefined });
                return earlier;
            }
        }
        if (typeof serialized !== "string")
            return [await this.#addEntry(channel, serialized)];
        return await this.#extend(channel, serialized, this.#bestMatch(channel, serialized, own));
    }
    #bestMatch(channel, text, own) {
        if (!isList(text))
            return own;
        const isFree = ({ key }) => !this.#namedKeys.has(key) && (this.#owners.get(key) ?? channel) === channel;
        return matchesAt(text, 0, this.#base.chains)
            .filter((match) => matchedLength(match) >= savedBytesMin && match.pieces.every(isFree))
            .reduce((best, match) => (hasLongerPieces(match, best) ? match : best), own);
    }
    async #extend(channel, text, match) {
        const borrowed = match.pieces.findLastIndex(({ key }) => this.#isBorrowed(key)) + 1;
        const { kept, added } = growthOf(text, match.texts, borrowed);
        const pieces = match.pieces.slice(0, kept);
        if (kept > 0)
            this.since = earliest(this.since, match.sequence);
        if (added !== undefined) {
            const payload = encodeUtf8(added);
            const key = await this.#addEntry(channel, ["json", payload]);
            // A slice of the text would keep all of it in memory.
            const piece = { key, text: kept === 0 ? text : decodeUtf8(payload), bytes: payload.length };
            this.#newPieces.push(piece);
            pieces.push(piece);
        }
        this.#ownChains.push({ pieces, sequence: undefined });
        return keysOf({ pieces });
    }
    #isBorrowed(key) {
        const { name } = this.#namespace;
        return name !== "" && !key.startsWith(`value:${name}:`);
    }
    #parentKeys(channel) {
        return this.#base.parent?.valueKeys.get(channel) ?? [];
    }
    async #addEntry(channel, serialized) {
        const key = `${await keyOf("value", this.#namespace, channel)}:${randomName()}`;
        this.entries.push(entryOf(key, serialized));
        return key;
    }
    #name(channel, keys) {
        this.named.set(channel, keys);
        for (const key of keys)
            this.#namedKeys.add(key);
    }
}
function matchOf(text, chain) {
    const [match] = isList(text) ? matchesAt(text, 0, [chain]) : [];
    return match ?? { ...chain, texts: chain.pieces.map((piece) => piece.text) };
}
function isWhole(text, { texts }, count) {
    const { kept, added } = growthOf(text, texts);
    return kept === count && added === undefined;
}
function hasLongerPieces(a, b) {
    for (const [at, { length }] of a.texts.entries()) {
        const otherLength = b.texts[at]?.length ?? 0;
        if (length !== otherLength)
            return length > otherLength;
    }
    return false;
}
