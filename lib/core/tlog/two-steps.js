import { ByteWriter } from "../byte-writer.js";
import { hashBytes } from "../hasher.js";
import { limits } from "../limits.js";
import { sameBytes } from "../same-bytes.js";
import { encodeUtf8 } from "../utf8.js";
import { RecordReader } from "./records.js";
const header = encodeUtf8("converge-ledger/two-steps/v1\n");
export function hasTwoSteps(extra) {
    return sameBytes(extra.subarray(0, header.length), header);
}
export function formatTwoSteps({ headRecord, entryRecord, hashes, stamp }) {
    const writer = new ByteWriter().raw(header);
    const write = (pieces) => {
        writer.u32(pieces.reduce((sum, { length }) => sum + length, 0));
        for (const piece of pieces)
            writer.raw(piece);
    };
    const stamped = stamp === undefined ? [[], [], []] : [[encodeUtf8(stamp.checkpoint)], [stamp.response], stamp.hashes];
    for (const pieces of [[headRecord], [entryRecord], hashes, ...stamped])
        write(pieces);
    return writer.copy();
}
export function parseTwoSteps(extra) {
    const reader = new RecordReader(extra, "Evidence in two steps", limits.evidenceBytesMax);
    const bytes = (field) => reader.raw(reader.u32(field), field);
    const path = () => {
        const joined = bytes("a path");
        const count = joined.length / hashBytes;
        if (!Number.isInteger(count) || count > limits.proofHashesMax)
            throw reader.malformed(`has a path of ${joined.length} bytes`);
        return Array.from({ length: count }, (_, at) => joined.slice(at * hashBytes, (at + 1) * hashBytes));
    };
    reader.header(header);
    const steps = {
        headRecord: bytes("its head record"),
        entryRecord: bytes("its entry record"),
        hashes: path(),
    };
    const checkpoint = reader.text("a stamped checkpoint", { min: 0, max: limits.noteBytesMax });
    const stamp = { checkpoint, response: bytes("its stamp"), hashes: path() };
    reader.end();
    const isStamped = checkpoint.length + stamp.response.length + stamp.hashes.length > 0;
    return { ...steps, stamp: isStamped ? stamp : undefined };
}
