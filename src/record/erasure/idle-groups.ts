import { entryOf, erasureIn } from "../../core/erasure.ts";
import { limits } from "../../core/limits.ts";
import { type ContextInfo, type ContextPage, getDefaults, type LedgerApi } from "../ledger/ledger-api.ts";
import type { StoredEntry } from "../ledger/store-port.ts";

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
  // Heads and the marks of erased contexts have no checksum, so they can only say that a group is active. Its entries say that it is idle.
  const byHeads = await activityOf(pagesOf(ledger, root, false), async (context) =>
    context.head.appendedAtNs > sinceNs ? await activeAt(context) : undefined,
  );
  return byHeads.kind === "idle" ? await activityOf(pagesOf(ledger, root, true), activeAt) : byHeads;

  async function activeAt(context: ContextInfo): Promise<bigint | undefined> {
    const last = { limit: 1, maxBytes: limits.readPageBytes, newestFirst: true };
    const [newest] = (await ledger.get({ ...getDefaults, contextId: context.contextId, ...last })).entries;
    if (newest !== undefined && isWholeErasure(newest)) return undefined;
    const entryNs = (newest && entryOf(newest)?.appendedAtNs) ?? 0n;
    const atNs = entryNs > context.head.appendedAtNs ? entryNs : context.head.appendedAtNs;
    return atNs <= sinceNs || (await isOld(context)) ? undefined : atNs;
  }
}

async function activityOf(
  pages: AsyncIterable<ContextPage>,
  activeAt: (context: ContextInfo) => Promise<bigint | undefined>,
): Promise<GroupActivity> {
  let isComplete = true;
  for await (const { contexts, unanswered = [] } of pages) {
    isComplete &&= unanswered.length === 0;
    for (const context of contexts) {
      const atNs = await activeAt(context);
      if (atNs !== undefined) return { kind: "active", atNs };
    }
  }
  return { kind: isComplete ? "idle" : "unknown" };
}

async function* pagesOf(
  ledger: GroupLedger,
  root: string,
  withErased: boolean,
): AsyncGenerator<ContextPage, void> {
  const terms = { withErased, asksAllNodes: true };
  const first = await ledger.list({ prefix: root, startAfter: "", limit: 1, ...terms });
  yield { ...first, contexts: first.contexts.filter(({ contextId }) => contextId === root) };
  for (let startAfter: string | undefined = ""; startAfter !== undefined;) {
    const page = await ledger.list({
      prefix: `${root}/`,
      startAfter,
      limit: limits.listContextsMax,
      ...terms,
    });
    yield page;
    startAfter = page.more ? page.contexts.at(-1)?.contextId : undefined;
  }
}

/** An erased context has the time of its erasure record, and stays on lists until the erasure is carried out. */
function isWholeErasure(row: StoredEntry): boolean {
  const erasure = erasureIn(row);
  return erasure?.isWhole === true && erasure.to === row.sequence - 1;
}
