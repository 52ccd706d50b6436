import type { ContextState } from "../../record/ledger/context-state.ts";
import type { LedgerInside } from "../../record/ledger/ledger.ts";
import type { SignedHead } from "../../record/ledger/store-port.ts";
import { emptyRoot } from "../../core/merkle/tree-profile.ts";
import { firstGeneration } from "../../core/tlog/origin.ts";

/**
 * Takes entries out of a context, all of it if `after` is undefined, so that nobody is told two histories under one origin: if
 * something was signed of what goes, or is in the log of logs, its checkpoints begin a new generation, which `write` is to put in the
 * same commit. Nothing of the context is signed or logged meanwhile. `wasSeen` says if some of it could be seen. Rejects with what
 * `write` does.
 */
export async function removing(
  { proofs, hasher }: Pick<LedgerInside, "proofs" | "hasher">,
  state: ContextState,
  { after, wasSeen }: { readonly after: number | undefined; readonly wasSeen: boolean },
  write: (signed: readonly SignedHead[]) => Promise<void>,
): Promise<void> {
  const { checkpoints, nodeLog } = proofs;
  const next = async (): Promise<number | undefined> => {
    const signed = await checkpoints.signed(state);
    const generation = signed?.generation ?? firstGeneration;
    // The newest size of the context that left this node in its generation.
    const size = Math.max(signed?.size ?? 0, await nodeLog.logged(state.id, generation));
    if (size > (after ?? 0)) return generation + 1;
    // A whole context may come again with another history: that it had a generation is remembered.
    return after === undefined && generation > firstGeneration ? generation : undefined;
  };
  await nodeLog.without(state.id, { waits: wasSeen }, () =>
    checkpoints.held(state, async () => {
      try {
        const generation = await next();
        const root = emptyRoot(hasher);
        await write(generation === undefined ? [] : [{ contextId: state.id, generation, size: 0, root }]);
      } finally {
        // Read again, whatever became of the commit.
        state.signed = undefined;
      }
    }),
  );
}
