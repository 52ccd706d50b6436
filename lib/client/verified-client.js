import { CheckpointFollower, memoryCheckpoints } from "./checkpoint-follower.js";
import { entryMessage } from "./new-entry.js";
import { ProvenErasures } from "./proven-erasures.js";
import { VerificationError } from "./verification-error.js";
import { receivedFrontier, verifiedHash, VerifiedHistory } from "./verified-history.js";
import { causesText, parseCauses } from "../core/causes.js";
import { defined } from "../core/defined.js";
import { causesMetadataName, clientMetadata } from "../core/entry.js";
import { hashBytes } from "../core/hasher.js";
import { sameBytes } from "../core/same-bytes.js";
import { emptyFrontier, frontierRoot } from "../proofs/merkle/frontier.js";
import { verifyInclusion } from "../proofs/merkle/inclusion-proof.js";
const checkpointEveryDefault = 1000;
export function createVerifiedClient(client, options) {
    const { keys, hasher, checkpointEvery = checkpointEveryDefault } = options;
    const store = options.checkpoints ?? memoryCheckpoints();
    const follow = (contextId) => new CheckpointFollower({ contextId, keys, integrity: client.integrity, store, hasher });
    const erasuresOf = (contextId, signal) => new ProvenErasures({ client, contextId, follower: follow(contextId), hasher, signal });
    return {
        async append(contextId, entry, { signal, causes } = {}) {
            const how = { proof: true, salt: true, ...defined({ signal }) };
            const sent = entryMessage(entry, causes);
            const { entry: added, proof } = await client.append(contextId, sent, how);
            if (added === undefined)
                throw new VerificationError("proof-invalid", "the answer has no entry");
            if (added.erased !== undefined) {
                const what = `the server says that this is a retry of entry ${added.sequence}, which was erased; nothing was appended`;
                throw new VerificationError("entry-erased", what, added.sequence);
            }
            checkSent(added, sent);
            checkInclusion(contextId, added, proof, hasher);
            return added;
        },
        async *read(contextId, { after = emptyFrontier, signal } = {}) {
            const history = new VerifiedHistory(contextId, hasher, after);
            const follower = follow(contextId);
            const erasures = erasuresOf(contextId, signal);
            const range = { after: BigInt(after.size), ...defined({ signal }) };
            let unconfirmed = 0;
            for await (const entry of client.get(contextId, range)) {
                if (entry.erased !== undefined)
                    await erasures.check(entry);
                history.add(entry, undefined, true);
                yield entry;
                unconfirmed += 1;
                if (unconfirmed < checkpointEvery)
                    continue;
                await follower.confirm({ size: history.frontier.size, root: history.root }, signal);
                unconfirmed = 0;
            }
            const { frontier } = history;
            if (unconfirmed > 0 || after.size > 0)
                await follower.confirm({ size: frontier.size, root: frontierRoot(frontier, "rfc6962", hasher) }, signal);
            return frontier;
        },
        watch(contextId, { after = emptyFrontier, ...rest } = {}) {
            const history = new VerifiedHistory(contextId, hasher, after);
            const verifier = watchVerifier(history, follow(contextId), erasuresOf(contextId, rest.signal), checkpointEvery, rest.signal);
            return client.watch(contextId, { ...rest, after: BigInt(after.size), verifier });
        },
    };
}
function watchVerifier(history, follower, erasures, checkpointEvery, signal) {
    let hasFrontier = false;
    let unconfirmed = 0;
    return {
        connecting: () => {
            hasFrontier = false;
        },
        async event(event) {
            const { frontier } = history;
            if (event.entry?.erased !== undefined)
                await erasures.check(event.entry);
            take(event);
            const isDue = unconfirmed >= checkpointEvery || event.control.case === "caughtUp";
            if (!isDue || history.frontier.size === 0)
                return;
            try {
                await follower.confirm({ size: history.frontier.size, root: history.root }, signal);
            }
            catch (error) {
                // If the server could not be asked, the event comes once more, on the next connection.
                history.rewind(frontier);
                throw error;
            }
            unconfirmed = 0;
        },
    };
    function take({ entry, root, control }) {
        if (control.case === "frontier") {
            history.match(receivedFrontier(control.value));
            hasFrontier = true;
            return;
        }
        if (control.case === "reset" || control.case === "gap") {
            const what = "the server says that the entries before the cursor are no longer those that were verified";
            throw new VerificationError("history-replaced", what);
        }
        if (!hasFrontier && (entry !== undefined || control.case === "skipped"))
            throw new VerificationError("proof-invalid", "entries came before the frontier that they follow");
        if (entry !== undefined) {
            if (root.length === 0) {
                const what = `entry ${entry.sequence} came without its root`;
                throw new VerificationError("proof-invalid", what, entry.sequence);
            }
            history.add(entry, root, true);
            unconfirmed += 1;
        }
        else if (control.case === "skipped") {
            const { contentHashes, through, root: reached } = control.value;
            history.skip(contentHashes, through, reached);
            unconfirmed += contentHashes.length / hashBytes;
        }
    }
}
function checkSent(added, { key = "", payload = new Uint8Array(0), metadata = {}, causes = [] }) {
    const names = clientMetadata(Object.entries(metadata)).map(([name]) => name);
    const isSame = added.key === key &&
        sameBytes(added.payload, payload) &&
        names.length === clientMetadata(Object.entries(added.metadata)).length &&
        names.every((name) => added.metadata[name] === metadata[name]) &&
        hasCauses(added, causes);
    if (isSame)
        return;
    throw new VerificationError("entry-changed", "the entry that was added is not the one that was sent", added.sequence);
}
function hasCauses(added, sent) {
    const text = added.metadata[causesMetadataName] ?? "";
    const stored = parseCauses(text);
    return (text === causesText(stored) &&
        stored.length === sent.length &&
        sent.every(({ contextId, sequence, contentHash }) => stored.some((cause) => cause.contextId === contextId &&
            cause.sequence === Number(sequence) &&
            (contentHash.length === 0 || sameBytes(cause.contentHash, contentHash)))));
}
function checkInclusion(contextId, entry, proof, hasher) {
    const leaf = verifiedHash(contextId, entry, hasher);
    const size = Number(entry.sequence);
    const isProven = proof !== undefined &&
        proof.leafIndex === entry.sequence - 1n &&
        proof.treeSize === entry.sequence &&
        verifyInclusion({ index: size - 1, size, root: proof.root, leaf, hashes: proof.hashes }, "rfc6962", hasher);
    if (isProven)
        return;
    throw new VerificationError("proof-invalid", `entry ${size} is not proven to be in its tree`, entry.sequence);
}
