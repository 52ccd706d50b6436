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
} from "../../../gen/converge/ledger/v1/erasure_pb.ts";
import { halvesContextId } from "../../../core/own-contexts.ts";
import { feedbackOwnerOf } from "../../../readers/feedback/contexts.ts";
import type { Erasure } from "../model/port.ts";
import type { ErasureStep } from "../model/request.ts";

/** Bounds the memory of a large erasure. */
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
      if (held.push(result) >= heldResultsMax || erasure.port.series.isCleanUpDue) yield* release();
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
  erasure: Erasure,
  results: readonly ContextErasure[],
): AsyncGenerator<ErasureStep, void> {
  const { port, notePending } = erasure;
  const cleaning = port.series.cleanUp(port.signal);
  yield { case: "pause", until: cleaning };
  const { unfinished, earlierFailure } = await cleaning;
  port.signal.throwIfAborted();
  const byContext = Map.groupBy(results, ({ contextId }) => contextId);
  for (const [contextId, { sequence, pending }] of unfinished) {
    // Feedback that has gone with its context has no result of its own. Neither have links, or the parts beside a failure.
    const told = byContext.get(contextId) ?? byContext.get(feedbackOwnerOf(contextId) ?? contextId);
    if (told?.every(isPending) === true) continue;
    for (const { result } of told ?? [])
      if (result?.pending.length === 0)
        result.pending = pending.map((node) => create(PendingNodeSchema, node));
    if (contextId !== halvesContextId) await notePending?.({ contextId, sequence });
    if (told === undefined)
      for (const { why } of pending)
        port.gaps.add(`the server has not finished (${why}); repeat the erasure`);
  }
  if (earlierFailure !== undefined && unfinished.size === 0)
    port.gaps.add(`earlier attempts could not be checked (${earlierFailure}); repeat the erasure`);
}

function isPending({ result }: ContextErasure): boolean {
  return result !== undefined && result.pending.length > 0;
}
