/**
 * Answers walks along causes and effects. Every entry is read from the ledger with the caller's rights.
 *
 * @module
 */

import type { Pass } from "../access/pass.ts";
import { readableParts } from "../access/readable-list.ts";
import { onContext } from "../access/scopes.ts";
import { limits } from "../core/limits.ts";
import { shares } from "../core/memory-shares.ts";
import type { Clock } from "../core/ports.ts";
import { refused } from "../core/reasons.ts";
import { SharedPool } from "../core/shared-pool.ts";
import { checkContextId } from "../core/validate.ts";
import type { EntryIndex } from "../search/index-port.ts";
import { withShare } from "../search/with-share.ts";
import { Turns } from "../tasks/turns.ts";
import { WalkGraph } from "./walk-graph.ts";
import type { WalkRequest, WalkResult } from "./walk-port.ts";
import { WalkReader } from "./walk-reader.ts";
import { walkToCauses } from "./walk-to-causes.ts";
import { walkToEffects } from "./walk-to-effects.ts";

export interface WalkerParts {
  readonly index: EntryIndex;
  readonly clock: Pick<Clock, "yield" | "monotonicMs">;
}

export class Walker {
  readonly #parts: WalkerParts;
  readonly #running = new SharedPool(shares.walks);
  readonly #turns: Turns;

  constructor(parts: WalkerParts) {
    this.#parts = parts;
    this.#turns = new Turns(parts.clock);
  }

  /** Rejects with LedgerError. */
  async walk(pass: Pass, request: WalkRequest, signal: AbortSignal): Promise<WalkResult> {
    checkContextId(request.contextId);
    pass.demand(onContext("read", request.contextId));
    checkRange("sequence", request.sequence, limits.sequenceMax);
    const depth = checkRange("depth", request.depth || limits.walkDepthDefault, limits.walkDepthMax);
    const limit = checkRange("limit", request.limit || limits.walkEntriesDefault, limits.walkEntriesMax);
    return await withShare(
      { pool: this.#running, holder: pass.caller, overloaded },
      signal,
      async (ended) => {
        const { index } = this.#parts;
        const clock = this.#turns.clockOf(pass.caller);
        const graph = new WalkGraph(depth, limit, request.hold);
        const reader = new WalkReader({ ...request, pass, clock, graph, signal: ended });
        const first = await reader.first(request);
        if (request.effects) {
          const scope = { contexts: readableParts(pass, { id: "", isPrefix: true }), holder: pass.caller };
          await walkToEffects({ graph, reader, index, scope, signal: ended }, first);
        } else await walkToCauses(graph, reader, first);
        return graph.result();
      },
    );
  }
}

function checkRange(field: string, value: number, limit: number): number {
  if (Number.isInteger(value) && value >= 1 && value <= limit) return value;
  const facts = { field, value, limit, remedy: `give a whole number from 1 to ${limit}` };
  throw refused("PARAMETER_INVALID", `${field} is ${value}, not between 1 and ${limit}`, facts);
}

function overloaded(): Error {
  const facts = { limit: shares.walks, remedy: "retry later", retryAfterMs: 500 };
  return refused("OVERLOADED", "the server has too many walks along causes under way", facts);
}
