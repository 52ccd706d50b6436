import { referenceText } from "../core/causes.js";
import { causesBytes } from "../core/check-causes.js";
import { defined } from "../core/defined.js";
import { entryBytes } from "../core/entry.js";
import { quote } from "../core/errors.js";
import { limits } from "../core/limits.js";
import { brokenValueTexts } from "../core/parsed-sentences.js";
import { typeName } from "../core/readable-payload.js";
import { refused } from "../core/reasons.js";
import { unlessThrown } from "../core/unless-thrown.js";
import { decodeUtf8 } from "../core/utf8.js";
import { readReference } from "./causes.js";
import { isSequence, } from "./erasure-calls.js";
import { readFailure } from "./failure.js";
import { parseUnrounded } from "./long-numbers.js";
import { entriesOfValue, joinBytes, partListType, partsKeyPrefix, } from "./split-value.js";
export function valueCalls(ledger) {
    return {
        async erase(contextId, entries, options = {}) {
            const ranges = isSequence(entries)
                ? await rangesOfSequence(ledger, contextId, BigInt(entries), defined({ signal: options.signal }))
                : [entries];
            return await eraseRanges(ledger, contextId, ranges, options);
        },
        async put(contextId, key, payload, { metadata, idempotencyKey, ...options } = {}) {
            if (payload === undefined)
                throw new TypeError("undefined is no value: give text, bytes, JSON or a stream");
            const value = { key, payload, ...defined({ metadata, idempotencyKey }) };
            const [receipt] = await putBatch(ledger, contextId, [value], options);
            if (receipt === undefined)
                throw new Error("the answer has no receipt");
            return receipt;
        },
        putBatch: (contextId, values, options = {}) => putBatch(ledger, contextId, values, options),
        read: (contextId, entry, options = {}) => storedValue(() => piecesOf(ledger, contextId, entry, options)),
        eraseValue: (contextId, entry, options = {}) => eraseValue(ledger, contextId, entry, options),
    };
}
async function putBatch(ledger, contextId, values, { causes, ...options }) {
    const splitting = { causes, checkCauses: (named) => requireStored(ledger, named, options) };
    const receipts = [];
    const batch = [];
    const ends = new Set();
    let batchBytes = 0;
    let batchCauses = 0;
    const send = async () => {
        const answer = await ledger.appendBatch(contextId, batch.splice(0), options);
        receipts.push(...answer.receipts.filter((_, at) => ends.has(at)));
        ends.clear();
        batchBytes = 0;
        batchCauses = 0;
    };
    const add = (entry) => {
        const bytes = bytesOf(entry);
        const causeCount = entry.causes?.length ?? 0;
        const isFull = batch.length === limits.batchEntriesMax ||
            batchBytes + bytes > limits.batchBytesMax ||
            batchCauses + causeCount > limits.batchCausesMax;
        if (isFull && batch.length > 0)
            return false;
        batch.push(entry);
        batchBytes += bytes;
        batchCauses += causeCount;
        return true;
    };
    for (const value of values) {
        const entries = entriesOfValue(value, splitting);
        if (Symbol.asyncIterator in entries)
            for await (const entry of entries)
                while (!add(entry))
                    await send();
        else
            while (!add(entries))
                await send();
        ends.add(batch.length - 1);
    }
    if (batch.length > 0)
        await send();
    return receipts;
}
async function requireStored(ledger, causes, { signal }) {
    for (const cause of causes)
        await ledger.why(cause, { limit: 1, signal }).catch((error) => {
            if (!["NOT_FOUND", "PERMISSION_DENIED"].includes(readFailure(error).code))
                throw error;
            const value = referenceText(readReference(cause, "the cause"));
            const text = `the cause ${quote(value)} does not exist, or the caller may not read it`;
            throw refused("CAUSE_UNKNOWN", text, { field: "causes", value });
        });
}
function bytesOf({ key, payload, metadata, causes }) {
    const named = causes?.map((cause) => readReference(cause, "the cause"));
    return entryBytes({ key, payload, metadata: Object.entries(metadata) }) + causesBytes(named);
}
async function* piecesOf(ledger, contextId, given, options) {
    const entry = await entryOf(ledger, contextId, given, options);
    const name = `${entry.sequence} of ${quote(contextId)}`;
    if (entry.erased !== undefined)
        throw new Error(`entry ${name} was erased`);
    const list = partListOf(entry);
    if (list === undefined)
        return yield entry.payload;
    let [parts, bytes] = [0, 0];
    for await (const part of ledger.get(contextId, { ...options, ...rangeOfParts(entry, list) })) {
        if (part.metadata["part"] !== String(parts + 1) || parts === list.parts)
            break;
        parts += 1;
        bytes += part.payload.length;
        yield part.payload;
    }
    if (parts < list.parts)
        throw new Error(brokenValueTexts.missingPart(name, parts + 1, list.parts));
    if (bytes !== list.bytes)
        throw new Error(brokenValueTexts.wrongSize(name, bytes, list.bytes));
}
async function eraseValue(ledger, contextId, given, options) {
    const how = defined({ signal: options.signal });
    const entry = await entryOf(ledger, contextId, given, how);
    const ranges = await rangesOfValue(ledger, contextId, entry, how);
    const { pending, remnants, attachments } = await eraseRanges(ledger, contextId, ranges, {
        ...options,
        attachmentsOf: entry.sequence,
    });
    return {
        pending,
        ...(remnants.length > 0 && { remnants }),
        ...(attachments.length > 0 && { attachments }),
    };
}
async function eraseRanges(ledger, contextId, ranges, { attachmentsOf, ...options }) {
    const answers = [];
    for (const [at, range] of ranges.entries())
        answers.push(await ledger.erase(contextId, range, { ...options, ...(at === 0 && { attachmentsOf }) }));
    return answers.reduce((earlier, answer) => ({
        ...answer,
        pending: [...earlier.pending, ...answer.pending],
        attachments: [...earlier.attachments, ...answer.attachments],
    }));
}
export async function rangesOfSequence(ledger, contextId, sequence, how, onDamage) {
    try {
        const [entry] = await ledger.last(contextId, { ...how, before: sequence + 1n, limit: 1 });
        // An entry that only poses as a split value has no parts.
        if (entry?.sequence === sequence && unlessThrown(() => partListOf(entry)) !== undefined)
            return await rangesOfValue(ledger, contextId, entry, how);
    }
    catch (error) {
        // What is damaged can be erased. For a caller who may not read, the server looks for parts.
        const { code, message } = readFailure(error);
        if (code !== "PERMISSION_DENIED" && code !== "DATA_LOSS")
            throw error;
        if (code === "DATA_LOSS")
            await onDamage?.(message);
    }
    return [{ from: sequence, to: sequence }];
}
async function rangesOfValue(ledger, contextId, entry, how) {
    const list = partListOf(entry);
    const ranges = [];
    const add = ({ sequence }) => {
        const last = ranges.at(-1);
        if (last?.to === sequence - 1n)
            last.to = sequence;
        else
            ranges.push({ from: sequence, to: sequence });
    };
    if (list !== undefined)
        for await (const part of ledger.get(contextId, { ...how, ...rangeOfParts(entry, list) }))
            add(part);
    add(entry);
    return ranges;
}
function rangeOfParts({ sequence }, list) {
    return { key: list.partsKey, before: sequence };
}
async function entryOf(ledger, contextId, given, options) {
    if (typeof given === "object" && given?.payload instanceof Uint8Array)
        return given;
    if (typeof given === "object" || !Number.isSafeInteger(Number(given)) || given < 1)
        throw new TypeError("give an entry that was read, or a sequence from 1 on");
    const sequence = BigInt(given);
    for await (const entry of ledger.get(contextId, { ...options, after: sequence - 1n, limit: 1 }))
        if (entry.sequence === sequence)
            return entry;
    throw new RangeError(`${quote(contextId)} has no entry ${sequence}`);
}
export function partListOf(entry) {
    if (entry.metadata[typeName] !== partListType)
        return undefined;
    const { bytes, parts, partsKey, type } = entry.json() ?? {};
    // With any other key, `eraseValue` would erase entries that are no parts.
    const namesParts = typeof partsKey === "string" && partsKey.startsWith(partsKeyPrefix);
    if (!namesParts || typeof bytes !== "number" || typeof parts !== "number")
        throw new TypeError(brokenValueTexts.noParts(entry.sequence, partListType));
    return { bytes, parts, partsKey, type };
}
function storedValue(open) {
    const bytes = async () => {
        const pieces = [];
        for await (const piece of open())
            pieces.push(piece);
        return (pieces.length === 1 ? pieces[0] : undefined) ?? joinBytes(pieces);
    };
    const text = async () => decodeUtf8(await bytes());
    return {
        [Symbol.asyncIterator]: open,
        bytes,
        text,
        json: async () => parseUnrounded(await text()),
        stream() {
            const pieces = open();
            return new ReadableStream({
                async pull(controller) {
                    const next = await pieces.next();
                    if (next.done)
                        controller.close();
                    else
                        controller.enqueue(next.value);
                },
                async cancel() {
                    await pieces.return();
                },
            });
        },
    };
}
