import { LedgerError, quote } from "../../core/errors.ts";
import { isOwnContext, reservedPrefix } from "../../core/own-contexts.ts";
import { refused } from "../../core/reasons.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";

/** Keeps clients from making contexts with reserved ids. Those that clients made before the ids were reserved stay writable. */
export class ReservedContexts {
  readonly #ledger: Pick<LedgerApi, "describe">;
  /** Writes to one context wait for the same answer, and so stay in order. */
  readonly #asked = new Map<string, Promise<unknown>>();

  constructor(ledger: Pick<LedgerApi, "describe">) {
    this.#ledger = ledger;
  }

  /** Runs a client's change of a context. Throws or rejects with INVALID_ARGUMENT if its id is reserved. */
  unlessReserved<T>(contextId: string, change: () => Promise<T>): Promise<T> {
    if (!contextId.startsWith(reservedPrefix)) return change();
    if (isOwnContext(contextId)) throw reserved(contextId, "only the server changes it");
    const asked =
      this.#asked.get(contextId) ??
      this.#ledger.describe(contextId).catch((error: unknown) => {
        this.#asked.delete(contextId);
        const isNew = error instanceof LedgerError && error.code === "NOT_FOUND";
        throw isNew ? reserved(contextId, `it begins with ${quote(reservedPrefix)}`) : error;
      });
    this.#asked.set(contextId, asked);
    return asked.then(change);
  }
}

function reserved(contextId: string, why: string): LedgerError {
  return refused("CONTEXT_ID_RESERVED", `context_id ${quote(contextId)} is reserved: ${why}`, {
    field: "context_id",
    value: contextId.slice(0, 64),
  });
}
