import { LedgerError } from "../../core/errors.ts";

/** Returns the failure of an export whose parts do not fit what was signed. */
export function mismatch(
  field: "entries" | "erasure" | "node" | "node-log" | "history",
  message: string,
  remedy = "do not trust this server's copy; `converge-ledger verify` looks for damage",
): LedgerError {
  const facts = { reason: "EXPORT_MISMATCH", field, remedy };
  return new LedgerError("FAILED_PRECONDITION", `${message}; nothing was written`, facts);
}
