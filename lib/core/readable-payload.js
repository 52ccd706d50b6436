/**
 * What a payload is for people: JSON, text or bytes. Its type is kept as the metadata `content-type`; where there is none, as
 * for entries that came over gRPC, the payload itself tells.
 *
 * @module
 */
import { scanJson } from "./json-scan.js";
import { limits } from "./limits.js";
import { decodeUtf8 } from "./utf8.js";
export const typeName = "content-type";
const jsonType = /^application\/(?:[\w.+-]+\+)?json\b/i;
const textType = /^(?:text\/|application\/(?:[\w.+-]+\+)?(?:xml|yaml|toml|javascript|x-www-form-urlencoded)\b)/i;
/** Characters that no text has. */
const control = /[\u0000-\u0008\u000b\u000c\u000e-\u001a\u001c-\u001f]/;
/** Tells what a payload is. JSON is returned as it was stored, on one line; as text if it is too deep for parsers. */
export function readPayload(payload, type) {
    const isJson = type !== undefined && jsonType.test(type);
    if (type !== undefined && !isJson && !textType.test(type))
        return { kind: "bytes" };
    const text = utf8Of(payload);
    if (text === undefined)
        return { kind: "bytes" };
    // Strings of JSON have no line breaks and tabs, so each of them is space between values.
    if ((isJson || (type === undefined && /^\s*[[{]/.test(text))) && isJsonText(text, limits.jsonDepthMax))
        return { kind: "json", text: text.trim().replaceAll(/[\r\n\t]+/g, " ") };
    return type === undefined && control.test(text) ? { kind: "bytes" } : { kind: "text", text };
}
/** Returns the type that a payload is sent with. */
export function contentType(payload, metadata) {
    const type = typeOf(metadata);
    if (type !== undefined && isHeaderValue(type))
        return type;
    const { kind } = readPayload(payload, undefined);
    if (kind === "json")
        return "application/json";
    return kind === "text" ? "text/plain; charset=utf-8" : "application/octet-stream";
}
export function typeOf(metadata) {
    return metadata.find(([name]) => name === typeName)?.[1];
}
export function isJsonType(type) {
    return jsonType.test(type);
}
export function isJsonText(text, depthMax = Number.POSITIVE_INFINITY) {
    try {
        scanJson(text, depthMax);
        return true;
    }
    catch {
        return false;
    }
}
/** Returns UTF-8 as text, without a byte-order mark; undefined if it is something else. */
export function utf8Of(bytes) {
    try {
        return decodeUtf8(bytes).replace(/^\u{feff}/u, "");
    }
    catch {
        return undefined;
    }
}
/** Metadata may hold what no header may. */
function isHeaderValue(text) {
    return /^[\x20-\x7e]+$/.test(text);
}
