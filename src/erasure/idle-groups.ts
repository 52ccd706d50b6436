import { erasureIn } from "../core/erasure.ts";
import { limits } from "../core/limits.ts";
import type { ContextInfo, ContextPage, LedgerApi } from "../ledger/ledger-api.ts";

export type GroupLedger = Pick<LedgerApi, "list" | "get">;

export type GroupActivity =
  | { readonly kind: "idle" }
  /** A context of the group has an entry of this time. */
  | { readonly kind: "active"; readonly atNs: bigint }
  /** A node that may have contexts of the group does not answer. */
  | { readonly kind: "unknown" };

/**
 * Tells if the context `root`, or one below `root/`, has changed after `sinceNs`, on any node. `isOld` tells if a context has been idle
 * although its time is later. Rejects with LedgerError, or like `isOld`.
 */
export async function groupActivity(
  ledger: GroupLedger,
  root: string,
  sinceNs: bigint,
  isOld: (context: ContextInfo) => Promise<boolean>,
): Promise<GroupActivity> {
  let isComplete = true;
  for await (const { contexts, unanswered = [] } of pagesOf(ledger, root)) {
    isComplete &&= unanswered.length === 0;
    for (const context of contexts) {
      const atNs = context.head.appendedAtNs;
      if (atNs <= sinceNs || (await isOld(context)) || (await isBeingErased(ledger, context))) continue;
      return { kind: "active", atNs };
    }
  }
  return { kind: isComplete ? "idle" : "unknown" };
}

async function* pagesOf(ledger: GroupLedger, root: string): AsyncGenerator<ContextPage, void> {
  const first = await ledger.list({ prefix: root, startAfter: "", limit: 1 });
  yield { ...first, contexts: first.contexts.filter(({ contextId }) => contextId === root) };
  for (let startAfter: string | undefined = ""; startAfter !== undefined;) {
    const page = await ledger.list({ prefix: `${root}/`, startAfter, limit: limits.listContextsMax });
    yield page;
    startAfter = page.more ? page.contexts.at(-1)?.contextId : undefined;
  }
}

/** A context stays on lists, with the time of its erasure record, until the erasure is carried out. */
async function isBeingErased(ledger: GroupLedger, { contextId }: ContextInfo): Promise<boolean> {
  const { entries } = await ledger.get({
    contextId,
    key: "",
    afterSequence: 0n,
    minSequence: 0n,
    resumeToken: new Uint8Array(0),
    limit: 1,
    maxBytes: limits.readPageBytes,
    newestFirst: true,
  });
  return entries.some((row) => {
    const erasure = erasureIn(row);
    return erasure?.isWhole === true && erasure.to === row.sequence - 1;
  });
}
