/**
 * Cleans indexes and files once for all parts of an erasure, and holds their results back until then.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import {
  type ContextErasure,
  ContextErasureSchema,
  PendingNodeSchema,
} from "../../gen/converge/ledger/v1/erasure_pb.ts";
import type { Erasure, ErasureStep } from "./request.ts";

/** A larger erasure cleans up after so many, which bounds its memory and tells its progress. */
const heldResultsMax = 4096;

/**
 * Yields each result after its clean-up, also before a failure. Until then an event without a result marks the step, after which other
 * erasures may take their turn. Returns false if a result is pending.
 */
export async function* cleanedUp(
  erasure: Erasure,
  results: AsyncIterable<ContextErasure>,
): AsyncGenerator<ErasureStep, boolean> {
  const held: ContextErasure[] = [];
  let isFinished = true;
  async function* release(): AsyncGenerator<ErasureStep, void> {
    yield* cleanUp(erasure, held);
    isFinished &&= !held.some(isPending);
    for (const value of held.splice(0)) yield { case: "erasure", value };
  }
  try {
    for await (const result of results) {
      const isDue = held.push(result) >= heldResultsMax || erasure.port.series?.owesCleanUp !== true;
      if (isDue) yield* release();
      else yield { case: "erasure", value: create(ContextErasureSchema, { contextId: result.contextId }) };
    }
  } catch (error) {
    yield* release();
    throw error;
  }
  yield* release();
  return isFinished;
}

/** Marks the results whose clean-up has failed. */
async function* cleanUp(
  { port, notePending }: Erasure,
  results: readonly ContextErasure[],
): AsyncGenerator<ErasureStep, void> {
  if (port.series?.owesCleanUp !== true) return;
  const cleaning = port.series.cleanUp(port.signal);
  yield { case: "pause", until: cleaning };
  const unfinished = await cleaning;
  for (const { contextId, result } of results) {
    const pending = unfinished.get(contextId);
    if (pending === undefined || result === undefined || result.pending.length > 0) continue;
    result.pending = pending.map((node) => create(PendingNodeSchema, node));
    await notePending?.({ contextId, sequence: Number(result.recordSequence) });
  }
  // Notes and feedback have no results of their own.
  if (!results.some(isPending))
    for (const { why } of [...unfinished.values()].flat())
      port.gaps.add(`the server has not finished the erasure (${why}); repeat it`);
}

function isPending({ result }: ContextErasure): boolean {
  return result !== undefined && result.pending.length > 0;
}
