import { assert } from "../core/assert.js";
import { inclusionPath } from "../core/merkle/inclusion-proof.js";
import { rfc6962 } from "../core/merkle/tree-profile.js";
export async function runPaths({ first, leaves }, size, hasher, pathOf) {
    const nodes = new Map();
    const keyOf = ({ level, index }) => `${level}/${index}`;
    const refsOf = (sequence) => inclusionPath(sequence - 1, size, "rfc6962");
    for (const sequence of new Set([first, Math.min(size, first + leaves.length - 1)])) {
        const hashes = await pathOf(sequence);
        const refs = refsOf(sequence);
        if (hashes.length !== refs.length)
            throw new Error(`the server's proof of entry ${sequence} has the wrong length`);
        for (const [at, ref] of refs.entries())
            nodes.set(keyOf(ref), hashes[at]);
    }
    const hashOf = (ref) => {
        const hash = nodes.get(keyOf(ref)) ?? computed(ref);
        nodes.set(keyOf(ref), hash);
        return hash;
    };
    const computed = ({ level, index }) => {
        if (level === 0) {
            const leaf = leaves[index + 1 - first];
            assert(leaf !== undefined, "a node outside a run is in the path of one of its ends");
            return leaf;
        }
        const left = hashOf({ level: level - 1, index: 2 * index });
        const right = { level: level - 1, index: 2 * index + 1 };
        return right.index * 2 ** right.level < size ? rfc6962.node(left, hashOf(right), hasher) : left;
    };
    return (sequence) => refsOf(sequence).map(hashOf);
}
