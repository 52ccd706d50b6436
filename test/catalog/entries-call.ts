/**
 * A call on a ledger in memory that has given entries.
 *
 * @module
 */

import type { ReadingCall } from "../../src/readers/ledger-port.ts";
import { reservedMetadataPrefix } from "../../src/core/entry.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { appendBatch } from "../support/ledger-world.ts";

export function callOn(ledger: ReadingCall["ledger"], more: Partial<ReadingCall> = {}): ReadingCall {
  return { ledger, pause: () => undefined, hold() {}, ...more };
}

export async function storeEntries(
  ledger: Ledger,
  contexts: Iterable<[string, readonly Entry[]]>,
): Promise<void> {
  for (const [contextId, entries] of contexts) {
    const inputs = entries.map(({ key, payload, metadata }) => ({
      key: key || "erased",
      payload,
      metadata: Object.entries(metadata).filter(([name]) => !name.startsWith(reservedMetadataPrefix)),
    }));
    for (let at = 0; at < inputs.length; at += 100)
      await appendBatch(ledger, contextId, inputs.slice(at, at + 100));
  }
}
