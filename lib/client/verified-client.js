import { CheckpointFollower, memoryCheckpoints } from "./checkpoint-follower.js";
import { argument, checkedCalls } from "./checked-calls.js";
import { entryMessage } from "./new-entry.js";
import { ProvenErasures } from "./proven-erasures.js";
import { newEntry } from "./option-rules.js";
import { amount, checkOptions, object, signal as abortSignal, text, textList, whole, } from "./options.js";
import { VerificationError } from "./verification-error.js";
import { provenTree, receivedFrontier, verifiedHash, VerifiedHistory } from "./verified-history.js";
import { causesText, parseCauses } from "../core/causes.js";
import { defined } from "../core/defined.js";
import { causesMetadataName, clientMetadata } from "../core/entry.js";
import { hashBytes } from "../core/hasher.js";
import { sameBytes } from "../core/same-bytes.js";
import { emptyFrontier } from "../core/merkle/frontier.js";
const checkpointEveryDefault = 1000;
const verifiedRules = {
    keys: textList,
    hasher: object,
    checkpoints: object,
    checkpointEvery: whole,
};
const rangeRules = { signal: abortSignal, after: object };
const callTable = {
    append: [null, argument("the entry", newEntry), { signal: abortSignal, causes: true }],
    read: { iterates: [null, rangeRules] },
    watch: { iterates: [null, { ...rangeRules, key: text, heartbeatMs: amount }] },
};
export function createVerifiedClient(client, options) {
    checkOptions("createVerifiedClient", options, verifiedRules);
    const { keys, hasher, checkpointEvery = checkpointEveryDefault } = options;
    const store = options.checkpoints ?? memoryCheckpoints();
    const checksOf = (contextId, after, signal) => {
        const history = new VerifiedHistory(contextId, hasher, after);
        const follower = new CheckpointFollower({ contextId, keys, integrity: client.integrity, store, hasher });
        const erasures = new ProvenErasures({ client, contextId, follower, hasher, signal });
        const confirm = () => follower.confirm({ size: history.frontier.size, root: history.root }, signal);
        return { history, erasures, confirm };
    };
    const calls = {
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
            const isOfEntry = proof?.leafIndex === added.sequence - 1n && proof.treeSize === added.sequence;
            provenTree(added, verifiedHash(contextId, added, hasher), isOfEntry ? proof : undefined, hasher);
            return added;
        },
        async *read(contextId, { after = emptyFrontier, signal } = {}) {
            const { history, erasures, confirm } = checksOf(contextId, after, signal);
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
                await confirm();
                unconfirmed = 0;
            }
            if (unconfirmed > 0 || after.size > 0)
                await confirm();
            return history.frontier;
        },
        watch(contextId, { after = emptyFrontier, ...rest } = {}) {
            const verifier = watchVerifier(checksOf(contextId, after, rest.signal), checkpointEvery);
            return client.watch(contextId, { ...rest, after: BigInt(after.size), verifier });
        },
    };
    return checkedCalls(calls, callTable, "the verified client's ");
}
function watchVerifier({ history, erasures, confirm }, checkpointEvery) {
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
                await confirm();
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
