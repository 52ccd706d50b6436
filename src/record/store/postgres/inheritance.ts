import { hex } from "../../../core/hex.ts";
import { DatabaseError, type Inheritance } from "../../ledger/store-port.ts";

/** Of the tables of manifests; see `migrations/0013-promotions.sql`. */
export const inheritanceColumns = "former_order, heir_order";

export type InheritanceRow = [formerOrder: Buffer | null, heirOrder: Buffer | null];

export function inheritanceOf([former, heir]: InheritanceRow): { readonly inheritance?: Inheritance } {
  if (former === null || heir === null) return {};
  return { inheritance: { formerOrderId: hex(former), heirOrderId: hex(heir) } };
}

/** The end of work that began on the former primary. */
export function failedOver(): DatabaseError {
  return new DatabaseError("closed", "the database has failed over");
}
