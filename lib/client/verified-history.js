import { storedFields } from "./entry.js";
import { VerificationError } from "./verification-error.js";
import { contentHash } from "../core/entry.js";
import { hashBytes, packHashes } from "../core/hasher.js";
import { sameBytes } from "../core/same-bytes.js";
import { emptyFrontier, frontierRoot, oneBits } from "../core/merkle/frontier.js";
import { verifyInclusion } from "../core/merkle/inclusion-proof.js";
export class VerifiedHistory {
    #contextId;
    #hasher;
    #frontier;
    constructor(contextId, hasher, frontier = emptyFrontier) {
        this.#contextId = contextId;
        this.#hasher = hasher;
        this.#frontier = frontier;
    }
    get frontier() {
        return this.#frontier;
    }
    get root() {
        return frontierRoot(this.#frontier, "rfc6962", this.#hasher);
    }
    add(entry, root, isProven = false) {
        const sequence = BigInt(this.#frontier.size) + 1n;
        if (entry.sequence !== sequence) {
            const what = `expected entry ${sequence}, but ${entry.sequence} arrived`;
            throw new VerificationError("out-of-order", what, entry.sequence);
        }
        const next = this.#hasher.extend(this.#frontier, isProven
            ? leafOf(this.#contextId, entry, this.#hasher)
            : verifiedHash(this.#contextId, entry, this.#hasher), "rfc6962");
        this.#advance(next, root, sequence);
    }
    skip(hashes, through, root) {
        const next = this.#hasher.extend(this.#frontier, hashes, "rfc6962");
        if (hashes.length % hashBytes !== 0 || BigInt(next.size) !== through) {
            const what = `${hashes.length} bytes of hashes do not lead from entry ${this.#frontier.size} to ${through}`;
            throw new VerificationError("out-of-order", what, through);
        }
        this.#advance(next, root, through);
    }
    rewind(frontier) {
        this.#frontier = frontier;
    }
    match(frontier) {
        if (frontier.size === this.#frontier.size && sameBytes(frontier.subtrees, this.#frontier.subtrees))
            return;
        throw new VerificationError("history-replaced", `the ${frontier.size} entries before the cursor are not the ${this.#frontier.size} that were verified`);
    }
    #advance(next, root, sequence) {
        if (root !== undefined && !sameBytes(root, frontierRoot(next, "rfc6962", this.#hasher)))
            throw new VerificationError("root-differs", `the root at entry ${sequence} is not that of the entries`, sequence);
        this.#frontier = next;
    }
}
function leafOf(contextId, entry, hasher) {
    const isErased = entry.erased !== undefined && entry.contentHash.length === hashBytes;
    return isErased ? entry.contentHash : verifiedHash(contextId, entry, hasher);
}
export function verifiedHash(contextId, entry, hasher) {
    const { sequence } = entry;
    const hash = contentHash(contextId, storedFields(entry), hasher);
    if (sameBytes(hash, entry.contentHash) && entry.erased === undefined)
        return hash;
    throw new VerificationError("entry-changed", `entry ${sequence} does not have the hash it came with`, sequence);
}
export function provenTree({ sequence }, leaf, proof, hasher) {
    const size = Number(sequence);
    if (proof !== undefined && verifyInclusion({ ...proof, index: size - 1, size, leaf }, "rfc6962", hasher))
        return { size, root: proof.root };
    throw new VerificationError("proof-invalid", `entry ${size} is not proven to be in its tree`, sequence);
}
export function receivedFrontier(message) {
    const size = Number(message.size);
    const isWhole = Number.isSafeInteger(size) &&
        message.subtrees.length === oneBits(size) &&
        message.subtrees.every(({ length }) => length === hashBytes);
    if (!isWhole)
        throw new VerificationError("proof-invalid", `what came as the frontier of ${size} entries is none`);
    return { size, subtrees: packHashes(message.subtrees) };
}
