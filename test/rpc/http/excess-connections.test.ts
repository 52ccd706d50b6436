import { expect, test } from "bun:test";
import { excessConnections, type SpareConnection } from "../../../src/api/rpc/http/excess-connections.ts";

const idle = { receivedSegments: 1, unsentBytes: 0, isSending: false };

/** Returns the quiet times of the connections that are closed, in order. */
function closed(
  keptCount: number,
  ...connections: (Partial<SpareConnection> & { quietMs: number })[]
): number[] {
  const all = connections.map((connection) => ({ ...idle, ...connection }));
  return excessConnections(all, keptCount).map(({ quietMs }) => quietMs);
}

test("the connections that have been quiet for longest are closed", () => {
  expect(closed(1, { quietMs: 5 }, { quietMs: 0 }, { quietMs: 9 })).toEqual([9, 5]);
  expect(closed(3, { quietMs: 5 }, { quietMs: 0 })).toEqual([]);
});

test("regular clients and slow readers outlast newer connections, and former clients do not", () => {
  const regular = { quietMs: 500, receivedSegments: 100 };
  const former = { ...regular, quietMs: 5000 };
  expect(closed(0, regular, former, { quietMs: 9000, unsentBytes: 1 }, { quietMs: 1 })).toEqual([
    5000, 1, 9000, 500,
  ]);
});

test("uploads keep half of the places", () => {
  const uploads = [100, 200, 300, 400].map((quietMs) => ({ quietMs, isSending: true }));
  expect(closed(4, ...uploads, { quietMs: 1 }, { quietMs: 2 }, { quietMs: 3 })).toEqual([400, 300, 3]);
});
