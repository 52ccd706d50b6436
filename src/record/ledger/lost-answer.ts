/**
 * What became of a commit that the store never answered.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { type Gathered, headsAfter } from "./commit-unit.ts";
import { type Store, StoreError } from "./store-port.ts";

/** How long to wait for a store that restarts. */
const recoveryMsMax = 30_000;
const recoveryRetryMs = 20;

type Reads = Pick<Store, "head" | "contentHashes">;

/** Tells whether all of a commit is known to be in the store. */
export async function wasWritten(commit: Gathered, store: Reads, clock: Clock): Promise<boolean> {
  const giveUpMs = clock.monotonicMs() + recoveryMsMax;
  for (;;) {
    try {
      return await isStored(commit, store);
    } catch (error) {
      if (!(error instanceof StoreError) || clock.monotonicMs() >= giveUpMs) return false;
    }
    await new Promise<void>((resolve) => clock.after(recoveryRetryMs, resolve));
  }
}

async function isStored(commit: Gathered, store: Reads): Promise<boolean> {
  const after = headsAfter(commit);
  for (const [state, to] of after) {
    const head = await store.head(state.id);
    const last = commit.changes.get(state)?.rows.at(-1);
    if (head?.log !== to?.log) return false;
    if (head === undefined || last === undefined) {
      if (head?.latest !== to?.latest) return false;
      continue;
    }
    if (head.latest < (to?.latest ?? 0)) return false;
    // The place may hold the entry of another writer.
    if (!sameBytes(await store.contentHashes(last.log, last.sequence, 1), last.contentHash)) return false;
  }
  return after.size > 0;
}
