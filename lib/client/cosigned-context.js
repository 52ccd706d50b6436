import { quote } from "../core/errors.js";
import { refused } from "../core/reasons.js";
import { ledgerNameOf, parseHashedOrigin } from "../core/tlog/hashed-origin.js";
import { canBeMetTwice } from "../core/tlog/policy.js";
export function checkCosignedContext(origin, policy, keys) {
    if (canBeMetTwice(policy))
        throw refused("POLICY_INVALID", `the quorum ${policy.quorum} can be met for two histories at once`, {
            field: "policy",
            remedy: "give a policy whose quorum needs more than half of its witnesses",
        });
    const [first, second] = new Set(keys.map(({ name }) => ledgerNameOf(name) ?? name));
    if (first !== undefined && second !== undefined)
        throw refused("POLICY_INVALID", `the keys are of the ledgers ${quote(first)} and ${quote(second)}, and each could have its own history`, { field: "policy", remedy: "give only keys of logs of logs that have one --log-name" });
    if (parseHashedOrigin(origin) === undefined)
        throw refused("CONTEXT_NOT_COSIGNED", "the checkpoint is not one that witnesses keep for this context");
}
