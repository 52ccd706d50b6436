/**
 * The scopes that a plan needs.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import { refused } from "../../../core/reasons.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import type { Part } from "./parts.ts";
import type { Erasure, ErasurePort } from "./port.ts";
import { mayErase } from "./reads.ts";
import { someOf } from "./names.ts";

/** Throws PERMISSION_DENIED. With another tenant's token, an empty list would pass for a complete erasure. */
export function requireReadablePrefix({ port, discloses }: Erasure, prefix: string | undefined): void {
  if (prefix === undefined || port.mayReadWithin(prefix)) return;
  const call = discloses ? "export" : "erasure";
  throw refused("SCOPE_MISSING", `the ${call} needs the scope ${quote(`read:${prefix}*`)}`);
}

export function missingScopes(port: ErasurePort, parts: readonly Part[]): string[] {
  const missing = new Set<string>();
  for (const part of parts) {
    const pattern = part.role === "trace" ? `${tracePrefixOf(part.contextId)}traces/*` : part.contextId;
    if (part.isWithheld) missing.add(`read:${pattern}`);
    else if (!part.isErased && !mayErase(port, part.contextId)) missing.add(`erase:${pattern}`);
  }
  return [...missing];
}

/** Throws PERMISSION_DENIED. */
export function requireScopes(port: ErasurePort, parts: readonly Part[]): void {
  const missing = missingScopes(port, parts).map((scope) =>
    /\s/.test(scope) ? JSON.stringify(scope) : scope,
  );
  if (missing.length > 0)
    throw refused("SCOPE_MISSING", `the erasure needs the scopes ${someOf(missing, " ")}`);
}
