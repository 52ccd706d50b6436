import { anonymous } from "../../src/record/access/caller.ts";
import { Pass } from "../../src/record/access/pass.ts";
import { ReservedContexts } from "../../src/record/access/reserved-contexts.ts";
import type { LedgerApi } from "../../src/record/ledger/ledger-api.ts";

/** Returns the pass of a caller who needs no token. */
export function openPass(ledger: LedgerApi): Pass {
  return new Pass(anonymous, { ledger, reserved: new ReservedContexts(ledger) });
}
