/** A trace that comes in several requests is listed once, and again whenever its pointers may be missing. */

import { expect, spyOn, test } from "bun:test";
import { createReceiver } from "../../src/api/otel/receive.ts";
import { refused } from "../../src/core/reasons.ts";
import { attributes, newId, span, spansOf } from "../adapters/otel/requests.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { openPass } from "../support/open-pass.ts";

const lists = ["otel/shop", "otel/shop/a"];

function exporter() {
  const { ledger } = ledgerWorld();
  const continued: string[] = [];
  const parts = { ledger, erasures: ledger.erasures, onContinued: (id: string) => void continued.push(id) };
  const receive = createReceiver(1, { warn() {} }, parts);
  const traceId = newId();
  const contextId = `otel/traces/${traceId}`;
  const appendBatch = ledger.appendBatch.bind(ledger);
  const appends = spyOn(ledger, "appendBatch");
  return {
    ledger,
    contextId,
    continued,
    /** Makes the appends to a list fail, or none. */
    refuse: (list?: string, error?: Error): unknown =>
      appends.mockImplementation((...call) =>
        call[0] === list ? Promise.reject(error) : appendBatch(...call),
      ),
    bodyOf: (chat: string = "a") =>
      spansOf("shop", [span(traceId, "step", attributes({ "session.id": chat }))]),
    /** Returns the lists to which the request has appended. */
    async send(body: string): Promise<string[]> {
      appends.mockClear();
      const headers = { "content-type": "application/json" };
      const request = new Request("http://localhost/v1/traces", { method: "POST", body, headers });
      await receive(request, "/v1/traces", openPass(ledger));
      return appends.mock.calls.flatMap(([id]) => (id === contextId ? [] : [id])).sort();
    },
  };
}

test("only a request with a further list appends pointers", async () => {
  const { send, bodyOf } = exporter();
  const appended = await Array.fromAsync(["a", "a", "b", "a", "b"], (chat) => send(bodyOf(chat)));
  expect(appended).toEqual([lists, [], ["otel/shop", "otel/shop/b"], [], []]);
});

test("a request that appends no pointer reports its lists", async () => {
  const { send, bodyOf, continued } = exporter();
  await send(bodyOf());
  expect(continued).toEqual([]);
  await send(bodyOf());
  expect(continued).toEqual(lists);
});

test("a retry lists the trace again", async () => {
  const { send, bodyOf } = exporter();
  const body = bodyOf();
  expect([await send(body), await send(body)]).toEqual([lists, lists]);
});

test("the trace is listed again after an entry of another writer", async () => {
  const { ledger, contextId, send, bodyOf } = exporter();
  await send(bodyOf());
  await append(ledger, contextId);
  expect([await send(bodyOf()), await send(bodyOf())]).toEqual([lists, []]);
});

test("the trace is listed again after a failover with a loss", async () => {
  const { ledger, send, bodyOf } = exporter();
  await send(bodyOf());
  spyOn(ledger, "rollbacks").mockReturnValue(1);
  expect([await send(bodyOf()), await send(bodyOf())]).toEqual([lists, []]);
});

test.each(["QUOTA_EXCEEDED", "OVERLOADED"] as const)(
  "a pointer that met %s comes with the next span",
  async (reason) => {
    const { send, bodyOf, refuse } = exporter();
    refuse("otel/shop/a", refused(reason, "no room"));
    await Promise.allSettled([send(bodyOf())]);
    refuse();
    expect([await send(bodyOf()), await send(bodyOf())]).toEqual([lists, []]);
  },
);
