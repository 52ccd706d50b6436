import type { Hasher } from "../core/hasher.ts";
import { loadMerkleCoreSync, type MerkleCore } from "./merkle-core.ts";
import { createNativeHasher } from "./native.ts";
import { selfCheckBatches } from "./self-check.ts";

/** Hashes the nodes of trees. `nodesHashed` counts those of the Merkle core, without its self-check. */
export type TreeHasher = Pick<Hasher, "parents" | "extend"> & Pick<MerkleCore, "nodesHashed">;

/** Returns the Merkle core without waiting. Like `chooseHasher`, it hashes natively if the core cannot be loaded or is wrong here. */
export function loadTreeHasher(loadCore: () => MerkleCore = loadMerkleCoreSync): TreeHasher {
  const native = createNativeHasher();
  if (native === undefined) return loadCore();
  try {
    const core = loadCore();
    const { parents, extend } = core;
    if (selfCheckBatches({ ...native, parents, extend }) === undefined)
      return { parents, extend, nodesHashed: countFromNow(core) };
  } catch {
    // The runtime has no WebAssembly, or no memory for it.
  }
  return { ...native, nodesHashed: () => 0 };
}

/** Returns a count of the nodes that the core hashes after this call. */
export function countFromNow(core: MerkleCore): () => number {
  const before = core.nodesHashed();
  return () => core.nodesHashed() - before;
}
