import { base64, unbase64 } from "../../core/base64.js";
import { parseReference } from "../../core/causes.js";
import { quote } from "../../core/errors.js";
import { hashBytes, packHashes, unpackHashes } from "../../core/hasher.js";
import { hex, unhex } from "../../core/hex.js";
import { limits } from "../../core/limits.js";
import { refused } from "../../core/reasons.js";
import { asWritten, changeIn } from "../../core/text-file.js";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.js";
import { parseDecimal } from "./checkpoint.js";
import { escapeContextId, unescapeContextId } from "./origin.js";
const claims = ["forbidden", "missing", "differs", "unavailable", "beyond-bound"];
const family = "converge-ledger/chain/";
const header = `${family}v1`;
const emptyField = "-";
export function isChain(text) {
    return asWritten(text.slice(0, family.length + 1)).startsWith(family);
}
export function formatChain({ subject, evidence, entries, erased, unproven }) {
    const path = (hashes) => field(packHashes(hashes));
    const link = (cause) => [hex(cause.contentHash), name(cause)];
    const lines = [
        [header],
        ["subject", name(subject)],
        // With an empty line, verifiers of single entries refuse the file for its first line, and not as a damaged one.
        [],
        ...evidence.map((text) => ["evidence", field(encodeUtf8(text))]),
        ...entries.map(({ record, payload, hashes }) => ["entry", field(record), field(payload), path(hashes)]),
        ...erased.map((line) => ["erased", ...link(line), String(line.recordSequence), path(line.hashes)]),
        ...unproven.map((cause) => ["unproven", ...link(cause), cause.claim]),
    ];
    const text = `${lines.map((fields) => fields.join(" ")).join("\n")}\n`;
    checkChainBound(text.length, limits.chainBytesMax, "bytes");
    checkChainBound(lines.length, limits.chainLinesMax, "lines");
    return text;
}
export function checkChainBound(count, limit, unit) {
    if (count > limit)
        throw refused("CHAIN_TOO_LARGE", `the evidence of the chain has more than ${limit} ${unit}`, { limit });
}
function field(bytes) {
    if (bytes.length === 0)
        return emptyField;
    // Far faster for megabytes, but not every runtime has it yet.
    const native = bytes.toBase64;
    return native === undefined ? base64(bytes) : native.call(bytes);
}
function name({ contextId, sequence }) {
    return `${escapeContextId(contextId)}@${sequence}`;
}
export function parseChain(received) {
    checkChainBound(received.length, limits.chainBytesMax, "bytes");
    const text = asWritten(received);
    const lines = text.split("\n", limits.chainLinesMax + 2);
    checkChainBound(lines.length - 1, limits.chainLinesMax, "lines");
    if (lines[0] !== header)
        throw malformed(`does not begin with the line ${header}`);
    if (lines.pop() !== "")
        throw malformed(changeIn(text) ?? "is cut off");
    const second = new Fields(lines[1] ?? "", 2);
    if (second.kind !== "subject" || lines[2] !== "")
        throw malformed("has no subject and empty line after its first");
    const subject = second.reference();
    second.end();
    const evidence = [];
    const entries = [];
    const erased = [];
    const unproven = [];
    for (const [index, line] of lines.slice(3).entries()) {
        const fields = new Fields(line, index + 4);
        if (fields.kind === "evidence")
            evidence.push(fields.text());
        else if (fields.kind === "entry")
            entries.push({ record: fields.bytes(), payload: fields.bytes(), hashes: fields.path() });
        else if (fields.kind === "erased")
            erased.push({ ...fields.link(), recordSequence: fields.number(), hashes: fields.path() });
        else if (fields.kind === "unproven")
            unproven.push({ ...fields.link(), claim: fields.claim() });
        else
            throw malformed(`has ${quote(line)} on line ${index + 4}, which is of no known kind`);
        fields.end();
    }
    return { subject, evidence, entries, erased, unproven };
}
class Fields {
    kind;
    #rest;
    #lineNumber;
    constructor(line, lineNumber) {
        // One more than the longest line has.
        [this.kind, ...this.#rest] = line.split(" ", 6);
        this.#lineNumber = lineNumber;
    }
    bytes() {
        return this.#next("base64", bytesOf);
    }
    text() {
        return this.#next("base64 of text", (word) => {
            const bytes = bytesOf(word);
            try {
                return bytes && decodeUtf8(bytes);
            }
            catch {
                return undefined;
            }
        });
    }
    path() {
        return this.#next(`base64 of at most ${limits.proofHashesMax} hashes`, (word) => {
            const bytes = bytesOf(word);
            const count = (bytes?.length ?? NaN) / hashBytes;
            return bytes && Number.isInteger(count) && count <= limits.proofHashesMax
                ? unpackHashes(bytes)
                : undefined;
        });
    }
    number() {
        return this.#next("a sequence", parseDecimal);
    }
    reference() {
        return this.#next("CONTEXT@SEQUENCE", (word) => {
            const escaped = word.length <= 3 * limits.recordBytesMax ? parseReference(word) : undefined;
            const contextId = escaped && unescapeContextId(escaped.contextId);
            return escaped && contextId !== undefined ? { contextId, sequence: escaped.sequence } : undefined;
        });
    }
    link() {
        const contentHash = this.#next("a hash", (word) => /^[0-9a-f]{64}$/.test(word) ? unhex(word) : undefined);
        return { contentHash, ...this.reference() };
    }
    claim() {
        return this.#next(`one of ${claims.join(", ")}`, (word) => claims.find((claim) => claim === word));
    }
    end() {
        if (this.#rest.length > 0)
            throw malformed(`has too many fields on line ${this.#lineNumber}`);
    }
    #next(expected, parse) {
        const word = this.#rest.shift() ?? "";
        const value = word === "" ? undefined : parse(word);
        if (value === undefined)
            throw malformed(`has ${quote(word)} on line ${this.#lineNumber}, not ${expected}`);
        return value;
    }
}
function bytesOf(word) {
    return word === emptyField ? new Uint8Array(0) : unbase64(word);
}
function malformed(fault) {
    return refused("EVIDENCE_MALFORMED", `Evidence of a chain ${fault}`);
}
