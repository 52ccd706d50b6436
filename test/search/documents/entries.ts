import type { Entry } from "../../../src/core/entry.ts";
import { Matcher } from "../../../src/indexes/search/documents/matcher.ts";
import { Repeats } from "../../../src/indexes/search/documents/repeats.ts";
import type { Selection } from "../../../src/indexes/search/selection.ts";

/** Text and bytes are the payload as they are; any other value becomes JSON. */
export function entryWith(
  payload: unknown,
  key = "note",
  metadata: Record<string, string> = {},
  sequence = 1,
): Entry {
  const bytes =
    payload instanceof Uint8Array
      ? payload
      : Buffer.from(typeof payload === "string" ? payload : JSON.stringify(payload));
  return {
    id: "id",
    key,
    payload: bytes,
    sequence,
    appendedAtNs: 5n,
    lamport: 1n,
    metadata: Object.entries(metadata),
  };
}

export function selectionOf(given: Partial<Selection>): Selection {
  const contexts = { id: "", isPrefix: true };
  return { contexts, text: "", filters: [], sinceNs: undefined, untilNs: undefined, timeField: "", ...given };
}

/** Returns the excerpts of a search whose candidates come in this order. */
export function hitsOf(text: string, entries: readonly Entry[]): string[] {
  const matcher = new Matcher(selectionOf({ text }));
  const repeats = new Repeats(matcher.query);
  return entries.flatMap((entry) =>
    matcher.matches(entry) ? (repeats.take({ id: "context" }, entry, 200) ?? []) : [],
  );
}
