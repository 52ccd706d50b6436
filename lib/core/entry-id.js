import { ByteWriter } from "./byte-writer.js";
import { hex } from "./hex.js";
import { encodeUtf8 } from "./utf8.js";
const idempotencyHeader = encodeUtf8("converge-ledger/idempotency/v1\n");
const copyHeader = encodeUtf8("converge-ledger/copy/v1\n");
export function uuidV7(unixMs, random, offset) {
    const high = Math.floor(unixMs / 2 ** 24);
    const low = unixMs - high * 2 ** 24;
    for (let i = 0; i < 3; i += 1) {
        idBytes[2 - i] = high >> (8 * i);
        idBytes[5 - i] = low >> (8 * i);
    }
    for (let i = 0; i < 10; i += 1)
        idBytes[6 + i] = random[offset + i] ?? 0;
    idBytes[6] = ((idBytes[6] ?? 0) & 0x0f) | 0x70;
    idBytes[8] = ((idBytes[8] ?? 0) & 0x3f) | 0x80;
    return hex(idBytes);
}
export function isTimeBased(id, appendedAtNs) {
    if (id === "")
        return true;
    if (id.length !== 32 || id[12] !== "7")
        return false;
    return id.startsWith((appendedAtNs / 1000000n).toString(16).padStart(12, "0"));
}
export const randomKeyPrefix = "c17e5a17";
export function mayBeKnown(idempotencyKey) {
    const isRandom = idempotencyKey.length === 32 && idempotencyKey.startsWith(randomKeyPrefix);
    return idempotencyKey !== "" && !isRandom;
}
export function idempotentId(contextId, idempotencyKey, hasher) {
    const hash = hasher.sha256(scratch.reset().raw(idempotencyHeader).text(contextId).text(idempotencyKey).view());
    // A view of a fresh array costs more than the hash.
    for (let i = 0; i < idBytes.length; i += 1)
        idBytes[i] = hash[i] ?? 0;
    return hex(idBytes);
}
const scratch = new ByteWriter(4096);
const idBytes = new Uint8Array(16);
export function copiedIdPrefix(targetContextId, sourceContextId) {
    return new ByteWriter().raw(copyHeader).text(targetContextId).text(sourceContextId).copy();
}
