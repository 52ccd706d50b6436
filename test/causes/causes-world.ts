import type { Caller } from "../../src/record/access/caller.ts";
import { Pass } from "../../src/record/access/pass.ts";
import { ReservedContexts } from "../../src/record/access/reserved-contexts.ts";
import { parseScope } from "../../src/record/access/scopes.ts";
import { linkedWrites } from "../../src/answers/causes/linked-writes.ts";
import { LookUpPools } from "../../src/answers/causes/look-up-pools.ts";
import { type NamedCause, parseReference } from "../../src/core/causes.ts";
import type { Appended } from "../../src/record/ledger/append-unit.ts";
import type { LedgerApi, StoredKeys } from "../../src/record/ledger/ledger-api.ts";
import { input, type LedgerWorld } from "../support/ledger-world.ts";

/** Returns the pass of a caller whose appends may name causes. `get` takes the place of the ledger's for their lookups. */
export function passOf(
  { ledger, clock }: LedgerWorld,
  scopes: readonly string[] = ["read:*", "append:*"],
  get: LedgerApi["get"] = (request) => ledger.get(request),
  more: { readonly refusal?: NonNullable<Caller["refusal"]>; readonly keys?: StoredKeys } = {},
): Pass {
  const { refusal = () => undefined, keys = ledger } = more;
  const caller: Caller = {
    id: "agent",
    name: "agent",
    author: "agent",
    scopes: scopes.map(parseScope),
    refusal,
  };
  const reads = { get, storedKeys: keys.storedKeys.bind(keys) };
  return new Pass(caller, {
    ledger,
    reserved: new ReservedContexts(ledger),
    writesOf: () => linkedWrites({ caller, ledger: reads, clock, pools: new LookUpPools() }, ledger),
  });
}

export function named(...references: readonly string[]): NamedCause[] {
  return references.flatMap((text) => parseReference(text) ?? []);
}

export function appendWith(
  pass: Pass,
  contextId: string,
  causes: readonly NamedCause[],
  parts: Parameters<typeof input>[0] = {},
): Promise<Appended> {
  return pass.ledger.append(contextId, input({ ...parts, causes }), { minCopies: 0 });
}
