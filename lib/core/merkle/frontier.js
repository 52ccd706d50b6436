import { assert } from "../assert.js";
import { hashBytes } from "../hasher.js";
import { nodeHash, rootRef } from "./node-ref.js";
export const emptyFrontier = { size: 0, subtrees: new Uint8Array(0) };
export function frontierRoot(frontier, profile, hasher) {
    const { size, subtrees } = frontier;
    assert(subtrees.length === hashBytes * oneBits(size), "a frontier has one subtree per 1-bit of its size");
    if (size === 0)
        return hasher.sha256(subtrees);
    // Copies: a view of a small array costs more, and the root of a complete tree would be one.
    const parts = [];
    for (let at = 0; at < subtrees.length; at += hashBytes)
        parts.push(subtrees.slice(at, at + hashBytes));
    return nodeHash(rootRef(size, profile), size, parts, profile, hasher);
}
export function oneBits(value) {
    let bits = 0;
    for (let rest = value; rest > 0; rest = Math.floor(rest / 2))
        bits += rest % 2;
    return bits;
}
