/**
 * The lists that have recent traces. The spans of a trace come in several requests, each of which would append the same pointers.
 *
 * @module
 */

import type { Delivered } from "../../answers/erasure/late/late-records.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import { listsOf } from "./layout.ts";

interface Listing {
  /** The last entry of the trace that this server has appended. */
  readonly size: number;
  readonly lists: ReadonlySet<string>;
  readonly rollbacks: number;
}

const tracesMax = 4096;

export class ListedTraces {
  readonly #ledger: Pick<LedgerApi, "rollbacks">;
  readonly #listings = new Map<string, Listing>();

  constructor(ledger: Pick<LedgerApi, "rollbacks">) {
    this.#ledger = ledger;
  }

  /** Begins a request. Returns what to call with its traces once all their pointers are written. */
  begin(): (traces: readonly Delivered[]) => void {
    const rollbacks = this.#rollbacks;
    return (traces) => {
      if (this.#listings.size >= tracesMax) this.#listings.clear();
      for (const trace of traces) {
        const [lists, size] = [listsOf(trace), trace.written.at(-1)?.sequence];
        if (size === undefined || lists.size === 0) continue;
        const all = lists.union(this.#listsBefore(trace));
        this.#listings.set(trace.contextId, { size, lists: all, rollbacks });
      }
    };
  }

  /** True if all lists of its records are known to have the trace. */
  has(trace: Delivered): boolean {
    return listsOf(trace).isSubsetOf(this.#listsBefore(trace));
  }

  /** Nothing is known after a retry, an erasure, another writer's entry or a failover with a loss. */
  #listsBefore({ contextId, written: [first], isOvertaken }: Delivered): ReadonlySet<string> {
    const known = this.#listings.get(contextId);
    const follows = known?.rollbacks === this.#rollbacks && first?.sequence === known.size + 1;
    return follows && !isOvertaken ? known.lists : new Set();
  }

  get #rollbacks(): number {
    return this.#ledger.rollbacks?.() ?? 0;
  }
}
