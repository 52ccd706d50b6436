import type { ConversationPort } from "../../../readers/conversation.ts";
import { ConversationReader } from "../../../readers/formats/conversation-reader.ts";
import type { FormatReader, StoredValue } from "../../../readers/formats/format-reader.ts";
import type { Part } from "../parts.ts";

/** Gives `visit` the spans and log records of a part in their stored order, split ones whole. It keeps none of them. */
export async function visitRecords(
  outlines: ConversationPort,
  { contextId, ranges }: Part,
  visit: (record: StoredValue) => void,
): Promise<void> {
  const format: FormatReader = {
    keptBytes: 0,
    add(value) {
      if (value.key === "span" || value.key === "log") visit(value);
      return "read";
    },
    history: () => ({ messages: [] }),
  };
  const reader = new ConversationReader(() => format);
  const ascending = ranges?.toSorted((a, b) => Number(a.from - b.from)) ?? [{ from: 1n, to: undefined }];
  for (const { from, to } of ascending)
    for await (const entry of outlines.entries(contextId, from - 1n)) {
      reader.add(entry);
      if (entry.sequence === to) break;
    }
}
