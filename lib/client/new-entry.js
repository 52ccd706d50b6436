import { payloadOf } from "./entry.js";
import { randomKey } from "./random-id.js";
export function entryMessage(entry) {
    const { payload: value, metadata, idempotencyKey } = entry;
    // `append --json-lines` and plain HTTP take these names, so programs in JavaScript try them here: nothing would be stored.
    const misplaced = value === undefined ? ["text", "json"].find((name) => name in entry) : undefined;
    if (misplaced !== undefined)
        throw new TypeError(`an entry has no field ${misplaced}: give text, bytes, or a JSON value as payload`);
    const { payload, metadata: type } = payloadOf(value === undefined ? new Uint8Array(0) : value);
    return {
        ...entry,
        payload,
        metadata: { ...type, ...metadata },
        idempotencyKey: idempotencyKey === undefined || idempotencyKey === "" ? randomKey() : idempotencyKey,
    };
}
