import type { LedgerClient } from "../client/ledger-client.ts";
import { defined } from "../core/defined.ts";
import { type ConversationPort, type PortOptions, sampleEntries } from "./conversation.ts";

export function clientPort(
  client: Pick<LedgerClient, "get" | "list">,
  options: PortOptions = {},
): ConversationPort {
  const how = defined({ signal: options.signal });
  return {
    async *entries(contextId, after) {
      const first = await Array.fromAsync(client.get(contextId, { ...how, after, limit: sampleEntries }));
      yield* first;
      const last = first[sampleEntries - 1];
      if (last !== undefined) yield* client.get(contextId, { ...how, after: last.sequence });
    },
    async *contexts(prefix) {
      for await (const { contextId } of client.list({ ...options, prefix })) yield contextId;
    },
  };
}
