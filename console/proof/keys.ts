import type { Hasher } from "../../src/core/hasher.ts";
import { signerOf } from "../../src/core/tlog/node-key.ts";
import { formatVerifierKey, parseVerifierKey, type VerifierKey } from "../../src/core/tlog/verifier-key.ts";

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

/** Returns a key as text: that of the signer if it is of a context that has the same signer as `origin`. */
export function widened({ name, publicKey }: VerifierKey, origin: string, hasher: Hasher): string {
  const signer = signerOf(origin);
  return formatVerifierKey(
    signer !== undefined && signerOf(name) === signer ? signer : name,
    publicKey,
    hasher,
  );
}
