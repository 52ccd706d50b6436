import { type LedgerError, quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { type Caller, stranger } from "./caller.ts";
import { covers, type Scope, scopeText } from "./scopes.ts";

/** What a call needs: nothing, any valid credential, or a scope. */
export type Need = "public" | "caller" | Scope;

/** The one decision behind every method and route. Returns why a call is refused; undefined if it is allowed. */
export function decide(caller: Caller, need: Need, nowMs: number): LedgerError | undefined {
  if (need === "public") return undefined;
  if (caller === stranger) return refused("TOKEN_MISSING", "this call needs a token");
  const refusal = caller.refusal?.();
  if (refusal !== undefined) return refusal;
  const { name, expiresAtMs, expiryField } = caller;
  if (expiresAtMs !== undefined && nowMs >= expiresAtMs) {
    const when = new Date(expiresAtMs).toISOString();
    const facts = expiryField === undefined ? {} : { field: expiryField };
    return refused("TOKEN_EXPIRED", `the token of ${quote(name)} expired at ${when}`, facts);
  }
  if (need === "caller" || covers(caller.scopes, need)) return undefined;
  const scope = scopeText(need);
  return refused("SCOPE_MISSING", `${quote(name)} lacks the scope ${quote(scope)}`, {
    field: "scope",
    value: scope.slice(0, 256),
    ...(caller.scopeRemedy !== undefined && { remedy: caller.scopeRemedy }),
  });
}
