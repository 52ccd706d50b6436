import { loadMerkleCore } from "./merkle-core.js";
import { selfCheck, selfCheckBatches } from "./self-check.js";
import { loadWasmHasher } from "./wasm.js";
export async function loadPortableHasher() {
    const [long, core] = await Promise.all([loadWasmHasher(), loadMerkleCore()]);
    const { messageBytesMax, parents, pyramid, extend } = core;
    const hasher = {
        parents,
        pyramid,
        extend,
        stream: () => long.stream(),
        sha256: (bytes) => (bytes.length <= shortBytesMax ? core.sha256(bytes) : long.sha256(bytes)),
        sha256Many: (messages) => messages.every(({ length }) => length <= messageBytesMax)
            ? core.sha256Many(messages)
            : long.sha256Many(messages),
    };
    const fault = selfCheck(hasher) ?? selfCheckBatches(hasher);
    if (fault !== undefined)
        throw new Error(`no trustworthy SHA-256: ${fault}`);
    return hasher;
}
const shortBytesMax = 512;
