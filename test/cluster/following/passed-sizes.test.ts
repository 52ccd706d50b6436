import { expect, test } from "bun:test";
import { passedSizes, searchedPositions } from "../../../src/cluster/following/passed-sizes.ts";
import type { ChangePage, ChangeRange } from "../../../src/record/ledger/store-port.ts";
import { appendMany, ledgerWorld } from "../../support/ledger-world.ts";

test("the size of a context at a position is found near it, and is unknown otherwise", async () => {
  const { ledger } = ledgerWorld();
  const contextIds = ["long ago", "just before", "across", "just after", "much later", "elsewhere"];
  for (const contextId of contextIds.slice(0, -1)) await appendMany(ledger, contextId, 5);
  const position = 3 * searchedPositions;
  const all = [
    { position: 5, contextId: "long ago", after: 0, through: 5 },
    { position: position - 10, contextId: "just before", after: 0, through: 4 },
    { position: position + 2, contextId: "across", after: 0, through: 5 },
    { position: position + 10, contextId: "just after", after: 2, through: 5 },
    { position: 2 * position, contextId: "much later", after: 1, through: 5 },
  ];
  const end = 2 * position;
  const { parts } = ledger.order;
  parts.store.changes = async ({ after, limit }: ChangeRange): Promise<ChangePage> => {
    const searched = Math.min(end, after + limit);
    return { changes: all.filter((one) => one.position > after && one.position <= searched), searched, end };
  };
  const bounds = async (at: number): Promise<string[]> =>
    (await passedSizes(parts, { position: at, prefix: "" }, contextIds)).map(
      ({ least, most }) => `${least}-${most}`,
    );
  expect(await bounds(position)).toEqual(["0-Infinity", "4-4", "3-3", "2-2", "0-Infinity", "0-0"]);
  expect(await bounds(10)).toEqual(["5-5", "0-0", "0-0", "0-0", "0-0", "0-0"]);
  expect(await bounds(end - 10)).toEqual(["5-5", "5-5", "5-5", "5-5", "1-1", "0-0"]);
});
