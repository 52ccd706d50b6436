import { InvalidNamespaceError } from "@langchain/langgraph-checkpoint";
import { quote } from "../../../core/errors.js";
import { utf8Length } from "../../../core/utf8.js";
import { limits } from "../../../core/limits.js";
import { encodeName, idOf, nameOf } from "../../names.js";
export const kinds = {
    indexedItem: "indexeditem",
    plainItem: "plainitem",
    text: "indexedtext",
    deletion: "deleteditem",
    refresh: "refresheditem",
};
export const itemKinds = [kinds.indexedItem, kinds.plainItem];
export const stateKinds = [...itemKinds, kinds.deletion];
export const allKinds = [...stateKinds, kinds.text];
const encodedKeyLengthMax = 8192;
const emptyKeyName = "%";
const fieldSlots = 12;
const anyValue = "*";
export function hasKind({ metadata }, wanted) {
    return wanted.includes(metadata["kind"] ?? "");
}
export function itemNameOf({ context, entry }) {
    return JSON.stringify([context, entry.key]);
}
export function bestFirst(a, b) {
    return (b.score ?? 0) - (a.score ?? 0) || millisecondOf(b) - millisecondOf(a) || lastPlaceFirst(a, b);
}
export function newestFirst(a, b) {
    return Number(b.entry.appendedAtNs - a.entry.appendedAtNs) || lastPlaceFirst(a, b);
}
export function millisecondOf({ entry }) {
    return entry.time.getTime();
}
function lastPlaceFirst(a, b) {
    return (Number(b.context > a.context) - Number(b.context < a.context) ||
        Number(b.entry.sequence - a.entry.sequence));
}
export function contextOf(prefix, namespace) {
    const context = prefix + namespace.map((label) => `${encodeName(label)}/`).join("");
    const bytes = utf8Length(context);
    if (bytes <= limits.contextIdBytesMax)
        return context;
    throw new InvalidNamespaceError(`the namespace ${quote(namespace.join("/"))} needs a context id of ${bytes} bytes, more than ${limits.contextIdBytesMax}: use fewer or shorter labels`);
}
export function namespaceOf(prefix, context) {
    if (!context.startsWith(prefix) || !context.endsWith("/"))
        return undefined;
    const labels = context.slice(prefix.length, -1).split("/").map(idOf);
    return labels.every((label) => label !== undefined && label !== "") ? labels : undefined;
}
export async function entryKeyOf(key) {
    return key === "" ? emptyKeyName : await nameOf(key);
}
export function keyMetadata(key, entryKey) {
    const name = encodeName(key);
    if (name.length > encodedKeyLengthMax)
        throw new RangeError(`the key ${quote(key)} has ${name.length} characters when percent-encoded, more than ${encodedKeyLengthMax}: use a shorter key`);
    return name.length > entryKey.length ? { key: name } : {};
}
export function itemKeyOf({ key, metadata }) {
    return key === emptyKeyName ? "" : (idOf(metadata["key"] ?? key) ?? key);
}
export function fieldMetadata(value) {
    const metadata = {};
    for (const [name, text] of Object.entries(value)) {
        if (typeof text !== "string")
            continue;
        const slot = slotOf(name);
        metadata[slot] = slot in metadata ? anyValue : hashOf(text);
    }
    return metadata;
}
export function fieldFilters(strings) {
    return Object.fromEntries(strings.map(([name, text]) => [`meta.${slotOf(name)}`, [hashOf(text), anyValue]]));
}
function slotOf(name) {
    return `field-${Number(hashOf(name)) % fieldSlots}`;
}
function hashOf(text) {
    const start = Array.from(text.slice(0, 128)).slice(0, 64).join("");
    let hash = 0x81_1c_9d_c5;
    for (const ascii of encodeName(start))
        hash = Math.imul(hash ^ ascii.charCodeAt(0), 0x01_00_01_93);
    return String(hash >>> 0);
}
