import { createJavaScriptHasher } from "./javascript.js";
import { loadMerkleCore } from "./merkle-core.js";
import { selfCheck, selfCheckBatches } from "./self-check.js";
import { loadWasmHasher } from "./wasm.js";
export async function loadPortableHasher() {
    const hasher = await loadWasmPair().catch(createJavaScriptHasher);
    const fault = selfCheck(hasher) ?? selfCheckBatches(hasher);
    if (fault !== undefined)
        throw new Error(`no trustworthy SHA-256: ${fault}`);
    return hasher;
}
async function loadWasmPair() {
    // One after the other, so that a policy reports one violation.
    const core = await loadMerkleCore();
    const long = await loadWasmHasher();
    const { messageBytesMax, parents, pyramid, extend } = core;
    return {
        parents,
        pyramid,
        extend,
        stream: () => long.stream(),
        sha256: (bytes) => (bytes.length <= shortBytesMax ? core.sha256(bytes) : long.sha256(bytes)),
        sha256Many: (messages) => messages.every(({ length }) => length <= messageBytesMax)
            ? core.sha256Many(messages)
            : long.sha256Many(messages),
    };
}
const shortBytesMax = 512;
