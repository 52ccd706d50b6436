import { createJavaScriptHasher } from "./javascript.js";
import { loadMerkleCore } from "./merkle-core.js";
import { checked } from "./self-check.js";
import { loadWasmHasher } from "./wasm.js";
export async function loadPortableHasher() {
    return checked(await loadWasmPair().catch(createJavaScriptHasher));
}
export async function loadWasmPair() {
    // One after the other, so that a policy reports one violation.
    const core = await loadMerkleCore();
    const long = await loadWasmHasher();
    const { messageBytesMax, nodesHashed, parents, pyramid, extend } = core;
    return {
        nodesHashed,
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
