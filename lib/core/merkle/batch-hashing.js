import { hashBytes, packHashes, unpackHashes, } from "../hasher.js";
import { joinBytes } from "../join-bytes.js";
const prefixed = new Uint8Array(1 + 2 * hashBytes).fill(1);
const nodeMessages = {
    rfc6962: prefixed,
    seed: prefixed.subarray(1),
};
export function batchHashing(single) {
    return { ...single, sha256Many, parents, pyramid, extend };
    function node(left, right, profile) {
        prefixed.set(left, 1);
        prefixed.set(right, 1 + hashBytes);
        return single.sha256(nodeMessages[profile]);
    }
    function sha256Many(messages) {
        return packHashes(messages.map((message) => single.sha256(message)));
    }
    function parents(level, profile) {
        const count = Math.floor(level.length / (2 * hashBytes));
        const above = new Uint8Array(hashBytes * count);
        for (let index = 0; index < count; index += 1)
            above.set(node(hashAt(level, 2 * index), hashAt(level, 2 * index + 1), profile), hashBytes * index);
        return above;
    }
    function pyramid(leaves, profile) {
        const levels = [];
        for (let level = parents(leaves, profile); level.length > 0; level = parents(level, profile))
            levels.push(level);
        return joinBytes(levels);
    }
    function extend(frontier, leaves, profile) {
        const subtrees = unpackHashes(frontier.subtrees);
        let { size } = frontier;
        for (let at = 0; at < leaves.length; at += hashBytes) {
            let hash = leaves.slice(at, at + hashBytes);
            // Every trailing 1-bit of the old size is a subtree that this leaf doubles.
            for (let rest = size; rest % 2 === 1; rest = (rest - 1) / 2) {
                const left = subtrees.pop();
                if (left !== undefined)
                    hash = node(left, hash, profile);
            }
            subtrees.push(hash);
            size += 1;
        }
        return { size, subtrees: packHashes(subtrees) };
    }
}
function hashAt(packed, index) {
    return packed.subarray(hashBytes * index, hashBytes * (index + 1));
}
