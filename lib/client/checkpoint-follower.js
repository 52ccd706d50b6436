import { readCheckpoint, verifyGrowth } from "./growth.js";
import { showCheckpoint } from "./show-checkpoint.js";
import { VerificationError } from "./verification-error.js";
import { defined } from "../core/defined.js";
import { LedgerError } from "../core/errors.js";
import { sameBytes } from "../core/same-bytes.js";
import { verifyConsistency } from "../core/merkle/consistency-proof.js";
import { generationsText } from "../core/tlog/origin.js";
export function memoryCheckpoints() {
    const known = new Map();
    return {
        get: async (origin) => known.get(origin),
        put: async (origin, checkpoint) => void known.set(origin, checkpoint),
    };
}
export class CheckpointFollower {
    #parts;
    constructor(parts) {
        this.#parts = parts;
    }
    async confirm(seen, signal) {
        const { contextId, integrity, store } = this.#parts;
        const { checkpoint: text } = await integrity.checkpoint({ contextId }, defined({ signal }));
        const checkpoint = await this.#grown(text, signal);
        await this.#contains(checkpoint, seen, signal);
        await store.put(checkpoint.origin, text);
        return checkpoint;
    }
    async #grown(text, signal) {
        const { keys, hasher, store } = this.#parts;
        let older = text;
        try {
            const { origin } = readCheckpoint(text);
            checkGeneration(origin, keys);
            older = (await store.get(origin)) ?? text;
            const proof = ({ from, to }) => this.#prove(from, to, signal);
            return (await verifyGrowth(older, text, { keys, proof, hasher })).newer;
        }
        catch (error) {
            if (!(error instanceof LedgerError))
                throw error;
            const fault = faultOf(error);
            const { integrity, contextId } = this.#parts;
            const said = fault === "checkpoint-invalid"
                ? undefined
                : await showCheckpoint(integrity, { contextId }, older, signal);
            const message = said === undefined ? error.message : `${error.message}; the server says: ${said}`;
            throw new VerificationError(fault, message, undefined, { cause: error });
        }
    }
    async #contains({ size, root }, seen, signal) {
        if (size < seen.size) {
            const what = `the checkpoint covers ${size} entries, and ${seen.size} were shown`;
            throw new VerificationError("checkpoint-older", what);
        }
        if (size === seen.size && sameBytes(root, seen.root))
            return;
        if (size === seen.size)
            throw new VerificationError("fork", `other entries were signed than the ${size} that were shown`);
        const hashes = seen.size === 0 ? [] : await this.#prove(seen.size, size, signal);
        const proof = { first: seen, second: { size, root }, hashes };
        if (!verifyConsistency(proof, this.#parts.hasher))
            throw new VerificationError("fork", `the signed log of ${size} entries does not begin with the ${seen.size} shown`);
    }
    async #prove(from, to, signal) {
        const { integrity, contextId } = this.#parts;
        const sizes = { firstSize: BigInt(from), secondSize: BigInt(to) };
        return (await integrity.proveConsistency({ contextId }, sizes, defined({ signal }))).hashes;
    }
}
function checkGeneration(origin, keys) {
    const names = keys.map((key) => key.split("+", 1)[0] ?? "");
    const [why] = names.includes(origin) ? [] : names.flatMap((name) => generationsText(origin, name) ?? []);
    if (why === undefined)
        return;
    const remedy = "ask the operator what was lost, take the key that `converge-ledger key` prints now from a source that you trust, and read the context from its beginning";
    throw new VerificationError("new-generation", `the checkpoint is of ${origin}; ${why}; ${remedy}`);
}
function faultOf({ facts }) {
    if (facts.reason === "CHECKPOINTS_FORK")
        return "fork";
    if (facts.reason !== "CHECKPOINTS_MISMATCH")
        return "checkpoint-invalid";
    if (facts.field === "order")
        return "checkpoint-older";
    return facts.field === "proof" ? "fork" : "checkpoint-invalid";
}
