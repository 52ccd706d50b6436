import { refused } from "../reasons.js";
import { assert } from "../assert.js";
import { base64, unbase64 } from "../base64.js";
import { recordHeader } from "../entry.js";
import { LedgerError, quote } from "../errors.js";
import { hashBytes } from "../hasher.js";
import { hex } from "../hex.js";
import { limits } from "../limits.js";
import { sameBytes } from "../same-bytes.js";
import { asWritten, changeIn } from "../text-file.js";
import { utf8Length } from "../utf8.js";
import { verifyInclusion } from "../merkle/inclusion-proof.js";
import { checkpointIn, parseCheckpoint, parseDecimal } from "./checkpoint.js";
import { hashedOrigin, ledgerNameOf, parseHashedOrigin } from "./hashed-origin.js";
import { firstGeneration, parseContextOrigin, parseNodeOrigin } from "./origin.js";
import { parseEntryRecord, parseHeadRecord } from "./records.js";
import { matchKeys, parseNote } from "./signed-note.js";
import { hasTwoSteps } from "./two-steps.js";
const header = "c2sp.org/tlog-proof@v1";
const extraPrefix = "extra ";
const indexPrefix = "index ";
export function formatEvidence({ record, index, hashes, checkpoint }) {
    assert(Number.isSafeInteger(index) && index >= 0, "the index of a leaf is an exact number");
    const path = hashes.map((hash) => `${base64(hash)}\n`).join("");
    return `${header}\n${extraPrefix}${base64(record)}\n${indexPrefix}${index}\n${path}\n${checkpoint}`;
}
export function parseEvidence(received) {
    if (received.length > limits.evidenceBytesMax || utf8Length(received) > limits.evidenceBytesMax)
        throw malformed(`has more than ${limits.evidenceBytesMax} bytes`);
    const text = asWritten(received);
    if (text.startsWith("{"))
        throw malformed("is JSON: save only the text of its field `evidence`, if it has one");
    const blank = text.indexOf("\n\n");
    if (blank < 0)
        throw malformed(changeIn(text) ?? "has no empty line before its checkpoint");
    const [first, extraLine = "", indexLine = "", ...hashLines] = text.slice(0, blank).split("\n");
    if (first !== header)
        throw malformed(changeIn(text) ?? `does not begin with the line ${header}`);
    const record = extraLine.startsWith(extraPrefix)
        ? unbase64(extraLine.slice(extraPrefix.length))
        : undefined;
    if (record === undefined)
        throw malformed("has no line `extra` with the record in base64 on line 2");
    if (record.length > limits.recordBytesMax && !hasTwoSteps(record))
        throw malformed(`has a record of ${record.length} bytes, more than ${limits.recordBytesMax}`);
    const index = indexLine.startsWith(indexPrefix)
        ? parseDecimal(indexLine.slice(indexPrefix.length))
        : undefined;
    if (index === undefined)
        throw malformed("has no line `index` with a whole number on line 3");
    if (hashLines.length > limits.proofHashesMax)
        throw malformed(`has ${hashLines.length} hashes, more than ${limits.proofHashesMax}`);
    const hashes = hashLines.map((line, i) => {
        const hash = unbase64(line);
        if (hash?.length !== hashBytes)
            throw malformed(`has ${quote(line)} on line ${i + 4}, not base64 of 32 bytes`);
        return hash;
    });
    const checkpoint = text.slice(blank + 2);
    checkpointIn(checkpoint);
    return { record, index, hashes, checkpoint };
}
export function openEvidence(file, options) {
    const { keys, payload, hasher } = options;
    const note = parseNote(file.checkpoint);
    const checkpoint = parseCheckpoint(note.text);
    const subject = subjectOf(file.record);
    if (typeof subject === "string")
        return mismatch("record", subject);
    const keyName = keyNameOf(note, checkpoint.origin, keys);
    const generation = generationOf(subject, checkpoint.origin, keyName, hasher);
    if (typeof generation === "string")
        return mismatch("origin", generation);
    if (subject.kind === "entry" && subject.record.sequence !== file.index + 1) {
        const { sequence } = subject.record;
        return mismatch("index", `the record is of entry ${sequence}, and the proof is of entry ${file.index + 1}`);
    }
    const path = pathFault(file, checkpoint, hasher);
    if (path !== undefined)
        return mismatch("path", path);
    const matched = matchKeys(note, keyName, keys);
    if (typeof matched === "string")
        return mismatch("key", matched);
    const payloadText = payload === undefined ? undefined : payloadFault(subject, payload, hasher);
    if (payloadText !== undefined)
        return mismatch("payload", payloadText);
    return { kind: "match", checkpoint, index: file.index, generation, subject, ...matched };
}
function subjectOf(record) {
    const isEntry = sameBytes(record.subarray(0, recordHeader.length), recordHeader);
    try {
        return isEntry
            ? { kind: "entry", record: parseEntryRecord(record) }
            : { kind: "context", record: parseHeadRecord(record) };
    }
    catch (error) {
        if (error instanceof LedgerError)
            return error.message;
        throw error;
    }
}
function keyNameOf({ signatures }, origin, keys) {
    const ledgerName = parseHashedOrigin(origin)?.ledgerName;
    if (ledgerName === undefined)
        return origin;
    const names = signatures.map(({ name }) => name).filter((name) => ledgerNameOf(name) === ledgerName);
    return names.find((name) => keys.some((key) => key.name === name)) ?? names[0] ?? origin;
}
function generationOf({ kind, record }, origin, keyName, hasher) {
    const { contextId } = record;
    if (kind === "context") {
        if (parseNodeOrigin(origin) !== undefined)
            return record.generation;
        return `the record is of the log of logs, and the checkpoint is of ${quote(origin)}, which cannot be one`;
    }
    const hashed = parseHashedOrigin(origin);
    if (hashed !== undefined) {
        if (origin !== hashedOrigin(hashed.ledgerName, contextId, hashed.generation, hasher))
            return `the record is of context ${quote(contextId)}, and the checkpoint has the hash of another`;
        // A context that has lost nothing in a restore keeps its origin, and the name of the key has the generation.
        return hashed.generation > firstGeneration
            ? hashed.generation
            : (parseNodeOrigin(keyName)?.generation ?? firstGeneration);
    }
    const log = parseContextOrigin(origin);
    if (log === undefined)
        return `the record is of context ${quote(contextId)}, and the checkpoint is of ${quote(origin)}, which is no context's`;
    if (log.contextId === contextId)
        return log.generation;
    return `the record is of context ${quote(contextId)}, and the checkpoint is of context ${quote(log.contextId)}`;
}
function pathFault(file, { size, root }, hasher) {
    const { record, index, hashes } = file;
    if (index >= size)
        return `the proof is of leaf ${index}, and the tree of the checkpoint has ${size}`;
    const leaf = leafHash(record, hasher);
    if (verifyInclusion({ index, size, root, leaf, hashes }, "rfc6962", hasher))
        return undefined;
    return `the record and its ${hashes.length} hashes do not lead to the root ${hex(root)} of the checkpoint`;
}
export function leafHash(record, hasher) {
    return hasher.sha256Many([asLeafInput(record)]);
}
export function asLeafInput(record) {
    const prefixed = new Uint8Array(1 + record.length);
    prefixed.set(record, 1);
    return prefixed;
}
export function payloadFault({ kind, record }, payload, hasher) {
    if (kind === "context")
        return "the evidence is of a context, which has no payload";
    // The hasher would take a string for as many zero bytes.
    if (!ArrayBuffer.isView(payload))
        throw new TypeError("payload is not a Uint8Array");
    const { payloadBytes, payloadHash } = record;
    if (payload.length !== payloadBytes) {
        const hint = hasSurplusLineBreak(payload, record, hasher)
            ? ": they differ only by a line break at the end, as echo and editors add one"
            : "";
        return `the payload has ${payload.length} bytes, the entry's has ${payloadBytes}${hint}`;
    }
    const hash = hasher.sha256(payload);
    if (sameBytes(hash, payloadHash))
        return undefined;
    return `the payload has SHA-256 ${hex(hash)}, the entry's has ${hex(payloadHash)}`;
}
function hasSurplusLineBreak(payload, { payloadBytes, payloadHash }, hasher) {
    const surplus = String.fromCharCode(...payload.subarray(payloadBytes, payloadBytes + 3));
    return (["\n", "\r\n"].includes(surplus) &&
        sameBytes(hasher.sha256(payload.subarray(0, payloadBytes)), payloadHash));
}
export function mismatch(part, message) {
    return { kind: "mismatch", part, message };
}
function malformed(fault) {
    return refused("EVIDENCE_MALFORMED", `Evidence ${fault}`);
}
