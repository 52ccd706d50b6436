import { refused } from "../core/reasons.js";
import { formatEvidence } from "../core/tlog/evidence.js";
import { parseHashedOrigin } from "../core/tlog/hashed-origin.js";
import { formatVerifierKey } from "../core/tlog/verifier-key.js";
import { verifyEvidence } from "./evidence.js";
import { readFailure } from "./failure.js";
export async function entryName({ client, signal }, contextId, asked) {
    return { contextId, sequence: asked ?? (await client.describe(contextId, { signal })).latestSequence };
}
export async function cosignedEvidence({ client, signal }, hasher, { contextId, ...proof }) {
    const { evidence: text, policy } = await client.integrity.proveCosigned(contextId, proof, { signal });
    const proven = await verifyEvidence(text, { policy, hasher, acceptGeneration: "any" });
    checkSubject(proven, { contextId, ...proof });
    if (proof.cosignContext === true && parseHashedOrigin(proven.checkpoint.origin) === undefined)
        throw refused("CONTEXT_NOT_COSIGNED", "the server has answered with a checkpoint that is not the context's own");
    const keys = proven.signers.map(({ name, publicKey }) => formatVerifierKey(name, publicKey, hasher));
    return { text, proven, keys, policy };
}
export function lacksWitnesses(error) {
    return readFailure(error).reason === "WITNESSES_OFF";
}
export async function entryEvidence(source, hasher, entry) {
    const { client, signal } = source;
    const { contextId, sequence } = entry;
    const answer = await client.integrity.proveInclusion(contextId, { sequence, checkpoint: true }, { signal });
    const made = await evidenceOf(source, hasher, { contextId }, answer);
    checkSubject(made.proven, entry);
    return made;
}
function checkSubject({ subject }, { contextId, sequence }) {
    if (subject.kind !== "entry" ||
        subject.record.contextId !== contextId ||
        BigInt(subject.record.sequence) !== sequence)
        throw new Error(`the server proved something else than entry ${sequence}; nothing was written`);
}
export async function evidenceOf({ client, signal }, hasher, log, { proof, record, checkpoint }) {
    if (proof === undefined || checkpoint === "")
        throw new Error("the server's answer has no proof or no checkpoint");
    const index = Number(proof.leafIndex);
    if (!Number.isSafeInteger(index))
        throw new Error(`the server's answer has an impossible index, ${proof.leafIndex}`);
    const text = formatEvidence({ record, index, hashes: proof.hashes, checkpoint });
    const { verifierKeys: keys } = await client.integrity.verifierKeys(log, { signal });
    const proven = await verifyEvidence(text, { keys, hasher: hasher });
    return { text, proven, keys };
}
