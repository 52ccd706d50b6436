import { expect, test } from "bun:test";
import { ConsumerSettling } from "../../../src/cluster/following/consumer-settling.ts";
import type { ClusterView } from "../../../src/cluster/rules/view.ts";
import { type ConsumerRow, resetPrefix } from "../../../src/core/consumer.ts";
import {
  type NodeMark,
  noHashPrefix,
  OrderCursors,
  shortId,
} from "../../../src/record/ledger/order/order-cursor.ts";
import { createSystemClock } from "../../../src/system/system-clock.ts";
import { until } from "../../support/until.ts";

function rowsAt(names: readonly string[], more: Partial<NodeMark> = {}): Map<string, ConsumerRow> {
  const mark = {
    nodeId: shortId("1"),
    orderId: shortId("2"),
    position: 1,
    hashPrefix: noHashPrefix,
    newestMs: 0,
  };
  const cursor = new OrderCursors("").format([{ ...mark, ...more }]);
  const row = { prefix: "", key: "", cursor, savedAtNs: 1n, isDeleted: false };
  return new Map(names.map((name) => [name, { ...row, name }]));
}

async function settleToLeave(rows: Map<string, ConsumerRow>, settle: () => string): Promise<void> {
  const settling = new ConsumerSettling({
    clock: createSystemClock(),
    view: () => ({ isLeaving: () => true }) as unknown as ClusterView,
    consumers: {
      find: async (name) => rows.get(name),
      list: async () => [...rows.values()],
      count: async () => rows.size,
      change: async (change) => void rows.set(change.row.name, change.row),
    },
    settle: async () => settle(),
    balancedAmong: () => undefined,
    hasHandedOver: async () => true,
  });
  const job = settling.start();
  await until("all are settled", () => settling.isSettledToLeave);
  await job.stop();
}

test("settling does not bring back a consumer that was deleted meanwhile", async () => {
  const rows = rowsAt(["kept", "deleted"]);
  await settleToLeave(rows, () => {
    // Its marker is gone too.
    rows.delete("deleted");
    return "settled";
  });
  expect([...rows.values()]).toMatchObject([{ name: "kept", cursor: "settled" }]);
});

test("a node that leaves hands a running worker the cursor that was settled before", async () => {
  const rows = rowsAt(["worker"], { handled: { through: 5, beforeMs: 1000 } });
  const cursor = rows.get("worker")?.cursor ?? "";
  await settleToLeave(rows, () => cursor);
  expect(rows.get(`${resetPrefix}worker`)).toMatchObject({ cursor });
});
