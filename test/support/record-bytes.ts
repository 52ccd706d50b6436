import { type Entry, recordHeader } from "../../src/core/entry.ts";
import { utf8Length } from "../../src/core/utf8.ts";

/** Returns the size of the record of an entry. */
export function recordBytes(contextId: string, { id, key, metadata }: Omit<Entry, "payload">): number {
  const numbers = 3 * 8 + 4 + 8 + 32;
  let bytes = recordHeader.length + textBytes(contextId) + textBytes(id) + textBytes(key) + numbers;
  for (const [name, value] of metadata) bytes += textBytes(name) + textBytes(value);
  return bytes;
}

/** A text with its length in front. */
function textBytes(text: string): number {
  return 4 + utf8Length(text);
}
