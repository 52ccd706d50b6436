import { ConversationReader } from "./conversation-reader.ts";
import type { FormatReader, StoredValue } from "./format-reader.ts";

/** Returns a reader that gives `visit` each value that is not erased, a split one whole. It keeps none of them. */
export function valueReader(visit: (value: StoredValue) => void): ConversationReader {
  const format: FormatReader = {
    keptBytes: 0,
    add(value) {
      visit(value);
      return "read";
    },
    history: () => ({ messages: [] }),
  };
  return new ConversationReader(() => format);
}
