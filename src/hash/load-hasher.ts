import { type Hash, hashBytes, type HashStream } from "../core/hasher.ts";
import { type CoreHasher, loadWasmPair } from "./portable.ts";
import { checked } from "./self-check.ts";

let loading: Promise<CoreHasher> | undefined;

/**
 * Returns the hasher of this thread of the executable: the Merkle core for the leaves and nodes of trees, and Bun's SHA-256 for
 * payloads and other single messages. Rejects if its digests are wrong here.
 */
export function loadHasher(): Promise<CoreHasher> {
  return (loading ??= load());
}

async function load(): Promise<CoreHasher> {
  const pair = await loadWasmPair();
  const hasher = checked({ ...pair, sha256, stream });
  const ofSelfCheck = pair.nodesHashed();
  return { ...hasher, nodesHashed: () => pair.nodesHashed() - ofSelfCheck };
}

function sha256(bytes: Uint8Array): Hash {
  const digest = new Uint8Array(hashBytes);
  Bun.SHA256.hash(bytes, digest);
  return digest;
}

function stream(): HashStream {
  const hash = new Bun.SHA256();
  return {
    update(bytes) {
      hash.update(bytes);
    },
    digest() {
      const digest = new Uint8Array(hashBytes);
      hash.digest(digest);
      return digest;
    },
  };
}
