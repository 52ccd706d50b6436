import type { Hasher } from "../../src/core/hasher.ts";
import { loadWasmHasher } from "../../src/hash/wasm.ts";

let loading: Promise<Hasher> | undefined;

/** Returns the page's one SHA-256, which also works where there is no WebCrypto. */
export function pageHasher(): Promise<Hasher> {
  return (loading ??= loadWasmHasher());
}
