import { idempotentId } from "../../core/entry-id.ts";
import { erasedId } from "../../core/erasure.ts";
import { checkContextId } from "../../core/validate.ts";
import type { LedgerCore } from "./ledger-core.ts";
import { fromStoreError } from "./store-failure.ts";

/** The store answers with whole entries, of up to 4 MiB each. */
const keysAtOnce = 64;

/** Returns those of the idempotency keys that have an entry in this node's copy of a context, erased or not. */
export async function storedKeys(
  { store, contexts, hasher }: Pick<LedgerCore, "store" | "contexts" | "hasher">,
  contextId: string,
  keys: readonly string[],
): Promise<string[]> {
  checkContextId(contextId);
  const stored: string[] = [];
  try {
    const { local } = await contexts.load(contextId);
    if (local === undefined) return stored;
    for (let start = 0; start < keys.length; start += keysAtOnce) {
      const asked = keys.slice(start, start + keysAtOnce).map((key) => {
        const id = idempotentId(contextId, key, hasher);
        return { key, ids: [id, erasedId(id, hasher)] };
      });
      const found = await store.findByIds(
        local.log,
        asked.flatMap(({ ids }) => ids),
      );
      for (const { key, ids } of asked) if (ids.some((id) => found.has(id))) stored.push(key);
    }
  } catch (error) {
    throw fromStoreError(error);
  }
  return stored;
}
