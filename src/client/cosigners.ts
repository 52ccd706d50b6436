import { refused } from "../core/reasons.ts";
import { cosignaturesOf } from "../core/tlog/cosignature.ts";
import { meetsQuorum, type Policy } from "../core/tlog/policy.ts";
import { parseNote } from "../core/tlog/signed-note.ts";
import type { VerifierKey } from "../core/tlog/verifier-key.ts";
import { checkSignatures } from "./check-signatures.ts";

/** A witness whose cosignature was verified. */
export interface Cosigner {
  /** What the policy calls it. */
  readonly name: string;
  readonly key: VerifierKey;
  /** When it cosigned, by its own clock. */
  readonly time: Date;
}

/** Returns who has cosigned a checkpoint. Rejects with LedgerError: SIGNATURE_INVALID, or QUORUM_NOT_MET. */
export async function checkQuorum(checkpoint: string, policy: Policy): Promise<Cosigner[]> {
  const cosignatures = cosignaturesOf(parseNote(checkpoint), policy.witnesses);
  await checkSignatures(cosignatures);
  const cosigners = new Map(
    cosignatures.map(({ witness: { name, key }, seconds }) => [name, { name, key, time: dateOf(seconds) }]),
  );
  const names = [...cosigners.keys()];
  if (meetsQuorum(policy, names)) return [...cosigners.values()];
  const who =
    names.length === 0
      ? "no witness of the policy has"
      : `only ${names.join(", ")} ${names.length === 1 ? "has" : "have"}`;
  throw refused("QUORUM_NOT_MET", `${who} cosigned the checkpoint, and the quorum is ${policy.quorum}`, {
    field: "policy",
    remedy: "ask for evidence from a server whose --witness-policy has these witnesses",
  });
}

/** A witness may sign a later time than a Date can hold. */
function dateOf(seconds: bigint): Date {
  return new Date(Math.min(Number(seconds) * 1000, 8.64e15));
}
