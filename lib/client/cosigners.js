import { refused } from "../core/reasons.js";
import { cosignaturesOf } from "../core/tlog/cosignature.js";
import { meetsQuorum } from "../core/tlog/policy.js";
import { parseNote } from "../core/tlog/signed-note.js";
import { checkSignatures } from "./check-signatures.js";
export async function checkQuorum(checkpoint, policy) {
    const cosignatures = cosignaturesOf(parseNote(checkpoint), policy.witnesses);
    await checkSignatures(cosignatures);
    const cosigners = new Map(cosignatures.map(({ witness: { name, key }, seconds }) => [name, { name, key, time: dateOf(seconds) }]));
    const names = [...cosigners.keys()];
    if (meetsQuorum(policy, names))
        return [...cosigners.values()];
    const who = names.length === 0
        ? "no witness of the policy has"
        : `only ${names.join(", ")} ${names.length === 1 ? "has" : "have"}`;
    throw refused("QUORUM_NOT_MET", `${who} cosigned the checkpoint, and the quorum is ${policy.quorum}`, {
        field: "policy",
        remedy: "ask for evidence from a server whose --witness-policy has these witnesses",
    });
}
function dateOf(seconds) {
    return new Date(Math.min(Number(seconds) * 1000, 8.64e15));
}
