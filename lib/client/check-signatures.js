import { refused } from "../core/reasons.js";
import { signerName } from "../core/tlog/verifier-key.js";
import { verifyEd25519 } from "./ed25519.js";
export async function checkSignatures(signatures) {
    for (const { key, ...signed } of signatures) {
        if (await verifyEd25519(signed))
            continue;
        const signer = signerName(key);
        throw refused("SIGNATURE_INVALID", `the signature of ${signer} is not over this checkpoint: one of the two was changed`, { field: "signature", value: signer });
    }
}
