import { expect } from "bun:test";
import type { ChangeRange, Store } from "../../src/record/ledger/store-port.ts";

/** Follows the order to its end, and returns the entries as CONTEXT@SEQUENCE. Without a prefix, positions must have no gap. */
export async function entriesInOrder(
  store: Pick<Store, "changes">,
  { after = 0, prefix = "", limit = 1000 }: Partial<ChangeRange> = {},
): Promise<string[]> {
  const entries: string[] = [];
  for (let cursor = after; ;) {
    const { changes, searched, end } = await store.changes({ after: cursor, prefix, limit });
    expect(changes.length).toBeLessThanOrEqual(limit);
    for (const { position, contextId, after: before, through } of changes) {
      for (
        let sequence = Math.max(before, through - (position - cursor)) + 1;
        sequence <= through;
        sequence += 1
      )
        entries.push(`${contextId}@${sequence}`);
      if (prefix === "") expect(position).toBe(after + entries.length);
    }
    if (searched >= end) return entries;
    expect(searched).toBeGreaterThan(cursor);
    cursor = searched;
  }
}
