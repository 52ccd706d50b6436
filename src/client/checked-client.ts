/**
 * The client that programs get: a call does all that its arguments say, or throws.
 *
 * @module
 */

import { silentNodesGap } from "../core/parsed-sentences.ts";
import { refused } from "../core/reasons.ts";
import { checkedCalls } from "./checked-calls.ts";
import type { LedgerClient } from "./ledger-client.ts";
import { callTable, newEntry } from "./option-rules.ts";
import type { NewValue } from "./split-value.ts";

export function checkedClient(client: LedgerClient): LedgerClient {
  const calls: LedgerClient = {
    ...client,
    list: (options) => client.list({ ...options, onUnanswered: options?.onUnanswered ?? refuseUnanswered }),
    // The table has checked an array as a whole.
    putBatch: (contextId, values, options) =>
      client.putBatch(contextId, Array.isArray(values) ? values : checkedValues(values), options),
  };
  return checkedCalls(calls, callTable);
}

function refuseUnanswered(nodes: readonly string[]): never {
  throw refused("SCAN_INCOMPLETE", silentNodesGap(nodes, "contexts may be missing"), {
    remedy: "retry later, or pass onUnanswered to accept that",
  });
}

function* checkedValues(values: Iterable<NewValue>): Generator<NewValue, void> {
  for (const value of values) {
    newEntry(value, "an entry", "putBatch");
    yield value;
  }
}
