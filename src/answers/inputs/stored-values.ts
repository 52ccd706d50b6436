import type { ConversationPort } from "../../readers/conversation.ts";
import type { StoredValue } from "../../readers/formats/format-reader.ts";
import { valueReader } from "../../readers/formats/value-reader.ts";

/** Returns the values that lie within these entries, a split one whole. Erased ones are left out. */
export async function valuesBetween(
  port: ConversationPort,
  contextId: string,
  { first, last }: { readonly first: bigint; readonly last: bigint },
): Promise<StoredValue[]> {
  const values: StoredValue[] = [];
  const reader = valueReader((value) => values.push(value));
  for await (const entry of port.entries(contextId, first - 1n)) {
    if (entry.sequence <= last) reader.add(entry);
    if (entry.sequence >= last) break;
  }
  return values;
}
