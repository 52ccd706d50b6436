import type { SignatureToVerify } from "../core/tlog/signed-note.js";
/** Rejects with LedgerError SIGNATURE_INVALID unless every signature is right. */
export declare function checkSignatures(signatures: readonly SignatureToVerify[]): Promise<void>;
