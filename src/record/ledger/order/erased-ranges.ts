import { isTombstone } from "../../../core/erasure.ts";
import type { EntryRange, FollowEvent } from "./follow-port.ts";

/**
 * Returns the events of a follower with a key: tombstones, which have lost their keys, become `erased` events. Those between two
 * other events are joined where their sequences are adjacent. `cursor` is the follower's before the first event.
 */
export function withErasedRanges(events: readonly FollowEvent[], cursor: string): FollowEvent[] {
  const result: FollowEvent[] = [];
  let ranges: { -readonly [Field in keyof EntryRange]: EntryRange[Field] }[] = [];
  const lastRanges = new Map<string, (typeof ranges)[number]>();
  const flush = (end: string): void => {
    // Contexts interleave, so a cursor may pass them only when all were told.
    const start = result.at(-1)?.cursor ?? cursor;
    for (const range of ranges)
      result.push({ news: { kind: "erased", ...range }, cursor: range === ranges.at(-1) ? end : start });
    ranges = [];
    lastRanges.clear();
  };
  let passed = cursor;
  for (const event of events) {
    const { news } = event;
    if (news.kind === "entry" && isTombstone(news.entry)) {
      const { contextId, entry } = news;
      const last = lastRanges.get(contextId);
      if (last?.through === entry.sequence - 1) last.through = entry.sequence;
      else {
        const range = { contextId, after: entry.sequence - 1, through: entry.sequence };
        ranges.push(range);
        lastRanges.set(contextId, range);
      }
    } else {
      if (ranges.length > 0) flush(passed);
      result.push(event);
    }
    passed = event.cursor;
  }
  flush(passed);
  return result;
}
