import { quote } from "../core/errors.js";
import { joinBytes } from "../core/join-bytes.js";
import { limits } from "../core/limits.js";
import { typeName } from "../core/readable-payload.js";
import { encodeUtf8, utf8Length } from "../core/utf8.js";
import { checkAppend } from "../core/validate.js";
import { payloadOf } from "./entry.js";
import { entryMessage } from "./new-entry.js";
import { randomId } from "./random-id.js";
export { joinBytes };
export const partListType = "application/vnd.converge-ledger.parts+json";
export const partsKeyPrefix = "parts:";
const partBytes = 1024 * 1024;
const idempotencyKeyBytesMax = limits.idempotencyKeyBytesMax - 8;
export async function* splitValue(value) {
    const entries = entriesOfValue(value);
    if (Symbol.asyncIterator in entries)
        yield* entries;
    else
        yield entries;
}
export function entriesOfValue(value, options = {}) {
    const source = sourceOf(value.payload);
    const { key = "", payload = new Uint8Array(0), metadata = {}, idempotencyKey = "", ...rest } = entryMessage(source === undefined ? value : { ...value, payload: "" }, options.causes);
    for (const [name, text] of Object.entries(metadata))
        if (typeof text !== "string")
            throw new TypeError(`metadata ${quote(name)} is of type ${typeof text}: give text`);
    const entry = {
        ...rest,
        key,
        payload,
        metadata: { ...typeOfBlob(value.payload), ...metadata },
        idempotencyKey,
    };
    if (source === undefined && payload.length <= limits.payloadBytesMax)
        return entry;
    return splitEntry(entry, source ?? [payload], value.idempotencyKey === idempotencyKey, options);
}
async function* splitEntry(entry, source, hasKey, { checkCauses }) {
    const { idempotencyKey } = entry;
    const partsKey = partsKeyPrefix + (hasKey ? encodeURIComponent(idempotencyKey) : randomId());
    const listMetadata = { ...entry.metadata, [typeName]: partListType };
    const held = [];
    let [bytes, parts] = [0, 0];
    for await (const piece of inParts(source)) {
        held.push(piece);
        bytes += piece.length;
        if (bytes <= limits.payloadBytesMax)
            continue;
        if (parts === 0) {
            checkBeforeParts({ ...entry, metadata: listMetadata });
            if (entry.causes !== undefined)
                await checkCauses?.(entry.causes);
        }
        for (const part of held.splice(0)) {
            parts += 1;
            yield {
                key: partsKey,
                payload: part,
                metadata: { part: String(parts) },
                idempotencyKey: `${idempotencyKey}#${parts}`,
            };
        }
    }
    if (parts === 0)
        return yield { ...entry, payload: joinBytes(held) };
    const list = { bytes, parts, partsKey, type: entry.metadata[typeName] };
    yield { ...entry, payload: payloadOf(list).payload, metadata: listMetadata };
}
function checkBeforeParts({ key, metadata, idempotencyKey, receivedLamport = 0n }) {
    const payload = new Uint8Array(0);
    checkAppend({ key, payload, metadata: Object.entries(metadata), idempotencyKey, receivedLamport });
    const bytes = utf8Length(idempotencyKey);
    if (bytes > idempotencyKeyBytesMax)
        throw new RangeError(`idempotencyKey has ${bytes} bytes: use at most ${idempotencyKeyBytesMax} for a value that is split`);
}
function typeOfBlob(value) {
    return value instanceof Blob && value.type !== "" ? { [typeName]: value.type } : {};
}
function sourceOf(value) {
    if (typeof value !== "object" || value === null)
        return undefined;
    if (value instanceof Blob)
        return chunksOf(value.stream());
    if (value instanceof ReadableStream)
        return chunksOf(value);
    return Symbol.asyncIterator in value ? value : undefined;
}
async function* chunksOf(stream) {
    const reader = stream.getReader();
    try {
        for (let next = await reader.read(); !next.done; next = await reader.read())
            yield next.value;
    }
    finally {
        await reader.cancel().catch(() => { });
    }
}
async function* inParts(source) {
    const buffer = new Uint8Array(partBytes + 1);
    let filled = 0;
    for await (const chunk of bytesOf(source)) {
        for (let at = 0; at < chunk.length;) {
            const taken = chunk.subarray(at, at + buffer.length - filled);
            buffer.set(taken, filled);
            at += taken.length;
            filled += taken.length;
            if (filled < buffer.length)
                break;
            let end = partBytes;
            while (end > partBytes - 3 && ((buffer[end] ?? 0) & 0xc0) === 0x80)
                end -= 1;
            yield buffer.slice(0, end);
            buffer.copyWithin(0, end);
            filled -= end;
        }
    }
    if (filled > 0)
        yield buffer.slice(0, filled);
}
async function* bytesOf(source) {
    let half = "";
    for await (const chunk of source) {
        if (typeof chunk === "string") {
            const text = half + chunk;
            half = /[\ud800-\udbff]/.test(text.slice(-1)) ? text.slice(-1) : "";
            yield encodeUtf8(text.slice(0, text.length - half.length));
        }
        else if (chunk instanceof Uint8Array)
            yield chunk;
        else
            throw new TypeError(`the stream has a chunk of type ${typeof chunk}: give text or Uint8Array`);
    }
    yield encodeUtf8(half);
}
