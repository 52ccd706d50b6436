import { nameOf } from "../names.js";
export const checkpointKeyPrefix = "checkpoint:";
export const stepRecordKey = "pruned-steps";
export const sendsChannel = "__pregel_tasks";
export function checkpointKey({ name }) {
    return checkpointKeyPrefix + name;
}
export function keepsState(checkpointNs) {
    return checkpointNs !== "" && !checkpointNs.includes(":");
}
export async function keyOf(kind, { name }, id) {
    return `${kind}:${name}:${await nameOf(id)}`;
}
export function entryOf(key, [type, payload], metadata = {}) {
    // Lists and objects are recognised as JSON without this.
    const isScalar = payload[0] !== 0x5b && payload[0] !== 0x7b;
    const told = type !== "json" ? { type } : isScalar ? { "content-type": "application/json" } : {};
    return { key, payload, metadata: { ...metadata, ...told } };
}
export function typeOf({ metadata }) {
    return metadata["type"] ?? "json";
}
export async function valueOf({ ledger, serde, contextId }, entry) {
    return await serde.loadsTyped(typeOf(entry), await ledger.read(contextId, entry).bytes());
}
export function randomName() {
    // Runtimes draw the bytes of many UUIDs at once. These 64 bits of one are all random.
    const uuid = crypto.randomUUID();
    return BigInt(`0x${uuid.slice(0, 4)}${uuid.slice(-12)}`).toString(36);
}
