/**
 * A node signs all its logs with one key, under the name of each. So its own key, which it prints when it starts, stands for the
 * keys of all its contexts in the same generation. Another generation may have another history, and needs trust of its own.
 *
 * @module
 */

import type { Hasher } from "../hasher.ts";
import { nodeOrigin, parseContextOrigin } from "./origin.ts";
import { keyIdOf, type VerifierKey } from "./verifier-key.ts";

/** Returns the name of the node that signs a context's log, in the generation of that log. */
export function signerOf(origin: string): string | undefined {
  const log = parseContextOrigin(origin);
  return log && nodeOrigin(log.logName, log.generation);
}

/** Returns the keys, with those of the signer of `origin` renamed to it. */
export function keysFor(origin: string, keys: readonly VerifierKey[], hasher: Hasher): VerifierKey[] {
  const signer = signerOf(origin);
  return keys.map((key) =>
    key.name === signer ? { ...key, name: origin, keyId: keyIdOf(origin, key.publicKey, hasher) } : key,
  );
}
