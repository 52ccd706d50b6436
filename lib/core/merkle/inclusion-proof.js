import { assert } from "../assert.js";
import { hashBytes } from "../hasher.js";
import { sameBytes } from "../same-bytes.js";
import { siblingIndex, siblingsAbove } from "./node-ref.js";
import { profiles } from "./tree-profile.js";
export function inclusionPath(index, size, profile) {
    assert(isLeafOf(index, size), "a leaf that can be proved is in the tree");
    if (profile === "rfc6962")
        return siblingsAbove({ level: 0, index }, size);
    const path = [];
    let at = index;
    let last = size - 1;
    do {
        const sibling = siblingIndex(at);
        path.push({ level: path.length, index: sibling <= last ? sibling : at });
        at = Math.floor(at / 2);
        last = Math.floor(last / 2);
    } while (last > 0);
    return path;
}
export function verifyInclusion(proof, profile, hasher) {
    const { index, size, root, leaf, hashes } = proof;
    if (!isLeafOf(index, size) || leaf.length !== hashBytes || root.length !== hashBytes)
        return false;
    const { node } = profiles[profile];
    const pairsAll = profile === "seed";
    let hash = leaf;
    let used = 0;
    let at = index;
    let last = size - 1;
    do {
        const isRight = at % 2 === 1;
        const isAlone = at === last && !isRight;
        if (pairsAll || !isAlone) {
            const sibling = hashes[used];
            if (sibling === undefined || sibling.length !== hashBytes)
                return false;
            if (pairsAll && sameBytes(sibling, hash) !== isAlone)
                return false;
            hash = isRight ? node(sibling, hash, hasher) : node(hash, sibling, hasher);
            used += 1;
        }
        at = Math.floor(at / 2);
        last = Math.floor(last / 2);
    } while (last > 0);
    return used === hashes.length && sameBytes(hash, root);
}
function isLeafOf(index, size) {
    return Number.isSafeInteger(index) && Number.isSafeInteger(size) && index >= 0 && index < size;
}
