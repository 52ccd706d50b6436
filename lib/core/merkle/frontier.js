import { assert } from "../assert.js";
import { hashBytes, unpackHashes, } from "../hasher.js";
import { nodeHash, rootRef } from "./node-ref.js";
export const emptyFrontier = { size: 0, subtrees: new Uint8Array(0) };
export function frontierRoot(frontier, profile, hasher) {
    const { size, subtrees } = frontier;
    assert(subtrees.length === hashBytes * oneBits(size), "a frontier has one subtree per 1-bit of its size");
    if (size === 0)
        return hasher.sha256(subtrees);
    // The root of a complete tree would be a view of the frontier.
    return nodeHash(rootRef(size, profile), size, unpackHashes(subtrees), profile, hasher).slice();
}
export function oneBits(value) {
    let bits = 0;
    for (let rest = value; rest > 0; rest = Math.floor(rest / 2))
        bits += rest % 2;
    return bits;
}
