/**
 * A node signs all its logs with one key, under the name of each. So its own key, which it prints when it starts, stands for the
 * keys of all its contexts in the same generation. Another generation may have another history, and needs trust of its own.
 *
 * @module
 */

import type { Hasher } from "../../src/core/hasher.ts";
import { nodeOrigin, parseContextOrigin } from "../../src/proofs/tlog/origin.ts";
import {
  formatVerifierKey,
  keyIdOf,
  parseVerifierKey,
  type VerifierKey,
} from "../../src/proofs/tlog/verifier-key.ts";

export const keysMax = 100;

/** Returns the keys in a key file, or in the output of a server's start. Throws if there is none, or one is damaged. */
export function keysIn(text: string, hasher: Hasher): VerifierKey[] {
  const words = text.replaceAll(/^#.*/gm, "").split(/[\s"']+/);
  const keys = words.filter((word) => /\+[0-9a-f]{8}\+/.test(word));
  if (keys.length > keysMax) throw new Error(`Give at most ${keysMax} keys.`);
  if (keys.length === 0)
    throw new Error("This is not a key. Give the whole line that `converge-ledger key` prints.");
  return keys.map((key) => parseVerifierKey(key, hasher));
}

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

/** Returns a key as text: that of the signer if it is of a context that has the same signer as `origin`. */
export function widened({ name, publicKey }: VerifierKey, origin: string, hasher: Hasher): string {
  const signer = signerOf(origin);
  return formatVerifierKey(
    signer !== undefined && signerOf(name) === signer ? signer : name,
    publicKey,
    hasher,
  );
}
