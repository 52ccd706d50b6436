import type { Hasher } from "../../core/hasher.ts";
import { refused } from "../../core/reasons.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { parseVerifierKey } from "../../core/tlog/verifier-key.ts";
import type { SealedManifest } from "./manifest.ts";
import type { Place } from "./places/place.ts";

export function noBackup(place: Place): Error {
  return new Error(
    `${place.name} holds no finished backup; name the place that \`converge-ledger backup\` was given`,
  );
}

/** Returns a signer of the manifest that is among the verifier keys `trusted`, or any if there are none. Throws BACKUP_NOT_TRUSTED. */
export function trustedSigner(
  place: Place,
  { signers }: SealedManifest,
  trusted: readonly string[],
  hasher: Hasher,
): Uint8Array {
  const keys = trusted.map((key) => parseVerifierKey(key, hasher).publicKey);
  const signer = signers.find((one) => keys.length === 0 || keys.some((key) => sameBytes(key, one)));
  if (signer !== undefined) return signer;
  throw refused("BACKUP_NOT_TRUSTED", `the backup in ${place.name} is not signed by a key that --key names`, {
    field: "--key",
    remedy: "name the key of the node that it was taken from; if you did, do not trust the backup",
  });
}
