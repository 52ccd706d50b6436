import { assert } from "../assert.js";
import { hashBytes } from "../hasher.js";
import { sameBytes } from "../same-bytes.js";
import { siblingsAbove } from "./node-ref.js";
import { emptyRoot, rfc6962 } from "./tree-profile.js";
export function consistencyPath(first, second) {
    assert(isSize(first) && isSize(second) && first <= second, "a tree that grew is not smaller than before");
    if (first === 0 || first === second)
        return [];
    const last = lastComplete(first);
    const path = siblingsAbove(last, second);
    // If it is all of the first tree, its hash is the first root, which the verifier has.
    return last.index === 0 ? path : [last, ...path];
}
export function verifyConsistency(proof, hasher) {
    const { first, second, hashes } = proof;
    if (!isSize(first.size) || !isSize(second.size) || first.size > second.size)
        return false;
    if ([first.root, second.root, ...hashes].some(({ length }) => length !== hashBytes))
        return false;
    if (hashes.length !== consistencyPath(first.size, second.size).length)
        return false;
    if (first.size === 0 && !sameBytes(first.root, emptyRoot(hasher)))
        return false;
    if (first.size === second.size)
        return sameBytes(first.root, second.root);
    if (first.size === 0)
        return true;
    const last = lastComplete(first.size);
    const [start = first.root, ...siblings] = last.index === 0 ? [first.root, ...hashes] : hashes;
    let [firstHash, secondHash] = [start, start];
    for (const [at, { index }] of siblingsAbove(last, second.size).entries()) {
        const sibling = siblings[at];
        // What is to the left is in both trees, what is to the right only in the second.
        if (index % 2 === 0) {
            firstHash = rfc6962.node(sibling, firstHash, hasher);
            secondHash = rfc6962.node(sibling, secondHash, hasher);
        }
        else
            secondHash = rfc6962.node(secondHash, sibling, hasher);
    }
    return sameBytes(firstHash, first.root) && sameBytes(secondHash, second.root);
}
function lastComplete(size) {
    let level = 0;
    let nodes = size;
    for (; nodes % 2 === 0; nodes /= 2)
        level += 1;
    return { level, index: nodes - 1 };
}
function isSize(size) {
    return Number.isSafeInteger(size) && size >= 0;
}
