import { checkReceived } from "./lamport.js";
import { refused } from "./reasons.js";
import { causesText } from "./causes.js";
import { causesBytes, checkCauses } from "./check-causes.js";
import { assert } from "./assert.js";
import { authorMetadataName, causesMetadataName, saltMetadataName, sortMetadata } from "./entry.js";
import { LedgerError, quote } from "./errors.js";
import { lastResult } from "./last-result.js";
import { limits } from "./limits.js";
import { reservedNameRefusal } from "./parsed-sentences.js";
import { utf8Length } from "./utf8.js";
const noneChecked = { metadata: [], bytes: 0 };
export function checkContextId(id) {
    checkName("context_id", id, limits.contextIdBytesMax);
    if (id !== "." && id !== "..")
        return;
    throw refused("CONTEXT_ID_RESERVED", `context_id ${quote(id)} is reserved`, {
        field: "context_id",
        value: id,
    });
}
export function checkAppend(input) {
    const { key, payload, receivedLamport, idempotencyKey } = input;
    const keyBytes = checkName("key", key, limits.keyBytesMax);
    if (payload.length > limits.payloadBytesMax)
        throw payloadTooLarge(payload.length);
    checkReceived(receivedLamport);
    checkIdempotencyKey(idempotencyKey);
    const { metadata, bytes: metadataBytes } = checkMetadata(input.metadata);
    const bytes = payload.length + keyBytes + metadataBytes;
    const { causes } = input;
    if (causes === undefined || causes.length === 0)
        return { key, payload, metadata, receivedLamport, idempotencyKey, bytes };
    checkCauses(causes);
    return {
        key,
        payload,
        metadata,
        receivedLamport,
        idempotencyKey,
        bytes: bytes + causesBytes(causes),
        causes,
    };
}
export function withStoredCauses(input) {
    if (input.causes === undefined)
        return input;
    const { key, payload, receivedLamport, idempotencyKey, bytes, causes } = input;
    assert(causes.every(hasHash), "causes were looked up");
    const metadata = sortMetadata([...input.metadata, [causesMetadataName, causesText(causes)]]);
    return { key, payload, metadata, receivedLamport, idempotencyKey, bytes };
}
function hasHash(cause) {
    return cause.contentHash !== undefined;
}
export function withAuthor(input, author) {
    if (author === undefined)
        return input;
    const { key, payload, receivedLamport, idempotencyKey } = input;
    const added = authorMetadata(author);
    const metadata = input.metadata.length === 0 ? added.metadata : sortMetadata([...input.metadata, ...added.metadata]);
    return { key, payload, metadata, receivedLamport, idempotencyKey, bytes: input.bytes + added.bytes };
}
const authorMetadata = lastResult((author) => ({
    metadata: [[authorMetadataName, author]],
    bytes: authorMetadataName.length + utf8Length(author),
}));
export function checkInputs(inputs) {
    if (inputs.length === 0) {
        throw refused("BATCH_EMPTY", "entries is empty", {
            field: "entries",
            value: 0,
            limit: limits.batchEntriesMax,
        });
    }
    if (inputs.length > limits.batchEntriesMax)
        throw batchTooLong(inputs.length);
    const checked = inputs.map((input) => checkAppend(input));
    let bytes = 0;
    for (const input of checked)
        bytes += input.bytes;
    if (bytes > limits.batchBytesMax)
        throw batchTooLarge(`holds ${bytes} bytes of payloads, keys and metadata`, bytes, limits.batchBytesMax);
    return checked;
}
export function checkIdempotencyKey(key) {
    if (key !== "")
        checkSize("idempotency_key", checkText("idempotency_key", key), limits.idempotencyKeyBytesMax);
}
export function checkKeyFilter(key) {
    if (key !== "")
        checkSize("key", checkText("key", key), limits.keyBytesMax);
}
export function checkText(field, text) {
    if (!text.isWellFormed()) {
        throw refused("INVALID_UTF8", `${field} is not valid Unicode: it has a lone surrogate`, {
            field,
            remedy: "send text that can be written as UTF-8",
        });
    }
    return utf8Length(text);
}
function checkName(field, text, bytesMax) {
    return text.length <= bytesMax && isPrintableAscii(text)
        ? text.length
        : checkAnyName(field, text, bytesMax);
}
function isPrintableAscii(text) {
    for (let i = 0; i < text.length; i += 1) {
        const unit = text.charCodeAt(i);
        if (unit < 0x20 || unit > 0x7e)
            return false;
    }
    return text.length > 0;
}
function checkAnyName(field, text, bytesMax) {
    if (text === "") {
        throw new LedgerError("INVALID_ARGUMENT", `${field} is missing`, {
            reason: `${field.toUpperCase()}_MISSING`,
            field,
            value: "",
            limit: bytesMax,
            remedy: `set ${field} to 1 to ${bytesMax} bytes of text`,
        });
    }
    const bytes = checkText(field, text);
    checkSize(field, bytes, bytesMax);
    for (let i = 0; i < text.length; i += 1) {
        const unit = text.charCodeAt(i);
        if (unit >= 0x20 && (unit < 0x7f || unit > 0x9f))
            continue;
        throw new LedgerError("INVALID_ARGUMENT", `${field} has a control character, U+${unit.toString(16).padStart(4, "0").toUpperCase()}, at character ${i + 1}`, {
            reason: `${field.toUpperCase()}_CONTROL_CHARACTER`,
            field,
            value: `U+${unit.toString(16).padStart(4, "0").toUpperCase()}`,
            remedy: "remove U+0000 to U+001F and U+007F to U+009F",
        });
    }
    return bytes;
}
function checkMetadata(pairs) {
    if (Array.isArray(pairs) && pairs.length === 0)
        return noneChecked;
    const byName = new Map(pairs);
    // Programs pass on the metadata of entries that they have read. Clients and nodes of 0.7.0 also send the second name beside causes.
    byName.delete(saltMetadataName);
    byName.delete(causesMetadataName);
    if (byName.size === 0)
        return noneChecked;
    if (byName.size > limits.metadataPairsMax)
        throw tooManyPairs(byName.size);
    let bytes = 0;
    for (const [name, value] of byName) {
        if (name.startsWith("converge-ledger/")) {
            throw refused("METADATA_NAME_RESERVED", reservedNameRefusal(name), {
                field: "metadata",
                value: name.slice(0, 128),
            });
        }
        bytes += checkText("metadata", name) + checkText("metadata", value);
    }
    checkSize("metadata", bytes, limits.metadataBytesMax);
    return { metadata: sortMetadata(byName), bytes };
}
function checkSize(field, bytes, bytesMax) {
    if (bytes <= bytesMax)
        return;
    throw new LedgerError("INVALID_ARGUMENT", `${field} is ${bytes} bytes, more than ${bytesMax}`, {
        reason: `${field.toUpperCase()}_TOO_LONG`,
        field,
        value: bytes,
        limit: bytesMax,
        remedy: "shorten it, or put the data into the payload",
    });
}
export function payloadTooLarge(bytes) {
    return refused("PAYLOAD_TOO_LARGE", `Payload exceeds maximum allowed size: ${bytes} bytes, more than ${limits.payloadBytesMax}`, { field: "payload", value: bytes, limit: limits.payloadBytesMax });
}
export function batchTooLong(entries) {
    return batchTooLarge(`has ${entries} entries`, entries, limits.batchEntriesMax);
}
export function tooManyPairs(pairs) {
    return refused("METADATA_TOO_MANY_PAIRS", `metadata has ${pairs} pairs, more than ${limits.metadataPairsMax}`, { field: "metadata", value: pairs, limit: limits.metadataPairsMax });
}
function batchTooLarge(what, value, limit) {
    return refused("BATCH_TOO_LARGE", `the batch ${what}, more than ${limit}`, {
        field: "entries",
        value,
        limit,
    });
}
