import type { LedgerClient } from "../client/ledger-client.ts";
import { nameTableOf, type NameTable } from "../core/attribute-names.ts";
import { defined } from "../core/defined.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import { serviceNamesOf } from "./attribute-names/name-messages.ts";
import { translateDenial, translatingDenial } from "./client-denial.ts";
import { type ConversationPort, type PortOptions, sampleEntries } from "./conversation.ts";

export function clientPort(
  client: Pick<LedgerClient, "get" | "list" | "attributes">,
  options: PortOptions = {},
): ConversationPort {
  const how = defined({ signal: options.signal });
  const tables = new Map<string, Promise<NameTable>>();
  const fetchNames = async (context: string): Promise<NameTable> =>
    nameTableOf((await client.attributes.ofContext(context, how).catch(translateDenial)).map(serviceNamesOf));
  return {
    attributeNames(contextId) {
      const prefix = tracePrefixOf(contextId);
      const key = prefix === undefined ? contextId : `${prefix}traces/`;
      // The next trace may be one that the caller may read.
      const table = tables.get(key)?.catch(() => fetchNames(contextId)) ?? fetchNames(contextId);
      tables.set(key, table);
      return table;
    },
    async *entries(contextId, after) {
      const first = await Array.fromAsync(
        translatingDenial(client.get(contextId, { ...how, after, limit: sampleEntries })),
      );
      yield* first;
      const last = first[sampleEntries - 1];
      if (last !== undefined)
        yield* translatingDenial(client.get(contextId, { ...how, after: last.sequence }));
    },
    async *contexts(prefix) {
      for await (const { contextId } of translatingDenial(client.list({ ...options, prefix })))
        yield contextId;
    },
  };
}
