/** An exporter that gives up on a request leaves no trace without its pointers. */

import { expect, spyOn, test } from "bun:test";
import { getDefaults } from "../../src/record/ledger/ledger-api.ts";
import { createReceiver } from "../../src/api/otel/receive.ts";
import { attributes, newId, span, spansOf } from "../adapters/otel/requests.ts";
import { ledgerWorld } from "../support/ledger-world.ts";
import { openPass } from "../support/open-pass.ts";

test("an aborted request lists the traces that it has begun, and begins no others", async () => {
  const { ledger } = ledgerWorld();
  const traceIds = Array.from({ length: 300 }, () => newId());
  const exporter = new AbortController();
  const appendBatch = ledger.appendBatch.bind(ledger);
  using _ = spyOn(ledger, "appendBatch").mockImplementation(async (...call) => {
    const receipts = await appendBatch(...call);
    exporter.abort();
    return receipts;
  });
  const request = new Request("http://localhost/v1/traces", {
    method: "POST",
    body: spansOf(
      "shop",
      traceIds.map((id) => span(id, "turn", attributes({ "session.id": "a" }))),
    ),
    headers: { "content-type": "application/json" },
    signal: exporter.signal,
  });
  const receive = createReceiver(1, { warn() {} }, { ledger, erasures: ledger.erasures });
  await expect(receive(request, "/v1/traces", openPass(ledger))).rejects.toThrow();

  const sizeOf = async (contextId: string): Promise<number> =>
    (await ledger.get({ ...getDefaults, contextId })).latestSequence;
  const sizes = await Array.fromAsync(traceIds, (id) => sizeOf(`otel/traces/${id}`));
  const stored = sizes.filter((size) => size > 0).length;
  expect(stored).toBeWithin(1, traceIds.length);
  expect([await sizeOf("otel/shop"), await sizeOf("otel/shop/a")]).toEqual([stored, stored]);
});
