import { anonymous } from "../../src/access/caller.ts";
import { Pass } from "../../src/access/pass.ts";
import { ReservedContexts } from "../../src/access/reserved-contexts.ts";
import type { LedgerApi } from "../../src/ledger/ledger-api.ts";

/** Returns the pass of a caller who needs no token. */
export function openPass(ledger: LedgerApi): Pass {
  return new Pass(anonymous, { ledger, reserved: new ReservedContexts(ledger) });
}
