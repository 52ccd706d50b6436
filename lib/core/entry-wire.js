import { assert } from "./assert.js";
import { lastResult } from "./last-result.js";
import { utf8Length, writeUtf8 } from "./utf8.js";
import { WireReader } from "./wire-reader.js";
export const contentHashFieldBytes = 34;
export const entryTag = {
    id: 0x0a,
    key: 0x12,
    payload: 0x1a,
    sequence: 0x20,
    appendedAtNs: 0x28,
    metadata: 0x32,
    lamport: 0x38,
    contentHash: 0x42,
    erased: 0x4a,
    metadataName: 0x0a,
    metadataValue: 0x12,
};
export function encodeEntry(entry) {
    const idBytes = utf8Length(entry.id);
    const keyBytes = utf8Length(entry.key);
    let size = bytesFieldSize(idBytes) + bytesFieldSize(keyBytes) + bytesFieldSize(entry.payload.length);
    size += 1 + varintSize(entry.sequence) + 1 + varint64Size(entry.appendedAtNs);
    const pairs = entry.metadata.length === 0 ? empty : encodedPairs(entry.metadata);
    size += pairs.length;
    if (entry.lamport !== 0n)
        size += 1 + varint64Size(entry.lamport);
    const bytes = new Uint8Array(size);
    let at = writeText(bytes, 0, entryTag.id, entry.id, idBytes);
    at = writeText(bytes, at, entryTag.key, entry.key, keyBytes);
    at = writeBytes(bytes, at, entryTag.payload, entry.payload);
    at = writeField(bytes, at, entryTag.sequence, entry.sequence);
    at = writeField64(bytes, at, entryTag.appendedAtNs, entry.appendedAtNs);
    if (pairs.length > 0)
        bytes.set(pairs, at);
    at += pairs.length;
    if (entry.lamport !== 0n)
        at = writeField64(bytes, at, entryTag.lamport, entry.lamport);
    return at === size ? bytes : bytes.subarray(0, at);
}
const encodedPairs = lastResult((metadata) => {
    let size = 0;
    for (const [name, value] of metadata)
        size += fieldSize(pairSize(name, value));
    const bytes = new Uint8Array(size);
    let at = 0;
    for (const [name, value] of metadata) {
        at = writeField(bytes, at, entryTag.metadata, pairSize(name, value));
        at = writeAlways(bytes, at, entryTag.metadataName, name);
        at = writeAlways(bytes, at, entryTag.metadataValue, value);
    }
    return bytes;
});
const markTag = {
    erasedAtNs: 0x08,
    by: 0x12,
    reason: 0x1a,
    recordSequence: 0x20,
    retryHash: 0x2a,
    checksum: 0x32,
};
export function encodeErased({ sequence, appendedAtNs, lamport }, mark) {
    const byBytes = utf8Length(mark.by);
    const reasonBytes = utf8Length(mark.reason);
    let size = 2 + varint64Size(mark.erasedAtNs) + varint64Size(mark.recordSequence);
    for (const length of [byBytes, reasonBytes, mark.retryHash.length, mark.checksum.length])
        size += bytesFieldSize(length);
    const kept = encodeEntry({
        id: "",
        key: "",
        payload: empty,
        sequence,
        appendedAtNs,
        metadata: [],
        lamport,
    });
    const bytes = new Uint8Array(kept.length + bytesFieldSize(size));
    bytes.set(kept);
    let at = writeField(bytes, kept.length, entryTag.erased, size);
    at = writeField64(bytes, at, markTag.erasedAtNs, mark.erasedAtNs);
    at = writeText(bytes, at, markTag.by, mark.by, byBytes);
    at = writeText(bytes, at, markTag.reason, mark.reason, reasonBytes);
    at = writeField64(bytes, at, markTag.recordSequence, mark.recordSequence);
    at = writeBytes(bytes, at, markTag.retryHash, mark.retryHash);
    writeBytes(bytes, at, markTag.checksum, mark.checksum);
    return bytes;
}
export function writeContentHashField(target, offset, contentHash) {
    return writeHashField(target, offset, entryTag.contentHash, contentHash);
}
export function writeHashField(target, offset, tag, hash) {
    target[offset] = tag;
    target[offset + 1] = 32;
    target.set(hash, offset + 2);
    return offset + contentHashFieldBytes;
}
export function decodeEntry(bytes) {
    let id = "";
    let key = "";
    let payload = empty;
    let sequence = 0;
    let appendedAtNs = 0n;
    let lamport = 0n;
    const metadata = [];
    const reader = new WireReader(bytes);
    while (!reader.done) {
        switch (reader.uint()) {
            case entryTag.id:
                id = reader.text();
                break;
            case entryTag.key:
                key = reader.text();
                break;
            case entryTag.payload:
                payload = reader.bytes();
                break;
            case entryTag.sequence:
                sequence = reader.uint();
                break;
            case entryTag.appendedAtNs:
                appendedAtNs = reader.uint64();
                break;
            case entryTag.lamport:
                lamport = reader.uint64();
                break;
            case entryTag.metadata:
                metadata.push(decodePair(reader.message()));
                break;
            case entryTag.erased: {
                const erased = decodeMark(reader.message());
                if (!reader.done || id.length + key.length + payload.length + metadata.length > 0)
                    throw new RangeError("an erased entry has contents");
                return { id, key, payload, sequence, appendedAtNs, metadata, lamport, erased };
            }
            default:
                throw new RangeError("unknown field in a stored entry");
        }
    }
    return { id, key, payload, sequence, appendedAtNs, metadata, lamport };
}
const empty = new Uint8Array(0);
function decodeMark(reader) {
    const mark = {
        erasedAtNs: 0n,
        by: "",
        reason: "",
        recordSequence: 0n,
        retryHash: empty,
        checksum: empty,
    };
    while (!reader.done) {
        const field = reader.uint();
        if (field === markTag.erasedAtNs)
            mark.erasedAtNs = reader.uint64();
        else if (field === markTag.by)
            mark.by = reader.text();
        else if (field === markTag.reason)
            mark.reason = reader.text();
        else if (field === markTag.recordSequence)
            mark.recordSequence = reader.uint64();
        else if (field === markTag.retryHash)
            mark.retryHash = reader.bytes();
        else if (field === markTag.checksum)
            mark.checksum = reader.bytes();
        else
            throw new RangeError("unknown field in an erased entry");
    }
    return mark;
}
export function decodePair(reader) {
    let name = "";
    let value = "";
    while (!reader.done) {
        const field = reader.uint();
        if (field === entryTag.metadataName)
            name = reader.text();
        else if (field === entryTag.metadataValue)
            value = reader.text();
        else
            throw new RangeError("unknown field in stored metadata");
    }
    return [name, value];
}
function pairSize(name, value) {
    return fieldSize(utf8Length(name)) + fieldSize(utf8Length(value));
}
function bytesFieldSize(length) {
    return length === 0 ? 0 : fieldSize(length);
}
export function fieldSize(length) {
    return 1 + varintSize(length) + length;
}
function writeText(target, offset, tag, text, length) {
    return length === 0 ? offset : writeUtf8(target, writeField(target, offset, tag, length), text);
}
function writeBytes(target, offset, fieldTag, bytes) {
    if (bytes.length === 0)
        return offset;
    const at = writeField(target, offset, fieldTag, bytes.length);
    target.set(bytes, at);
    return at + bytes.length;
}
function writeAlways(target, offset, fieldTag, text) {
    return writeUtf8(target, writeField(target, offset, fieldTag, utf8Length(text)), text);
}
export function writeField(target, offset, tag, value) {
    target[offset] = tag;
    return writeVarint(target, offset + 1, value);
}
export function writeField64(target, offset, tag, value) {
    target[offset] = tag;
    return writeVarint64(target, offset + 1, value);
}
export function varintSize(value) {
    return value < 128 ? 1 : varintHalvesSize(highHalf(value), value | 0);
}
function highHalf(value) {
    return value <= 0x7fff_ffff ? 0 : Math.floor(value / 2 ** 32);
}
const halves = new DataView(new ArrayBuffer(8));
export function varint64Size(value) {
    halves.setBigUint64(0, value);
    return varintHalvesSize(halves.getInt32(0), halves.getInt32(4));
}
export function varintHalvesSize(high, low) {
    const bits = high === 0 ? 32 - Math.clz32(low) : 64 - Math.clz32(high);
    return bits === 0 ? 1 : ((bits + 6) / 7) | 0;
}
export function writeVarint(target, offset, value) {
    assert(value >= 0 && value <= Number.MAX_SAFE_INTEGER, "a varint is a safe integer");
    return writeVarintHalves(target, offset, highHalf(value), value | 0);
}
export function writeVarint64(target, offset, value) {
    halves.setBigUint64(0, value);
    return writeVarintHalves(target, offset, halves.getInt32(0), halves.getInt32(4));
}
export function writeVarintHalves(target, offset, high, low) {
    // Signed, because the engine has no quick form for numbers from 2^31 on.
    let highRest = high | 0;
    let lowRest = low | 0;
    let at = offset;
    while (highRest !== 0 || lowRest >>> 7 !== 0) {
        target[at++] = (lowRest & 127) | 128;
        lowRest = (lowRest >>> 7) | (highRest << 25);
        highRest >>>= 7;
    }
    target[at++] = lowRest;
    return at;
}
