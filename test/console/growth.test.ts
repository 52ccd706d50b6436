import { expect, test } from "bun:test";
import { withGrowth } from "../../console/contexts/growth.ts";
import type { ContextInfo } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";

function listingOf(...rows: (readonly [id: string, sequence: bigint, timeNs: bigint])[]): {
  contexts: ContextInfo[];
} {
  const contexts = rows.map(
    ([contextId, latestSequence, lastAppendedAtNs]) =>
      ({ contextId, latestSequence, lastAppendedAtNs }) as ContextInfo,
  );
  return { contexts };
}

test("an old context that moves up into a page is not active", () => {
  const before = withGrowth(listingOf(["quiet", 1n, 20n], ["grown", 1n, 10n]), undefined);
  const after = listingOf(["new", 1n, 40n], ["grown", 2n, 30n], ["quiet", 1n, 20n], ["old", 1n, 5n]);
  const { grewMs, contexts } = withGrowth(after, before);
  expect(contexts.map(({ contextId }) => grewMs.get(contextId) !== 0)).toEqual([true, true, false, false]);
});
