import type { Writes } from "../../record/access/guarded-ledger.ts";
import { assert } from "../../core/assert.ts";
import type { AppendInput } from "../../core/validate.ts";
import type { AppendTerms } from "../../record/ledger/ledger-api.ts";
import { type LinkParts, Linking } from "./linking.ts";

/**
 * Returns the writes of one caller, which reach `writes` with their causes looked up. The caller's later appends to a context wait
 * for that, and so stay in order.
 */
export function linkedWrites(parts: LinkParts, writes: Writes): Writes {
  /** By context. Resolves when the newest append that waits here has been passed on, or refused. */
  const waiting = new Map<string, Promise<void>>();

  async function inOrder<Result>(
    contextId: string,
    inputs: readonly AppendInput[],
    terms: AppendTerms,
    append: (linked: readonly AppendInput[]) => Promise<Result>,
  ): Promise<Result> {
    const share = parts.pools.takeWaiting(parts.caller, inputs);
    const linking = new Linking(parts, contextId, terms.timeoutMs);
    const earlier = waiting.get(contextId);
    const passed = Promise.withResolvers<void>();
    waiting.set(contextId, passed.promise);
    let appending: Promise<Result>;
    try {
      const linked = inputs.some(hasCauses) ? linking.link(inputs) : inputs;
      await Promise.allSettled([linked, earlier]);
      const ready = await linked;
      linking.checkStillWanted();
      appending = append(ready);
    } finally {
      share.close();
      passed.resolve();
      if (waiting.get(contextId) === passed.promise) waiting.delete(contextId);
    }
    return await appending.catch((error: unknown) => {
      throw linking.explained(error);
    });
  }

  const isFree = (contextId: string): boolean => waiting.size === 0 || !waiting.has(contextId);
  return {
    append: (contextId, input, terms) =>
      !hasCauses(input) && isFree(contextId)
        ? writes.append(contextId, input, terms)
        : inOrder(contextId, [input], terms, ([linked]) => {
            assert(linked !== undefined, "an input stays one");
            return writes.append(contextId, linked, terms);
          }),
    appendBatch: (contextId, inputs, terms) =>
      !inputs.some(hasCauses) && isFree(contextId)
        ? writes.appendBatch(contextId, inputs, terms)
        : inOrder(contextId, inputs, terms, (linked) => writes.appendBatch(contextId, linked, terms)),
    load: (input, chunks) => writes.load(input, chunks),
  };
}

function hasCauses({ causes }: AppendInput): boolean {
  return causes !== undefined && causes.length > 0;
}
