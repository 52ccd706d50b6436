import { causesMetadataName } from "../core/entry.js";
import { causeMessages } from "./causes.js";
import { payloadOf } from "./entry.js";
import { randomKey } from "./random-id.js";
export function entryMessage(entry, sharedCauses) {
    const { payload: value, metadata, idempotencyKey } = entry;
    const { payload, metadata: type } = payloadOf(value === undefined ? new Uint8Array(0) : value);
    const message = {
        ...entry,
        payload,
        metadata: { ...type, ...metadata },
        idempotencyKey: idempotencyKey === undefined || idempotencyKey === "" ? randomKey() : idempotencyKey,
    };
    // The causes of an entry that was read are a getter, and name entries of its own ledger: a copy does not take them.
    const ownCauses = Object.hasOwn(entry, "causes") ? entry.causes : undefined;
    if (ownCauses === undefined && sharedCauses === undefined && metadata?.[causesMetadataName] === undefined)
        return message;
    const causes = causeMessages(ownCauses, sharedCauses);
    delete message.metadata[causesMetadataName];
    return { ...message, causes };
}
