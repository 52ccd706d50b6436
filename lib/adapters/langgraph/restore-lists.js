import { parseUnrounded } from "../../client/long-numbers.js";
import { unlessThrown } from "../../core/unless-thrown.js";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.js";
import { isPiece } from "./piece-cache.js";
import { checkSharedBytes, MalformedSharedValueError, parseSharedValue, } from "./shared-value.js";
export async function resolveLists(place, payload, read) {
    try {
        const shared = parseSharedValue(unlessThrown(() => parseUnrounded(decodeUtf8(payload))));
        const pieces = new Map();
        let bytes = 0;
        for (const key of shared.lists.flatMap(({ keys }) => keys)) {
            const piece = pieces.get(key) ?? (await read(key));
            if (!isPiece(piece))
                throw notAList(key);
            pieces.set(key, piece);
            bytes += piece.bytes;
            checkSharedBytes(bytes);
        }
        return { bytes, expand: () => expand(place, shared, pieces) };
    }
    catch (cause) {
        throw withPlace(place, cause);
    }
}
function expand(place, { lists, value }, pieces) {
    try {
        const items = new Map([...pieces].map(([key, { text }]) => [key, itemsOf(key, text)]));
        for (const { keys, rest } of lists) {
            const parts = [...keys.map((key) => items.get(key) ?? []), rest.splice(0)];
            for (const item of parts.flat())
                rest.push(item);
        }
        return ["json", encodeUtf8(JSON.stringify(value))];
    }
    catch (cause) {
        throw withPlace(place, cause);
    }
}
function itemsOf(key, text) {
    const items = unlessThrown(() => parseUnrounded(text));
    if (!Array.isArray(items))
        throw notAList(key);
    return items;
}
function notAList(key) {
    return new MalformedSharedValueError(`the entry ${key} is not a JSON list`);
}
function withPlace(place, cause) {
    // A RangeError is from JSON that is nested too deeply.
    if (!(cause instanceof MalformedSharedValueError || cause instanceof RangeError))
        return cause;
    return new Error(`${place} cannot be read (${cause.message}): erase it, or call deleteThread`, { cause });
}
