import { ByteWriter } from "./byte-writer.js";
import { isTimeBased } from "./entry-id.js";
import { decodeEntry, encodeErased, entryTag } from "./entry-wire.js";
import { entryBytes, reservedMetadataPrefix } from "./entry.js";
import { hex, unhex } from "./hex.js";
import { limits } from "./limits.js";
import { sameBytes } from "./same-bytes.js";
import { jsonIfValid, unlessThrown } from "./unless-thrown.js";
import { encodeUtf8 } from "./utf8.js";
export const erasureKey = "converge-ledger/erasure";
export const tombstoneKey = "";
const erasedIdHeader = encodeUtf8("converge-ledger/erased-id/v1\n");
export function erasedId(id, hasher) {
    return hex(hasher.sha256(new ByteWriter(192).raw(erasedIdHeader).raw(encodeUtf8(id)).view()).subarray(0, 16));
}
export const erasesMetadataName = `${reservedMetadataPrefix}erases`;
export const retentionAuthor = "retention";
export function isRequested({ by }) {
    return by !== retentionAuthor;
}
export function erasureRecord({ from, to, lastAtNs, isWhole, erasedAtNs, by, reason }) {
    return {
        key: erasureKey,
        payload: encodeUtf8(JSON.stringify({ from, to, whole: isWhole, by, reason })),
        metadata: [[erasesMetadataName, `${erasedAtNs} ${lastAtNs}`]],
    };
}
export function recordedErasure(entry) {
    const { key, payload, metadata, sequence } = entry;
    if (key !== erasureKey || payload.length > limits.erasureRecordBytesMax)
        return undefined;
    const times = metadata.find(([name]) => name === erasesMetadataName)?.[1] ?? "";
    const [, erasedAt, lastAt] = /^(\d{1,19}) (\d{1,19})$/.exec(times) ?? [];
    if (erasedAt === undefined || lastAt === undefined)
        return undefined;
    const { from, to, whole, by, reason } = (jsonIfValid(payload) ?? {});
    if (!isSequence(from) || !isSequence(to) || from > to || to >= sequence)
        return undefined;
    if (!isText(by) || !isText(reason))
        return undefined;
    const [erasedAtNs, lastAtNs] = [BigInt(erasedAt), BigInt(lastAt)];
    return { sequence, from, to, lastAtNs, isWhole: whole === true, erasedAtNs, by, reason };
}
export function isSequence(value) {
    return typeof value === "number" && Number.isSafeInteger(value) && value >= 1;
}
export function isText(value) {
    return typeof value === "string" && value.isWellFormed();
}
export function accountsFor(erasure, sequence, mark) {
    if (erasure === undefined || sequence < erasure.from || sequence > erasure.to)
        return false;
    return erasure.erasedAtNs === mark.erasedAtNs && erasure.by === mark.by && erasure.reason === mark.reason;
}
export function readableMark({ erasedAtNs, by, reason, recordSequence }) {
    return {
        time: new Date(Number(erasedAtNs / 1000000n)).toISOString(),
        by,
        reason,
        record: Number(recordSequence),
    };
}
export function entryOf({ wire }) {
    return unlessThrown(() => decodeEntry(wire));
}
export function erasureIn(row) {
    const entry = entryOf(row);
    return entry && recordedErasure(entry);
}
export function isTombstone({ wire }) {
    return wire[0] === entryTag.sequence;
}
const checksumBytes = 8;
const nothing = new Uint8Array(0);
const scratch = new ByteWriter(512);
export function tombstone(row, erasure, hasher) {
    const { sequence, contentHash } = row;
    const entry = entryOf(row);
    if (entry !== undefined && (entry.erased ?? recordedErasure(entry)) !== undefined)
        return undefined;
    const { id = "", appendedAtNs = 0n, lamport = 0n } = entry ?? {};
    const findableId = id === "" || isTimeBased(id, appendedAtNs) ? undefined : erasedId(id, hasher);
    const retryHash = findableId === undefined ? undefined : unhex(findableId);
    const { wire } = tombstoneAt({ sequence, appendedAtNs, lamport }, contentHash, erasure, hasher, retryHash);
    return { sequence, contentHash, wire, findableId, freedBytes: entry === undefined ? 0 : entryBytes(entry) };
}
export function tombstoneAt(stamp, contentHash, { erasedAtNs, by, reason, sequence: record }, hasher, retryHash = nothing) {
    const checksum = new Uint8Array(checksumBytes);
    const wire = encodeErased(stamp, {
        erasedAtNs,
        by,
        reason,
        recordSequence: BigInt(record),
        retryHash,
        checksum,
    });
    wire.set(checksumOf({ contentHash, wire }, hasher), wire.length - checksumBytes);
    return { sequence: stamp.sequence, contentHash, wire };
}
export function hasChecksum(row, hasher) {
    return sameBytes(row.wire.subarray(-checksumBytes), checksumOf(row, hasher));
}
function checksumOf({ contentHash, wire }, hasher) {
    const covered = scratch.reset().raw(contentHash).raw(wire.subarray(0, -checksumBytes));
    return hasher.sha256(covered.view()).subarray(0, checksumBytes);
}
export function storedId({ id, erased }) {
    return erased === undefined ? id : hex(erased.retryHash);
}
