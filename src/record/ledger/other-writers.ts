/**
 * Keeps a ledger up to date with what other processes write to its store.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import type { LedgerError } from "../../core/errors.ts";
import type { LedgerInside } from "./ledger.ts";
import type { SequenceWaits } from "./sequence-waits.ts";
import type { StoreNews } from "./store-port.ts";

export function followOthers(ledger: LedgerInside, waits: SequenceWaits, onRollback: () => void): StoreNews {
  const { contexts, watches, proofs, loader, damage, verification, cache } = ledger;
  return {
    changed(contextId) {
      const state = contexts.peek(contextId);
      if (state !== undefined) state.isBehind = true;
      if (state !== undefined && (watches.watchersOf(state) > 0 || waits.has(state)))
        contexts.refreshSoon(state);
      else watches.announce(contextId);
    },
    async poll() {
      const awaited = [...watches.contexts(), ...waits.contexts()];
      await Promise.all(awaited.map((state) => contexts.refresh(state)));
    },
    erased(contextId) {
      cache.forget(contextId);
      // If the store is away, the load ends by itself.
      loader.abandonOvertaken(contextId).catch(() => {});
      // Watchers share the newest entries in memory.
      for (const state of contextId === undefined ? [...watches.contexts()] : [contexts.peek(contextId)])
        if (state !== undefined) watches.advanced(state, []);
    },
    damageChanged: () => damage.reload(),
    reconnected() {
      cache.forget(undefined);
      proofs.trees.forget();
      for (const state of contexts.all()) {
        state.isBehind = true;
        state.tree = undefined;
      }
    },
    rolledBack() {
      onRollback();
      this.reconnected();
      verification.interrupt();
      for (const state of contexts.all()) {
        state.cuts += 1;
        if (state.pins > 0) contexts.refreshSoon(state);
      }
      watches.endAll(historyInDoubt());
    },
  };
}

/** Returns the end of a watch that may have sent entries which are gone: its cursor tells when the client resumes. */
export function historyInDoubt(): LedgerError {
  return refused("WATCH_RESTARTED", "the server's database may have lost its newest entries");
}
