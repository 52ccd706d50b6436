import { quote } from "../errors.js";
import { packHashes } from "../hasher.js";
import { hex } from "../hex.js";
import { limits } from "../limits.js";
import { refused } from "../reasons.js";
import { asWritten, changeIn } from "../text-file.js";
import { encodeUtf8 } from "../utf8.js";
import { bytesField, LineFields } from "./line-fields.js";
import { escapeContextId } from "./origin.js";
const claims = ["forbidden", "missing", "differs", "unavailable", "beyond-bound"];
const family = "converge-ledger/chain/";
const header = `${family}v1`;
export function isChain(text) {
    return asWritten(text.slice(0, family.length + 1)).startsWith(family);
}
export function formatChain({ subject, evidence, entries, erased, unproven }) {
    const path = (hashes) => bytesField(packHashes(hashes));
    const link = (cause) => [hex(cause.contentHash), name(cause)];
    const lines = [
        [header],
        ["subject", name(subject)],
        // With an empty line, verifiers of single entries refuse the file for its first line, and not as a damaged one.
        [],
        ...evidence.map((text) => ["evidence", bytesField(encodeUtf8(text))]),
        ...entries.map(({ record, payload, hashes }) => [
            "entry",
            bytesField(record),
            bytesField(payload),
            path(hashes),
        ]),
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
    const second = new LineFields(lines[1] ?? "", 2, malformed);
    if (second.kind !== "subject" || lines[2] !== "")
        throw malformed("has no subject and empty line after its first");
    const subject = second.reference();
    second.end();
    const evidence = [];
    const entries = [];
    const erased = [];
    const unproven = [];
    for (const [index, line] of lines.slice(3).entries()) {
        const fields = new LineFields(line, index + 4, malformed);
        if (fields.kind === "evidence")
            evidence.push(fields.text());
        else if (fields.kind === "entry")
            entries.push({ record: fields.bytes(), payload: fields.bytes(), hashes: fields.path() });
        else if (fields.kind === "erased")
            erased.push({ ...linkIn(fields), recordSequence: fields.number(), hashes: fields.path() });
        else if (fields.kind === "unproven")
            unproven.push({ ...linkIn(fields), claim: fields.oneOf(claims) });
        else
            throw malformed(`has ${quote(line)} on line ${index + 4}, which is of no known kind`);
        fields.end();
    }
    return { subject, evidence, entries, erased, unproven };
}
function linkIn(fields) {
    return { contentHash: fields.hash(), ...fields.reference() };
}
function malformed(fault) {
    return refused("EVIDENCE_MALFORMED", `Evidence of a chain ${fault}`);
}
