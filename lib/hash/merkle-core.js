import { assert } from "../core/assert.js";
import { hashBytes } from "../core/hasher.js";
import { scalarCore, simdCore } from "./core-bytes.js";
import { oneBits } from "../core/merkle/frontier.js";
const profileCodes = { seed: 0, rfc6962: 1 };
function fittingBuild() {
    return WebAssembly.validate(simdProbe) ? "simd" : "scalar";
}
const simdProbe = new Uint8Array([
    ...[0, 97, 115, 109, 1, 0, 0, 0, 1, 5, 1, 96, 0, 1, 123, 3, 2, 1, 0],
    ...[10, 10, 1, 8, 0, 65, 0, 253, 15, 253, 98, 11],
]);
export async function loadMerkleCore(build = fittingBuild()) {
    const { instance } = await WebAssembly.instantiate(moduleBytes(build));
    return merkleCore(instance.exports);
}
export function loadMerkleCoreSync(build = fittingBuild()) {
    const instance = new WebAssembly.Instance(new WebAssembly.Module(moduleBytes(build)));
    return merkleCore(instance.exports);
}
function merkleCore(core) {
    const { buffer } = core.memory;
    const inputBytes = Number(core.inputBytes.value);
    const hashesMax = Number(core.hashesMax.value);
    const input = new Uint8Array(buffer, Number(core.input.value), inputBytes);
    const output = new Uint8Array(buffer, Number(core.output.value), inputBytes);
    const bounds = new Uint32Array(buffer, Number(core.bounds.value), hashesMax + 1);
    const subtrees = new Uint8Array(buffer, Number(core.frontier.value), 53 * hashBytes);
    let hashed = 0;
    const nodesHashed = () => hashed;
    return { messageBytesMax: inputBytes, nodesHashed, sha256, sha256Many, parents, pyramid, extend };
    function sha256(bytes) {
        assert(bytes.length <= inputBytes, "the core takes short messages");
        input.set(bytes);
        bounds[0] = 0;
        bounds[1] = bytes.length;
        core.digests(1);
        return output.slice(0, hashBytes);
    }
    function sha256Many(messages) {
        const digests = new Uint8Array(hashBytes * messages.length);
        let done = 0;
        while (done < messages.length) {
            let count = 0;
            let at = 0;
            for (let next = messages[done]; next !== undefined; next = messages[done + count]) {
                if (count === hashesMax || at + next.length > inputBytes)
                    break;
                bounds[count] = at;
                input.set(next, at);
                at += next.length;
                count += 1;
            }
            assert(count > 0, "the core takes short messages");
            bounds[count] = at;
            core.digests(count);
            digests.set(output.subarray(0, hashBytes * count), hashBytes * done);
            done += count;
        }
        return digests;
    }
    function parents(level, profile) {
        const nodes = Math.floor(level.length / (2 * hashBytes));
        hashed += nodes;
        if (level.length <= inputBytes) {
            input.set(level);
            core.level(nodes, profileCodes[profile]);
            return output.slice(0, hashBytes * nodes);
        }
        const above = new Uint8Array(hashBytes * nodes);
        const nodesMax = hashesMax / 2;
        for (let done = 0; done < nodes; done += nodesMax) {
            const count = Math.min(nodesMax, nodes - done);
            input.set(level.subarray(2 * hashBytes * done, 2 * hashBytes * (done + count)));
            core.level(count, profileCodes[profile]);
            above.set(output.subarray(0, hashBytes * count), hashBytes * done);
        }
        return above;
    }
    function pyramid(leaves, profile) {
        const count = leaves.length / hashBytes;
        if (count <= hashesMax) {
            input.set(leaves);
            core.pyramid(count, profileCodes[profile]);
            hashed += nodesAbove(count);
            return output.slice(0, hashBytes * nodesAbove(count));
        }
        const nodes = new Uint8Array(hashBytes * nodesAbove(count));
        let at = 0;
        for (let level = parents(leaves, profile); level.length > 0; level = parents(level, profile)) {
            nodes.set(level, at);
            at += level.length;
        }
        return nodes;
    }
    function extend(frontier, leaves, profile) {
        placeSubtrees(frontier);
        let { size } = frontier;
        for (let at = 0; at < leaves.length; at += inputBytes) {
            const piece = leaves.length <= inputBytes ? leaves : leaves.subarray(at, at + inputBytes);
            const count = piece.length / hashBytes;
            input.set(piece);
            core.extend(size % 2 ** 32, Math.floor(size / 2 ** 32), count, profileCodes[profile]);
            size += count;
        }
        const after = takeSubtrees(size);
        // Each node joins two subtrees into one.
        hashed += (frontier.subtrees.length + leaves.length - after.length) / hashBytes;
        return { size, subtrees: after };
    }
    function placeSubtrees({ size, subtrees: packed }) {
        let end = packed.length;
        for (let level = 0, rest = size; rest > 0; level += 1, rest = Math.floor(rest / 2)) {
            if (rest % 2 === 0)
                continue;
            // A view of a small array costs more than a copy.
            subtrees.set(packed.slice(end - hashBytes, end), hashBytes * level);
            end -= hashBytes;
        }
    }
    function takeSubtrees(size) {
        const packed = new Uint8Array(hashBytes * oneBits(size));
        let end = packed.length;
        for (let level = 0, rest = size; rest > 0; level += 1, rest = Math.floor(rest / 2)) {
            if (rest % 2 === 0)
                continue;
            end -= hashBytes;
            packed.set(subtrees.subarray(hashBytes * level, hashBytes * (level + 1)), end);
        }
        return packed;
    }
}
function nodesAbove(leaves) {
    let nodes = 0;
    for (let level = Math.floor(leaves / 2); level > 0; level = Math.floor(level / 2))
        nodes += level;
    return nodes;
}
function moduleBytes(build) {
    return Uint8Array.fromBase64(build === "simd" ? simdCore : scalarCore);
}
