import type { ConversationReader } from "./conversation-reader.ts";
import { type Format, readerOf } from "./recognise.ts";

export function openReader(format: Format): Promise<ConversationReader> {
  return Promise.resolve(readerOf(format));
}
