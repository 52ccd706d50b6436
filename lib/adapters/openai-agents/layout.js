import { unlessThrown } from "../../core/unless-thrown.js";
import { labelsMetadataName } from "../labels.js";
import { encodeName } from "../names.js";
import { userMetadataName } from "../user.js";
import { formerSequenceOf } from "./re-appended.js";
export const markerKey = "marker";
export const ownSdk = "javascript";
const itemKeyPrefix = "item:";
const typeLengthMax = 64;
export function itemMetadataOf({ metadata }) {
    const names = new Set(["sdk", userMetadataName, labelsMetadataName]);
    return Object.fromEntries(Object.entries(metadata).filter(([name]) => names.has(name)));
}
export function isItem({ key, metadata }) {
    return key.startsWith(itemKeyPrefix) && metadata["sdk"] !== undefined;
}
export function isStaged({ metadata }) {
    return metadata["staged"] !== undefined;
}
export function markerOf(entry) {
    if (entry.key !== markerKey)
        return undefined;
    const marker = unlessThrown(() => entry.json()) ?? {};
    const { start, through, removes, adds } = marker;
    const own = formerSequenceOf(entry.metadata) ?? entry.sequence;
    const areEarlier = (values) => Array.isArray(values) &&
        values.every((value) => Number.isInteger(value) && value >= 0 && value < own);
    const isValid = areEarlier([start, through]) &&
        areEarlier(removes) &&
        Array.isArray(adds) &&
        adds.every((range) => areEarlier(range) && range.length === 2 && !range.includes(0));
    return isValid ? marker : undefined;
}
export function encodeItems(field, items) {
    if (!Array.isArray(items))
        throw new TypeError(`${field} is of type ${typeof items}: give an array of items`);
    return Array.from(items, (item, at) => {
        if (typeof item !== "object" || item === null || Array.isArray(item))
            throw new TypeError(`${field}[${at}] is not an item: give an object such as { role: "user", content: "Hi" }`);
        const payload = JSON.stringify(item, function (name, value) {
            if (ArrayBuffer.isView(this[name]) || this[name] instanceof ArrayBuffer)
                throw new TypeError(`${field}[${at}] has bytes in the field ${name}: give base64 or a data URL`);
            return value;
        });
        const type = "type" in item && typeof item.type === "string" ? item.type : "message";
        return { key: itemKeyPrefix + encodeName(type).slice(0, typeLengthMax), payload };
    });
}
