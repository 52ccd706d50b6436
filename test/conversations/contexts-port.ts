import type { ConversationPort } from "../../src/readers/conversation.ts";
import { LedgerError } from "../../src/core/errors.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";

export interface CountingPort extends ConversationPort {
  /** The number of entries that were taken. */
  taken: number;
}

/** Like a server, it refuses to read the `denied` contexts and does not list them. */
export function portOf(
  contexts: ReadonlyMap<string, readonly Entry[]>,
  denied: readonly string[] = [],
): CountingPort {
  return {
    taken: 0,
    async *entries(contextId, after) {
      if (denied.includes(contextId))
        throw new LedgerError("PERMISSION_DENIED", `no scope for ${contextId}`, { reason: "SCOPE_MISSING" });
      for await (const entry of contexts.get(contextId)?.slice(Number(after)) ?? []) {
        this.taken += 1;
        yield entry;
      }
    },
    async *contexts(prefix) {
      for await (const id of [...contexts.keys()].toSorted())
        if (id.startsWith(prefix) && !denied.includes(id)) yield id;
    },
  };
}
