import { causesOf, causesText, referenceText } from "../causes.js";
import { recordedErasure } from "../erasure.js";
import { quote } from "../errors.js";
import { limits } from "../limits.js";
import { refused } from "../reasons.js";
import { verifyInclusion } from "../merkle/inclusion-proof.js";
import { checkChainBound, } from "./chain-file.js";
import { leafHash, payloadFault } from "./evidence.js";
import { parseEntryRecord } from "./records.js";
export function openChain(file, trees, hasher) {
    const contexts = new Map();
    for (const tree of trees) {
        if (contexts.has(tree.contextId))
            throw mismatch("context", `the file has evidence of context ${quote(tree.contextId)} twice`);
        contexts.set(tree.contextId, tree);
    }
    const checkPath = (cause, hashes) => {
        const tree = contexts.get(cause.contextId);
        if (tree === undefined)
            throw mismatch("context", `the file has no evidence of the context of ${nameOf(cause)}`);
        const { size, root } = tree;
        const proof = { size, root, index: cause.sequence - 1, leaf: cause.contentHash, hashes };
        if (!verifyInclusion(proof, "rfc6962", hasher))
            throw mismatch("path", `${nameOf(cause)} and its hashes do not lead to the signed root of its context`);
    };
    const members = new Map();
    const add = (member) => {
        if (members.has(linkOf(member)))
            throw mismatch("unrelated", `the file has ${nameOf(member)} twice`);
        members.set(linkOf(member), member);
    };
    const stored = new Map();
    for (const line of file.entries) {
        const entry = entryOf(line, hasher);
        checkPath(entry, line.hashes);
        add({ kind: "entry", ...entry });
        stored.set(referenceText(entry), entry);
    }
    for (const line of file.erased) {
        checkPath(line, line.hashes);
        add({ kind: "erased", ...erasedCause(line, stored) });
    }
    for (const cause of file.unproven)
        add({ kind: "unproven", ...cause });
    const subject = stored.get(referenceText(file.subject));
    if (subject === undefined)
        throw mismatch("link", `the file lacks its subject ${nameOf(file.subject)}`);
    const { chain, reached } = follow(subject, members);
    for (const { contextId, recordSequence: sequence } of chain.erased) {
        const record = stored.get(referenceText({ contextId, sequence }));
        if (record !== undefined)
            reached.add(linkOf(record));
    }
    for (const [link, member] of members)
        if (!reached.has(link))
            throw mismatch("unrelated", `the file has ${nameOf(member)}, which no entry of the chain names as a cause`);
    for (const tree of trees)
        if (members.get(linkOf(tree))?.kind !== "entry")
            throw mismatch("unrelated", `the file has evidence of ${nameOf(tree)}, which is no entry of the chain`);
    return chain;
}
function entryOf({ record: bytes, payload }, hasher) {
    const record = parseEntryRecord(bytes);
    const fault = payloadFault({ kind: "entry", record }, payload, hasher);
    if (fault !== undefined)
        throw mismatch("payload", `${nameOf(record)}: ${fault}`);
    return { ...record, contentHash: leafHash(bytes, hasher), payload, causes: causesOf(record) };
}
function erasedCause(line, stored) {
    const { contextId, sequence, contentHash, recordSequence } = line;
    const record = stored.get(referenceText({ contextId, sequence: recordSequence }));
    const erasure = record && recordedErasure(record);
    if (erasure === undefined || sequence < erasure.from || sequence > erasure.to)
        throw mismatch("erasure", `${nameOf(line)} is listed as erased, and the file has no record of that erasure`);
    const { erasedAtNs, by, reason } = erasure;
    return { contextId, sequence, contentHash, recordSequence, erasedAtNs, by, reason };
}
function follow(subject, members) {
    const reached = new Set([linkOf(subject)]);
    const entries = [subject];
    const erased = [];
    const unproven = [];
    for (const effect of entries)
        for (const cause of effect.causes) {
            const link = linkOf(cause);
            const member = members.get(link);
            if (member === undefined)
                throw mismatch("link", `${nameOf(effect)} names ${nameOf(cause)} as a cause, and the file has no such entry`);
            if (member.kind === "entry" && member.lamport >= effect.lamport)
                throw mismatch("lamport", `the Lamport time of ${nameOf(cause)} is not below that of its effect ${nameOf(effect)}`);
            if (reached.has(link))
                continue;
            reached.add(link);
            if (member.kind === "entry")
                entries.push(member);
            else if (member.kind === "erased")
                erased.push(member);
            else
                unproven.push(member);
            checkChainBound(entries.length + erased.length, limits.walkEntriesMax, "entries");
        }
    return { chain: { subject, entries, erased, unproven, complete: unproven.length === 0 }, reached };
}
export function linkOf(cause) {
    return causesText([cause]);
}
function nameOf(reference) {
    return quote(referenceText(reference));
}
function mismatch(field, message) {
    return refused("EVIDENCE_MISMATCH", message, { field });
}
