import { contextsPerSet } from "../../record/ledger/context-set.ts";
import type { Store } from "../../record/ledger/store-port.ts";
import { inLanes } from "../../system/in-lanes.ts";

/** A question about a few running chats would only wait longer. */
const contextsMin = 8;

/** Returns contexts that are erased as a whole, and so need no reading. It may miss some, and never rejects. */
export async function erasedAmong(
  store: Pick<Store, "head" | "erased">,
  contextIds: readonly string[],
): Promise<Set<string>> {
  if (contextIds.length < contextsMin) return new Set();
  try {
    const heads = await inLanes(contextIds, contextsPerSet, (contextId) => store.head(contextId));
    const erased = await store.erased(heads.flatMap((head) => head?.log ?? []));
    return new Set(
      contextIds.filter((_, at) => {
        const head = heads[at];
        return head !== undefined && erased.get(head.log)?.hiddenAt === head.latest;
      }),
    );
  } catch {
    // The readings meet the failure too.
    return new Set();
  }
}
