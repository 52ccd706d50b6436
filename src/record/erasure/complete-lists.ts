import { orderFault } from "../damage/order-audit.ts";
import type { LedgerCore } from "../ledger/ledger-core.ts";
import { isBadPage } from "../ledger/store-port.ts";

/** Tells if lists have all contexts, as far as is known. False once `signal` has fired. Rejects with StoreError. */
export type ListCheck = (signal: AbortSignal) => Promise<boolean>;

/**
 * A context whose id or head is damaged is missing from lists, and its group may then seem idle. The commit order names every context
 * a second time, so it is held against the heads before the first group is erased. From then on the scrub does that.
 */
export function createListCheck(parts: Pick<LedgerCore, "store" | "clock" | "damage">): ListCheck {
  let audit: Promise<boolean> | undefined;
  return async (signal) => {
    const goesOn = (): Promise<boolean> => parts.clock.yield().then(() => !signal.aborted);
    audit ??= orderFault(parts.store, goesOn).then(
      (fault) => {
        if (signal.aborted) audit = undefined;
        return fault === undefined && !signal.aborted;
      },
      (error: unknown) => {
        if (isBadPage(error)) return false;
        audit = undefined;
        throw error;
      },
    );
    return (await audit) && !parts.damage.isOrderDamaged;
  };
}
