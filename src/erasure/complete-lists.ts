import { auditedStore, orderFault } from "../damage/order-audit.ts";
import type { LedgerInside } from "../ledger/ledger.ts";
import { isBadPage } from "../ledger/order/order-pages.ts";

/**
 * A context whose id or head is damaged is missing from lists, and its group may then seem idle. The commit order names every context
 * a second time, so it is held against the heads before the first group is erased. From then on the scrub does that.
 */
export class CompleteLists {
  readonly #parts: Pick<LedgerInside, "store" | "clock" | "damage">;
  #audit: Promise<boolean> | undefined;

  constructor(parts: Pick<LedgerInside, "store" | "clock" | "damage">) {
    this.#parts = parts;
  }

  /** Tells if lists have all contexts, as far as is known. False once `signal` has fired. Rejects with StoreError. */
  async areTrusted(signal: AbortSignal): Promise<boolean> {
    this.#audit ??= this.#fitsOrder(signal).catch((error: unknown) => {
      if (isBadPage(error)) return false;
      this.#audit = undefined;
      throw error;
    });
    return (await this.#audit) && !this.#parts.damage.isOrderDamaged;
  }

  async #fitsOrder(signal: AbortSignal): Promise<boolean> {
    const { store, clock } = this.#parts;
    const fault = await orderFault(auditedStore(store), () => clock.yield().then(() => !signal.aborted));
    if (signal.aborted) this.#audit = undefined;
    return fault === undefined && !signal.aborted;
  }
}
