import { parseCauses, referenceText } from "../core/causes.js";
import { causesMetadataName, sortMetadata, withoutSalt } from "../core/entry.js";
import { readableMark } from "../core/erasure.js";
import { parseWrittenNumbers } from "../core/exact-json.js";
import { hex } from "../core/hex.js";
import { readPayload, typeName } from "../core/readable-payload.js";
import { base64 } from "../core/base64.js";
import { decodeUtf8, encodeUtf8 } from "../core/utf8.js";
import { jsonText } from "./json-text.js";
import { parseUnrounded } from "./long-numbers.js";
class EntryView {
    #context;
    constructor(entry, context) {
        this.#context = context;
        Object.assign(this, entry);
    }
    get context() {
        return this.#context;
    }
    set context(value) {
        setOwnField(this, "context", value);
    }
    get causes() {
        return parseCauses(asEntry(this).metadata[causesMetadataName]).map(({ contextId, sequence, contentHash }) => withJsonNumbers({ context: contextId, sequence: BigInt(sequence), hash: hex(contentHash) }));
    }
    set causes(value) {
        setOwnField(this, "causes", value);
    }
    get time() {
        return new Date(Number(asEntry(this).appendedAtNs / 1000000n));
    }
    text() {
        const entry = asEntry(this);
        try {
            return decodeUtf8(entry.payload);
        }
        catch (cause) {
            throw new TypeError(`entry ${entry.sequence} is not text in UTF-8: use its payload`, { cause });
        }
    }
    // oxlint-disable-next-line typescript/no-unnecessary-type-parameters
    json() {
        const { erased, sequence } = asEntry(this);
        if (erased !== undefined)
            throw new TypeError(`entry ${sequence} was erased: skip entries whose field erased is set`);
        try {
            return parseUnrounded(this.text());
        }
        catch (cause) {
            throw new TypeError(`entry ${sequence} is not JSON: use text() or its payload`, {
                cause,
            });
        }
    }
    toJSON() {
        const { sequence, key, payload, id, contentHash, erased } = asEntry(this);
        const { metadata, causes } = readableCauses(asEntry(this));
        const shown = withoutSalt(Object.entries(metadata));
        const readable = readPayload(payload, metadata[typeName]);
        return {
            sequence: Number(sequence),
            time: this.time.toISOString(),
            key,
            ...(erased !== undefined
                ? { erased: readableMark(erased) }
                : readable.kind === "json"
                    ? { json: parseWrittenNumbers(readable.text) }
                    : readable.kind === "text"
                        ? { text: readable.text }
                        : { payload: base64(payload) }),
            ...(shown.length === 0 ? {} : { metadata: Object.fromEntries(shown) }),
            ...(causes.length === 0 ? {} : { causes }),
            id,
            hash: hex(contentHash),
        };
    }
}
function setOwnField(target, name, value) {
    Object.defineProperty(target, name, { value, writable: true, enumerable: true, configurable: true });
}
export function contextProperty(context) {
    return {
        configurable: true,
        get: () => context,
        set(value) {
            setOwnField(this, "context", value);
        },
    };
}
class LinkedEntryView extends EntryView {
    [Symbol.for("nodejs.util.inspect.custom")]() {
        return { ...asEntry(this), ...readableCauses(asEntry(this)) };
    }
}
export function readableCauses({ metadata }) {
    if (!(causesMetadataName in metadata))
        return { metadata, causes: [] };
    const { [causesMetadataName]: text, ...others } = metadata;
    return { metadata: others, causes: parseCauses(text).map(referenceText) };
}
export function withJsonNumbers(fields) {
    return Object.defineProperty(fields, "toJSON", { value: jsonNumbers });
}
function jsonNumbers() {
    return Object.fromEntries(Object.entries(this).map(([name, value]) => [
        name,
        typeof value !== "bigint" ? value : Number.isSafeInteger(Number(value)) ? Number(value) : String(value),
    ]));
}
function asEntry(view) {
    return view;
}
export function ledgerEntry(entry, context) {
    const View = causesMetadataName in entry.metadata ? LinkedEntryView : EntryView;
    return new View(entry, context);
}
export function storedFields(entry) {
    const { id, key, payload, appendedAtNs, lamport, erased } = entry;
    const metadata = sortMetadata(Object.entries(entry.metadata));
    return { id, key, payload, sequence: Number(entry.sequence), appendedAtNs, lamport, metadata, erased };
}
export function payloadOf(value) {
    if (value instanceof Uint8Array)
        return { payload: value, metadata: {} };
    if (value instanceof ArrayBuffer)
        return { payload: new Uint8Array(value), metadata: {} };
    if (ArrayBuffer.isView(value))
        return { payload: new Uint8Array(value.buffer, value.byteOffset, value.byteLength), metadata: {} };
    if (typeof value === "string")
        return { payload: encodeUtf8(value), metadata: {} };
    const text = jsonText(value, "payload");
    return {
        payload: encodeUtf8(text),
        metadata: /^[[{]/.test(text) ? {} : { [typeName]: "application/json" },
    };
}
