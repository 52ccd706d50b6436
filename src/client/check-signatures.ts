import { refused } from "../core/reasons.ts";
import type { SignatureToVerify } from "../core/tlog/signed-note.ts";
import { signerName } from "../core/tlog/verifier-key.ts";
import { verifyEd25519 } from "./ed25519.ts";

/** Rejects with LedgerError SIGNATURE_INVALID unless every signature is right. */
export async function checkSignatures(signatures: readonly SignatureToVerify[]): Promise<void> {
  for (const { key, ...signed } of signatures) {
    if (await verifyEd25519(signed)) continue;
    const signer = signerName(key);
    throw refused(
      "SIGNATURE_INVALID",
      `the signature of ${signer} is not over this checkpoint: one of the two was changed`,
      { field: "signature", value: signer },
    );
  }
}
