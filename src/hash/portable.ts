import type { Hasher } from "../core/hasher.ts";
import { createJavaScriptHasher } from "./javascript.ts";
import { loadMerkleCore } from "./merkle-core.ts";
import { selfCheck, selfCheckBatches } from "./self-check.ts";
import { loadWasmHasher } from "./wasm.ts";

/**
 * Loads SHA-256 for any runtime: in WebAssembly, or in JavaScript where compiling WebAssembly is forbidden, as in workerd and under a
 * strict Content-Security-Policy. Rejects if its digests are wrong here.
 */
export async function loadPortableHasher(): Promise<Hasher> {
  const hasher = await loadWasmPair().catch(createJavaScriptHasher);
  const fault = selfCheck(hasher) ?? selfCheckBatches(hasher);
  if (fault !== undefined) throw new Error(`no trustworthy SHA-256: ${fault}`);
  return hasher;
}

/** The Merkle core hashes short messages and trees, and hash-wasm long messages. */
async function loadWasmPair(): Promise<Hasher> {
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
    sha256Many: (messages) =>
      messages.every(({ length }) => length <= messageBytesMax)
        ? core.sha256Many(messages)
        : long.sha256Many(messages),
  };
}

/** Above this, hash-wasm makes up for what it costs to begin. */
const shortBytesMax = 512;
