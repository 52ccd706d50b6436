/**
 * Answers walks along causes and effects. Every entry is read from the ledger with the caller's rights.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import { readableParts } from "../../record/access/readable-list.ts";
import { onContext } from "../../record/access/scopes.ts";
import { limits } from "../../core/limits.ts";
import { shares } from "../../core/memory-shares.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { checkContextId } from "../../core/validate.ts";
import type { EntryIndex } from "../../indexes/search/index-port.ts";
import type { KeptReaders } from "../../readers/kept-readers.ts";
import type { NameSource } from "../../record/own-contexts/name-source.ts";
import { RunningCalls } from "../search/running-calls.ts";
import { Turns } from "../../system/tasks/turns.ts";
import { WalkGraph } from "./walk-graph.ts";
import type { WalkRequest, WalkResult } from "./walk-port.ts";
import { WalkReader } from "./walk-reader.ts";
import { walkToCauses } from "./walk-to-causes.ts";
import { walkToEffects } from "./walk-to-effects.ts";
import type { ReadingThreads } from "../../readers/threads/reading-threads.ts";
import { contextsOf } from "../../record/access/read-log.ts";

export interface WalkerParts {
  readonly index: EntryIndex;
  readonly readers?: KeptReaders | undefined;
  readonly threads?: ReadingThreads | undefined;
  readonly attributeNames?: NameSource | undefined;
  readonly clock: Pick<Clock, "yield" | "monotonicMs">;
}

export class Walker {
  readonly #parts: WalkerParts;
  readonly #running = new RunningCalls(shares.walks, "walks along causes");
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
    return await this.#running.run(pass.caller, signal, async (ended) => {
      const { index, readers, threads, attributeNames } = this.#parts;
      const clock = this.#turns.clockOf(pass.caller);
      const graph = new WalkGraph(depth, limit, request.hold);
      const reader = new WalkReader({
        ...request,
        pass,
        readers,
        threads,
        attributeNames,
        clock,
        graph,
        signal: ended,
      });
      const first = await reader.first(request);
      if (request.effects) {
        const scope = { contexts: readableParts(pass, { id: "", isPrefix: true }), holder: pass.caller };
        await walkToEffects({ graph, reader, index, scope, signal: ended }, first);
      } else await walkToCauses(graph, reader, first);
      const result = graph.result();
      pass.reads
        ?.of("WalkCauses")
        ?.gives(contextsOf(result.entries.filter(({ summary }) => summary !== undefined)));
      return result;
    });
  }
}

function checkRange(field: string, value: number, limit: number): number {
  if (Number.isInteger(value) && value >= 1 && value <= limit) return value;
  const facts = { field, value, limit, remedy: `give a whole number from 1 to ${limit}` };
  throw refused("PARAMETER_INVALID", `${field} is ${value}, not between 1 and ${limit}`, facts);
}
