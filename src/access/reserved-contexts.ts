import { LedgerError, quote } from "../core/errors.ts";
import { refused } from "../core/reasons.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";

const reservedPrefix = "converge-ledger/";
export const accessContextId = `${reservedPrefix}access`;
/** With the id of a token: the context that counts towards its totals. */
export const usagePrefix = `${reservedPrefix}usage/`;

/** Contexts that only the server writes, whatever scopes a caller has. */
const ownContexts: ReadonlySet<string> = new Set([accessContextId, `${reservedPrefix}backups`]);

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
    if (ownContexts.has(contextId) || contextId.startsWith(usagePrefix))
      throw reserved(contextId, "only the server changes it");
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
