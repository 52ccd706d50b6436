import { ByteWriter } from "./byte-writer.js";
import { hex } from "./hex.js";
import { lastResult } from "./last-result.js";
import { encodeUtf8, utf8Length } from "./utf8.js";
export const recordHeader = encodeUtf8("converge-ledger/entry/v1\n");
export function sortMetadata(pairs) {
    return [...pairs].sort(([a], [b]) => compareCodePoints(a, b));
}
export function writeRecord(writer, contextId, entry, payloadHash) {
    writer.raw(recordHeader).text(contextId).text(entry.id).text(entry.key);
    writer.u64(entry.sequence).u64(entry.appendedAtNs).u64(entry.lamport);
    writer.u32(entry.metadata.length);
    if (entry.metadata.length > 0)
        writer.raw(recordedPairs(entry.metadata));
    writer.u64(entry.payload.length).raw(payloadHash);
}
const pairsWriter = new ByteWriter(1024);
const recordedPairs = lastResult((metadata) => {
    pairsWriter.reset();
    for (const [name, value] of metadata)
        pairsWriter.text(name).text(value);
    return pairsWriter.view();
});
const scratch = new ByteWriter(1024);
export function recordOf(contextId, entry, hasher) {
    writeRecord(scratch.reset(), contextId, entry, hasher.sha256(entry.payload));
    return scratch.copy();
}
export function leafInput(contextId, entry, hasher) {
    writeRecord(scratch.reset().u8(0), contextId, entry, hasher.sha256(entry.payload));
    return scratch.copy();
}
export function contentHash(contextId, entry, hasher) {
    return hasher.sha256Many([leafInput(contextId, entry, hasher)]);
}
export function compareCodePoints(a, b) {
    const length = Math.min(a.length, b.length);
    for (let i = 0; i < length; i += 1) {
        const x = a.charCodeAt(i);
        const y = b.charCodeAt(i);
        if (x !== y)
            return surrogatesLast(x) - surrogatesLast(y);
    }
    return a.length - b.length;
}
function surrogatesLast(unit) {
    if (unit < 0xd800)
        return unit;
    return unit >= 0xe000 ? unit - 0x800 : unit + 0x2000;
}
export function entryBytes(entry) {
    let bytes = entry.payload.length + utf8Length(entry.key);
    for (const [name, value] of entry.metadata)
        bytes += utf8Length(name) + utf8Length(value);
    return bytes;
}
export const reservedMetadataPrefix = "converge-ledger/";
export const saltMetadataName = `${reservedMetadataPrefix}salt`;
export const authorMetadataName = `${reservedMetadataPrefix}by`;
export const causesMetadataName = `${reservedMetadataPrefix}causes`;
export const movedMetadataName = `${reservedMetadataPrefix}moved`;
export function movedMetadata(entry, contentHash) {
    if (entry.metadata.some(([name]) => name === movedMetadataName))
        return entry.metadata;
    const { sequence, appendedAtNs, lamport } = entry;
    const was = `${sequence} ${appendedAtNs} ${lamport} ${hex(contentHash)}`;
    return sortMetadata([...entry.metadata, [movedMetadataName, was]]);
}
export function clientMetadata(metadata) {
    const isReserved = metadata.some(([name]) => name.startsWith(reservedMetadataPrefix));
    return isReserved ? metadata.filter(([name]) => !name.startsWith(reservedMetadataPrefix)) : metadata;
}
export function withoutSalt(metadata) {
    return metadata.filter(([name]) => name !== saltMetadataName);
}
