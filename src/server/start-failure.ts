import { LedgerError, systemErrorText } from "../core/errors.ts";
import { StoreError } from "../record/ledger/store-port.ts";
import { StoreOpenError } from "../record/store/sqlite-failure.ts";
import { ListenError } from "./listening.ts";

/** Returns in a sentence why a server cannot start; undefined if it is no matter of its surroundings. */
export function startFailure(error: unknown): string | undefined {
  if (error instanceof ListenError || error instanceof StoreOpenError || error instanceof LedgerError)
    return error.message;
  if (error instanceof StoreError) return error.message;
  return error instanceof Error && "code" in error ? systemErrorText(error) : undefined;
}
