import { assert } from "../assert.js";
import { profiles } from "./tree-profile.js";
export function rootRef(size, profile) {
    assert(Number.isSafeInteger(size) && size >= 1, "only a tree with leaves has a root node");
    // In the seed profile even a single leaf is paired.
    let level = size === 1 && profile === "seed" ? 1 : 0;
    for (let nodes = size; nodes > 1; nodes = Math.ceil(nodes / 2))
        level += 1;
    return { level, index: 0 };
}
export function completeParts(ref, size) {
    let rest = leavesOf(ref, size);
    if (rest === 2 ** ref.level)
        return [ref];
    const parts = [];
    let { level, index } = ref;
    while (rest > 0) {
        level -= 1;
        index *= 2;
        if (rest < 2 ** level)
            continue;
        parts.push({ level, index });
        rest -= 2 ** level;
        index += 1;
    }
    return parts;
}
export function nodeHash(ref, size, parts, profile, hasher) {
    const { node, odd } = profiles[profile];
    let rest = leavesOf(ref, size);
    let next = parts.length;
    let hash;
    // Every 1-bit of the number of leaves is a part; the smallest is the last.
    for (let level = 0; level < ref.level; level += 1) {
        if (rest % 2 === 1) {
            next -= 1;
            const part = parts[next];
            assert(part !== undefined, "a node has the hashes of all its parts");
            hash = hash === undefined ? odd(part, hasher) : node(part, hash, hasher);
        }
        else if (hash !== undefined)
            hash = odd(hash, hasher);
        rest = Math.floor(rest / 2);
    }
    if (rest === 1) {
        next -= 1;
        hash = parts[next];
    }
    assert(next === 0 && hash !== undefined, "a node has the hashes of its parts and no more");
    return hash;
}
export function siblingsAbove(ref, size) {
    const siblings = [];
    let { level, index } = ref;
    for (let last = Math.floor((size - 1) / 2 ** level); last > 0; last = Math.floor(last / 2)) {
        const sibling = siblingIndex(index);
        if (sibling <= last)
            siblings.push({ level, index: sibling });
        index = Math.floor(index / 2);
        level += 1;
    }
    return siblings;
}
export function siblingIndex(index) {
    return index % 2 === 0 ? index + 1 : index - 1;
}
function leavesOf({ level, index }, size) {
    assert(Number.isSafeInteger(size) && size >= 1, "the size of a tree with nodes is a whole number");
    const first = index * 2 ** level;
    assert(level >= 0 && index >= 0 && first < size, "a node of a tree has leaves");
    return Math.min(2 ** level, size - first);
}
