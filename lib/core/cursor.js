import { refused } from "./reasons.js";
import { assert } from "./assert.js";
import { plainBase64 } from "./base64.js";
import { quote } from "./errors.js";
import { hex, unhex } from "./hex.js";
import { limits } from "./limits.js";
export const resumeTokenBytes = 16;
export function encodeResumeToken(sequence, contentHash) {
    assert(sequence === 0 || contentHash !== undefined, "every entry has a content hash");
    const token = new Uint8Array(resumeTokenBytes);
    if (contentHash === undefined)
        return token;
    new DataView(token.buffer).setBigUint64(0, BigInt(sequence));
    token.set(prefixOf(contentHash), 8);
    return token;
}
export function sequenceCursor(sequence) {
    if (sequence === uint64Max)
        return { sequence: "latest" };
    if (sequence <= BigInt(limits.sequenceMax))
        return { sequence: Number(sequence) };
    return { sequence: Number.POSITIVE_INFINITY, beyond: sequence };
}
export function parseResumeToken(token, field) {
    if (token.length !== resumeTokenBytes) {
        throw invalid(field, `${field} has ${token.length} bytes, a resume token has ${resumeTokenBytes}`, token.length);
    }
    const cursor = tokenCursor(token);
    if (cursor === undefined)
        throw invalid(field, `${field} ${hex(token)} is not a resume token`, hex(token));
    return cursor;
}
export function formatEventId(sequence, contentHash) {
    return `${sequence}-${hex(prefixOf(contentHash))}`;
}
export function parseEventId(text, field) {
    const cursor = parsed(text) ?? parsedToken(text);
    if (cursor === undefined) {
        throw invalid(field, `${field} ${quote(text)} is neither a sequence nor an event id`, text.slice(0, 128));
    }
    return cursor;
}
export const uint64Max = 2n ** 64n - 1n;
function parsed(text) {
    const [, digits, prefix] = /^(0|[1-9][0-9]{0,19})(?:-([0-9a-f]{16}))?$/.exec(text) ?? [];
    if (digits === undefined)
        return undefined;
    const sequence = BigInt(digits);
    if (prefix !== undefined)
        return entryCursor(sequence, unhex(prefix));
    if (sequence > uint64Max)
        return undefined;
    return sequenceCursor(sequence);
}
function parsedToken(text) {
    const plain = text.length > 2 * resumeTokenBytes ? undefined : plainBase64(text);
    const token = plain === undefined ? undefined : Uint8Array.fromBase64(plain);
    return token?.length === resumeTokenBytes ? tokenCursor(token) : undefined;
}
function tokenCursor(token) {
    return entryCursor(new DataView(token.buffer, token.byteOffset).getBigUint64(0), token.slice(8));
}
function entryCursor(sequence, hashPrefix) {
    if (hashPrefix === undefined || sequence > BigInt(limits.sequenceMax))
        return undefined;
    if (sequence > 0n)
        return { sequence: Number(sequence), hashPrefix };
    return hashPrefix.every((byte) => byte === 0) ? { sequence: 0 } : undefined;
}
export function prefixOf(contentHash) {
    return contentHash.subarray(0, 8);
}
function invalid(field, message, value) {
    return refused("CURSOR_INVALID", message, { field, value });
}
