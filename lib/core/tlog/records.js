import { ByteWriter } from "../byte-writer.js";
import { compareCodePoints, recordHeader } from "../entry.js";
import { LedgerError } from "../errors.js";
import { hashBytes } from "../hasher.js";
import { limits } from "../limits.js";
import { sameBytes } from "../same-bytes.js";
import { decodeUtf8, encodeUtf8 } from "../utf8.js";
export class RecordReader {
    #bytes;
    #view;
    #what;
    #at = 0;
    constructor(bytes, what, bytesMax = limits.recordBytesMax) {
        this.#bytes = bytes;
        this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
        this.#what = what;
        if (bytes.length > bytesMax)
            throw this.malformed(`has ${bytes.length} bytes, more than ${bytesMax}`);
    }
    header(header) {
        const start = this.#at;
        if (header.length <= this.#bytes.length - start)
            this.#at += header.length;
        if (!sameBytes(this.#bytes.subarray(start, this.#at), header))
            throw this.malformed("does not begin like one of version 1");
    }
    u32(field) {
        return this.#view.getUint32(this.#skip(4, field));
    }
    u64(field, bounds) {
        const value = this.#view.getBigUint64(this.#skip(8, field));
        if (value < bounds.min || value > bounds.max)
            throw this.malformed(`has ${field} ${value}, not ${bounds.min} to ${bounds.max}`);
        return value;
    }
    text(field, bounds) {
        const length = this.u32(field);
        if (length < bounds.min || length > bounds.max)
            throw this.malformed(`has ${field} of ${length} bytes, not ${bounds.min} to ${bounds.max}`);
        const bytes = this.raw(length, field);
        try {
            return decodeUtf8(bytes);
        }
        catch (error) {
            throw this.malformed(`has ${field} that is not valid UTF-8`, { cause: error });
        }
    }
    raw(length, field) {
        const at = this.#skip(length, field);
        return this.#bytes.slice(at, at + length);
    }
    end() {
        const rest = this.#bytes.length - this.#at;
        if (rest > 0)
            throw this.malformed(`has ${rest} bytes after its last field`);
    }
    malformed(fault, options) {
        const remedy = "do not trust it; get it again from where it was made";
        const facts = { reason: "RECORD_MALFORMED", field: "record", remedy };
        return new LedgerError("INVALID_ARGUMENT", `${this.#what} ${fault}`, facts, options);
    }
    #skip(bytes, field) {
        if (bytes > this.#bytes.length - this.#at)
            throw this.malformed(`ends in ${field}`);
        this.#at += bytes;
        return this.#at - bytes;
    }
}
const anyText = { min: 0, max: limits.recordBytesMax };
export function parseEntryRecord(bytes) {
    const reader = new RecordReader(bytes, "Entry record");
    reader.header(recordHeader);
    const contextId = reader.text("a context id", { min: 1, max: limits.contextIdBytesMax });
    const id = reader.text("an id", { min: 1, max: limits.entryIdBytesMax });
    const key = reader.text("a key", anyText);
    const sequence = Number(reader.u64("a sequence", { min: 1n, max: BigInt(limits.sequenceMax) }));
    const appendedAtNs = reader.u64("an appended_at_ns", { min: 0n, max: limits.timeNsMax });
    const lamport = reader.u64("a Lamport time", { min: 0n, max: limits.lamportMax });
    const metadata = readMetadata(reader);
    const payloadBounds = { min: 0n, max: BigInt(limits.payloadBytesMax) };
    const payloadBytes = Number(reader.u64("a payload length", payloadBounds));
    const payloadHash = reader.raw(hashBytes, "its payload hash");
    reader.end();
    return { contextId, id, key, sequence, appendedAtNs, lamport, metadata, payloadBytes, payloadHash };
}
function readMetadata(reader) {
    const count = reader.u32("its metadata count");
    const pairs = [];
    // Each pair takes bytes, so a count that is too large ends with them.
    for (let i = 0; i < count; i += 1) {
        const name = reader.text("a metadata name", anyText);
        const before = pairs.at(-1);
        if (before !== undefined && compareCodePoints(before[0], name) >= 0)
            throw reader.malformed("has metadata names that do not ascend");
        pairs.push([name, reader.text("a metadata value", anyText)]);
    }
    return pairs;
}
const headRecordHeader = encodeUtf8("converge-ledger/head/v1\n");
const scratch = new ByteWriter();
const counts = { min: 1n, max: BigInt(Number.MAX_SAFE_INTEGER) };
export function headRecord({ contextId, generation, size, root }) {
    return scratch.reset().raw(headRecordHeader).text(contextId).u64(generation).u64(size).raw(root).copy();
}
export function parseHeadRecord(bytes) {
    const reader = new RecordReader(bytes, "Head record");
    reader.header(headRecordHeader);
    const contextId = reader.text("a context id", { min: 1, max: limits.contextIdBytesMax });
    const generation = Number(reader.u64("a generation", counts));
    const size = Number(reader.u64("a size", counts));
    const root = reader.raw(hashBytes, "its root");
    reader.end();
    return { contextId, generation, size, root };
}
