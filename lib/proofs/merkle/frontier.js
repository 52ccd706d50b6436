import { assert } from "../../core/assert.js";
import { hashBytes } from "../../core/hasher.js";
import { profiles } from "./tree-profile.js";
export const emptyFrontier = { size: 0, subtrees: new Uint8Array(0) };
export function frontierRoot(frontier, profileName, hasher) {
    const { size, subtrees } = frontier;
    assert(subtrees.length === hashBytes * oneBits(size), "a frontier has one subtree per 1-bit of its size");
    const profile = profiles[profileName];
    if (size === 0)
        return hasher.sha256(subtrees);
    let next = subtrees.length;
    // The last node of the level, if it is not a complete subtree.
    let partial;
    let complete = size;
    for (let level = 0;; level += 1) {
        const isOdd = complete % 2 === 1;
        // Leaves are paired even if there is only one, so the root is at level 1 or above.
        if (level > 0 && complete + (partial === undefined ? 0 : 1) === 1)
            return partial ?? subtrees.slice(next - hashBytes, next);
        if (isOdd) {
            next -= hashBytes;
            const last = subtrees.slice(next, next + hashBytes);
            partial = partial === undefined ? profile.odd(last, hasher) : profile.node(last, partial, hasher);
        }
        else if (partial !== undefined)
            partial = profile.odd(partial, hasher);
        complete = Math.floor(complete / 2);
    }
}
export function oneBits(value) {
    let bits = 0;
    for (let rest = value; rest > 0; rest = Math.floor(rest / 2))
        bits += rest % 2;
    return bits;
}
