import { idOf } from "../../../adapters/names.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { percentDecoded } from "../../../readers/formats/values.ts";

/** Returns the id that the application gave a conversation, or the end of the context's id if that has only its hash. */
export function nameIn(contextId: string): string {
  const segment = conversationSegmentOf(contextId);
  // The receiver of traces encodes fewer characters than the adapters do.
  return idOf(segment) ?? percentDecoded(segment);
}

/** Returns the id up to its last slash. */
export function folderOf(contextId: string): string {
  return contextId.slice(0, contextId.lastIndexOf("/") + 1);
}

/** Names the first five for a message, and counts the rest. */
export function someOf(names: readonly string[], separator = ", "): string {
  const distinct = [...new Set(names)];
  return (
    distinct.slice(0, 5).join(separator) + (distinct.length > 5 ? ` and ${distinct.length - 5} more` : "")
  );
}

export function overlap(prefix: string, other: string): boolean {
  return prefix.startsWith(other) || other.startsWith(prefix);
}
