import { utf8Length } from "./utf8.js";
const segmentBytesMax = 256;
export const hashMark = "%~";
export const linkScopeName = "converge-ledger/retention";
export function tracePrefixOf(contextId) {
    return /^(.*)traces\/[\da-f]{32}$/s.exec(contextId)?.[1];
}
export function segmentStartOf(value) {
    const name = typeof value === "number" ? String(value) : value;
    if (typeof name !== "string" || name === "")
        return undefined;
    const escaped = name
        .slice(0, segmentBytesMax + 1)
        .replace(/[%/\p{Cc}]/gu, encodeURIComponent)
        .replaceAll("*", "%2A");
    if (utf8Length(escaped) <= segmentBytesMax)
        return escaped;
    return `${escaped.slice(0, 48).toWellFormed()}${hashMark}`;
}
export function serviceSegmentOf(segment = "unknown_service") {
    return segment === "traces" ? "%74races" : segment;
}
