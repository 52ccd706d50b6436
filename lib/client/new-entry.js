import { causesMetadataName } from "../core/entry.js";
import { causeMessages } from "./causes.js";
import { payloadOf } from "./entry.js";
import { randomKey } from "./random-id.js";
import { warnOfMisspeltFields } from "./unknown-options.js";
const fieldNames = ["key", "payload", "metadata", "idempotencyKey", "causes"];
export function entryMessage(entry, sharedCauses) {
    const { payload: value, metadata, idempotencyKey } = entry;
    // `append --json-lines` and plain HTTP take these names, so programs in JavaScript try them here: nothing would be stored.
    const misplaced = value === undefined ? ["text", "json"].find((name) => name in entry) : undefined;
    if (misplaced !== undefined)
        throw new TypeError(`an entry has no field ${misplaced}: give text, bytes, or a JSON value as payload, as in append(context, key, payload)`);
    const { payload, metadata: type } = payloadOf(value === undefined ? new Uint8Array(0) : value);
    const message = {
        ...entry,
        payload,
        metadata: { ...type, ...metadata },
        idempotencyKey: idempotencyKey === undefined || idempotencyKey === "" ? randomKey() : idempotencyKey,
    };
    warnOfMisspeltFields("an entry", message, fieldNames);
    // The causes of an entry that was read are a getter, and name entries of its own ledger: a copy does not take them.
    const ownCauses = Object.hasOwn(entry, "causes") ? entry.causes : undefined;
    if (ownCauses === undefined && sharedCauses === undefined && metadata?.[causesMetadataName] === undefined)
        return message;
    const causes = causeMessages(ownCauses, sharedCauses);
    delete message.metadata[causesMetadataName];
    return { ...message, causes };
}
