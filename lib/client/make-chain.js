import { causesOf, referenceText } from "../core/causes.js";
import { recordOf } from "../core/entry.js";
import { quote } from "../core/errors.js";
import { limits } from "../core/limits.js";
import { refused } from "../core/reasons.js";
import { sameBytes } from "../core/same-bytes.js";
import { formatChain } from "../core/tlog/chain-file.js";
import { linkOf } from "../core/tlog/open-chain.js";
import { inLanes } from "../system/in-lanes.js";
import { callsMax, ChainReader } from "./chain-reader.js";
import { provenChain, treeOf } from "./chain.js";
import { runPaths } from "./run-paths.js";
import { twoStepEvidence } from "./when-cosigned.js";
export async function proveChain(client, entry, options) {
    const { hasher, depth = limits.walkDepthMax, limit = limits.walkEntriesMax } = options;
    const source = { client, signal: options.signal ?? new AbortController().signal };
    const walk = await client.why(entry, { depth, limit, signal: source.signal });
    const reader = new ChainReader(client, source.signal);
    await reader.read(walk.entries.flatMap(placesToRead));
    const subject = subjectOf(walk.entries[0], reader);
    const { entries, erased, unproven } = await membersOf(subject, walk.entries, reader);
    // The tree that has a context's newest entry has the others too.
    const newest = new Map();
    for (const { contextId, sequence } of entries)
        newest.set(contextId, Math.max(sequence, newest.get(contextId) ?? 0));
    // Evidence in two steps also without witnesses, so that one key of each node verifies all contexts.
    const made = await inLanes([...newest], callsMax, ([contextId, sequence]) => twoStepEvidence(source, { contextId, sequence: BigInt(sequence) }, options));
    const contexts = made.map(({ proven }) => proven);
    const sizes = new Map(contexts.map(treeOf).map(({ contextId, size }) => [contextId, size]));
    const pathOf = await pathsOf(source, [...entries, ...erased], sizes, hasher);
    const file = {
        subject,
        evidence: made.map(({ text }) => text),
        entries: entries.map((read) => ({
            record: recordOf(read.contextId, read, hasher),
            payload: read.payload,
            hashes: pathOf(read),
        })),
        erased: erased.map((read) => ({ ...read, hashes: pathOf(read) })),
        unproven,
    };
    return { text: formatChain(file), chain: provenChain(file, contexts, hasher) };
}
function placesToRead({ context: contextId, sequence, state, erased, }) {
    if (state !== "stored" && state !== "erased")
        return [];
    const sequences = erased === undefined ? [Number(sequence)] : [Number(sequence), erased.record];
    return sequences.map((each) => ({ contextId, sequence: each }));
}
function subjectOf(first, reader) {
    const subject = first && reader.at({ contextId: first.context, sequence: Number(first.sequence) });
    if (subject === undefined)
        throw new Error("the server did not return the entry; nothing was written");
    if (subject.erased === undefined)
        return subject;
    throw refused("ENTRY_ERASED", `${quote(referenceText(subject))} was erased, and its causes with it`, {
        remedy: `prove its erasure record, entry ${subject.erased.recordSequence}`,
    });
}
async function membersOf(subject, walked, reader) {
    const states = new Map(walked.map(({ hash, context, sequence, state }) => [`${hash} ${context}@${sequence}`, state]));
    const claimOf = (cause) => {
        const state = states.get(linkOf(cause)) ?? "beyond-bound";
        return state === "stored" || state === "erased" ? "unavailable" : state;
    };
    const entries = new Set([subject]);
    const records = new Set();
    const erased = [];
    const unproven = [];
    const seen = new Set();
    for (const effect of entries)
        for (const cause of causesOf(effect)) {
            if (seen.has(linkOf(cause)))
                continue;
            seen.add(linkOf(cause));
            const found = states.has(linkOf(cause)) ? reader.at(cause) : undefined;
            const read = found && sameBytes(found.contentHash, cause.contentHash) ? found : undefined;
            const record = read?.erased && (await reader.erasureRecord(read, read.erased));
            if (read !== undefined && read.erased === undefined)
                entries.add(read);
            else if (read !== undefined && record !== undefined) {
                erased.push({ ...read, recordSequence: record.sequence });
                records.add(record);
            }
            else
                unproven.push({ ...cause, claim: claimOf(cause) });
        }
    return { entries: [...new Set([...entries, ...records])], erased, unproven };
}
async function pathsOf({ client, signal }, entries, sizes, hasher) {
    const runs = new Map(entries.map(({ run, contextId }) => [run, contextId]));
    const paths = new Map();
    await inLanes([...runs], callsMax, async ([run, contextId]) => {
        const size = sizes.get(contextId) ?? 0;
        const ask = async (sequence) => {
            const request = { sequence: BigInt(sequence), treeSize: BigInt(size) };
            return (await client.integrity.proveInclusion(contextId, request, { signal })).proof?.hashes ?? [];
        };
        paths.set(run, await runPaths(run, size, hasher, ask));
    });
    return ({ run, sequence }) => paths.get(run)?.(sequence) ?? [];
}
