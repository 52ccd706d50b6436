import { repeatingSpans } from "../../readers/formats/otel/calls.ts";
import { factsOf } from "../../readers/formats/otel/span.ts";
import type { SpanFacts } from "../../readers/formats/otel/span-facts.ts";
import { telemetryRecordOf } from "../../readers/formats/otel/telemetry-record.ts";
import { pageEntriesMax, type SelectionReader, type Unread } from "./selection-reader.ts";

const spanBytes = 1024;

/** Returns the sequences of a context's spans whose tokens another matching span has too. Either may have arrived first. */
export async function repeatedUsageIn(
  { contextId, through }: Unread,
  reader: SelectionReader,
): Promise<Set<number>> {
  const spans: (SpanFacts & { readonly sequence: number })[] = [];
  let unread: Unread | undefined = { contextId, after: 0, through };
  while (unread !== undefined) {
    const { entries, rest } = await reader.page(unread, pageEntriesMax, "span");
    for (const { entry } of entries) {
      if (reader.slot.mustPause) await reader.slot.pause();
      const record = telemetryRecordOf(entry);
      if (record === undefined) continue;
      const facts = factsOf(record, entry.appendedAtNs);
      // A span that is not counted only links its parent and its children.
      const isCounted = facts.tokens !== undefined && (await reader.matches(entry));
      spans.push({ ...facts, sequence: entry.sequence, ...(!isCounted && { kind: "other" }) });
    }
    reader.slot.hold("steps", spans.length * spanBytes);
    unread = rest;
  }
  return new Set(Array.from(repeatingSpans(spans), ({ sequence }) => sequence));
}
