import { expect, test } from "bun:test";
import { ConsumerPositions } from "../../src/record/copy/consumer-positions.ts";
import { noHashPrefix, OrderCursors, shortId } from "../../src/record/ledger/order/order-cursor.ts";

const cursors = new OrderCursors("");
const ledgerId = new Uint8Array(16);

/** A store of one context. Each change is its last position, and the context's head before and after it. */
function storeOf(
  id: number,
  ...rows: [number, number, number][]
): Parameters<typeof ConsumerPositions.read>[0] {
  const all = rows.map(([position, after, through]) => ({ contextId: "c", position, after, through }));
  const end = all.at(-1)?.position ?? 0;
  return {
    order: async () => ({ id: Uint8Array.of(id), end }),
    changes: async ({ after }) => ({
      changes: all.filter(({ position }) => position > after),
      searched: end,
      end,
    }),
    nodeId: async () => ledgerId,
    head: async () => undefined,
    contentHashes: async () => new Uint8Array(),
  };
}

function consumerAt(name: string, order: number, position: number) {
  const ids = { nodeId: shortId(ledgerId), orderId: shortId(Uint8Array.of(order)) };
  const cursor = cursors.format([{ ...ids, position, hashPrefix: noHashPrefix, newestMs: 0 }]);
  return { name, prefix: "", key: "", cursor, savedAtNs: 1n, isDeleted: false };
}

test("a consumer gets the entries that took the place of removed ones which it had handled", async () => {
  // Entries 1 to 8, the removal of 5 to 8, and other entries 5 to 9.
  const source = storeOf(1, [8, 0, 8], [9, 8, 4], [14, 4, 9]);
  const positions = await ConsumerPositions.read(source, [consumerAt("a", 1, 7), consumerAt("b", 1, 9)]);
  const carried = await positions.inTarget(storeOf(2, [9, 0, 9]), ledgerId);
  expect(carried.map(({ cursor }) => cursors.parse(cursor, "cursor")[0]?.position)).toEqual([4, 4]);
});

test("only a consumer that had a position in another order is said to begin again", async () => {
  const consumers = [consumerAt("current", 1, 2), consumerAt("new", 3, 0), consumerAt("stale", 3, 2)];
  expect((await ConsumerPositions.read(storeOf(1, [8, 0, 8]), consumers)).replaying).toEqual(["stale"]);
});
