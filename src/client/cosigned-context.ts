/**
 * The conditions under which two auditors cannot both accept contradicting histories of a context.
 *
 * @module
 */

import { quote } from "../core/errors.ts";
import { refused } from "../core/reasons.ts";
import { ledgerNameOf, parseHashedOrigin } from "../core/tlog/hashed-origin.ts";
import { canBeMetTwice, type Policy } from "../core/tlog/policy.ts";
import type { VerifierKey } from "../core/tlog/verifier-key.ts";

/** Throws POLICY_INVALID if policy and keys would admit two histories, CONTEXT_NOT_COSIGNED if `origin` is no hashed origin. */
export function checkCosignedContext(origin: string, policy: Policy, keys: readonly VerifierKey[]): void {
  if (canBeMetTwice(policy))
    throw refused("POLICY_INVALID", `the quorum ${policy.quorum} can be met for two histories at once`, {
      field: "policy",
      remedy: "give a policy whose quorum needs more than half of its witnesses",
    });
  const [first, second] = new Set(keys.map(({ name }) => ledgerNameOf(name) ?? name));
  if (first !== undefined && second !== undefined)
    throw refused(
      "POLICY_INVALID",
      `the keys are of the ledgers ${quote(first)} and ${quote(second)}, and each could have its own history`,
      { field: "policy", remedy: "give only keys of logs of logs that have one --log-name" },
    );
  if (parseHashedOrigin(origin) === undefined)
    throw refused("CONTEXT_NOT_COSIGNED", "the checkpoint is not one that witnesses keep for this context");
}
