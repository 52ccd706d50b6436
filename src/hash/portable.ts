import type { Hasher } from "../core/hasher.ts";
import { createJavaScriptHasher } from "./javascript.ts";
import { loadMerkleCore, type MerkleCore } from "./merkle-core.ts";
import { checked } from "./self-check.ts";
import { loadWasmHasher } from "./wasm.ts";

/** A hasher whose trees are those of the Merkle core. */
export type CoreHasher = Hasher & Pick<MerkleCore, "nodesHashed">;

/**
 * Loads SHA-256 for any runtime: in WebAssembly, or in JavaScript where compiling WebAssembly is forbidden, as in workerd and under a
 * strict Content-Security-Policy. Rejects if its digests are wrong here.
 */
export async function loadPortableHasher(): Promise<Hasher> {
  return checked(await loadWasmPair().catch(createJavaScriptHasher));
}

/** The Merkle core hashes short messages and trees, and hash-wasm long messages. */
export async function loadWasmPair(): Promise<CoreHasher> {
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
    sha256Many: (messages) =>
      messages.every(({ length }) => length <= messageBytesMax)
        ? core.sha256Many(messages)
        : long.sha256Many(messages),
  };
}

/** Above this, hash-wasm makes up for what it costs to begin. */
const shortBytesMax = 512;
