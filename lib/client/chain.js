import { referenceText } from "../core/causes.js";
import { LedgerError, quote } from "../core/errors.js";
import { limits } from "../core/limits.js";
import { refused } from "../core/reasons.js";
import { unlessThrown } from "../core/unless-thrown.js";
import { checkChainBound, parseChain } from "../core/tlog/chain-file.js";
import { parseEvidence, payloadFault } from "../core/tlog/evidence.js";
import { openChain } from "../core/tlog/open-chain.js";
import { parseEntryRecord } from "../core/tlog/records.js";
import { hasTwoSteps, parseTwoSteps } from "../core/tlog/two-steps.js";
import { verifyEvidence } from "./evidence.js";
const namesShownMax = 10;
export async function verifyChain(text, { acceptIncomplete = false, payload, ...options }) {
    const file = parseChain(text);
    checkChainBound(file.evidence.length, limits.walkEntriesMax, "contexts");
    // Each erased entry may bring a record of its own.
    checkChainBound(file.entries.length + file.erased.length, 2 * limits.walkEntriesMax, "entries and records");
    const chain = provenChain(file, await verifyContexts(file.evidence, options), options.hasher);
    const fault = payload && payloadFault({ kind: "entry", record: chain.subject }, payload, options.hasher);
    if (fault !== undefined)
        throw refused("EVIDENCE_MISMATCH", fault, { field: "payload" });
    if (!acceptIncomplete)
        checkComplete(chain);
    return chain;
}
export async function verifyContexts(texts, options) {
    const contexts = [];
    for (const evidence of texts)
        contexts.push(await verifyEvidence(evidence, options).catch((error) => {
            throw error instanceof LedgerError ? inContext(error, evidence) : error;
        }));
    return contexts;
}
export function provenChain(file, contexts, hasher) {
    return { ...openChain(file, contexts.map(treeOf), hasher), contexts };
}
export function treeOf({ subject, leaf, head, checkpoint }) {
    const { contextId } = subject.record;
    if (subject.kind !== "entry")
        throw refused("EVIDENCE_MISMATCH", `the evidence of context ${quote(contextId)} is of no entry`, {
            field: "context",
        });
    const { size, root } = head ?? checkpoint;
    return { contextId, sequence: subject.record.sequence, contentHash: leaf, size, root };
}
export function checkComplete({ unproven }) {
    if (unproven.length === 0)
        return;
    const names = unproven.slice(0, namesShownMax).map((cause) => quote(referenceText(cause)));
    const more = unproven.length > names.length ? ` and ${unproven.length - names.length} more` : "";
    throw refused("CHAIN_INCOMPLETE", `the chain is incomplete: it does not prove ${names.join(", ")}${more}`, {
        value: unproven.length,
    });
}
function inContext(error, evidence) {
    const entry = unlessThrown(() => claimedEntry(evidence));
    if (entry === undefined)
        return error;
    error.message = `context ${quote(entry.contextId)}: ${error.message}`;
    return error;
}
function claimedEntry(evidence) {
    const { record } = parseEvidence(evidence);
    return parseEntryRecord(hasTwoSteps(record) ? parseTwoSteps(record).entryRecord : record);
}
