import { beforeEach, expect, spyOn, test } from "bun:test";
import { entryOf, retentionAuthor } from "../../src/core/erasure.ts";
import { decodeUtf8, encodeUtf8 } from "../../src/core/utf8.ts";
import type { LateRecordParts } from "../../src/record/erasure/late-record-parts.ts";
import { getDefaults, type LedgerApi } from "../../src/record/ledger/ledger-api.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { createReceiver } from "../../src/api/otel/receive.ts";
import { attributes, line, logsOf, newId, span, spansOf } from "../adapters/otel/requests.ts";
import { ledgerWorld } from "../support/ledger-world.ts";
import { openPass } from "../support/open-pass.ts";

const traceId = newId();
const trace = `otel/traces/${traceId}`;
const [mine, theirs] = [newId(8), newId(8)];
const inChat = (id: string): object => attributes({ "gen_ai.conversation.id": id });
let ledger: Ledger;

beforeEach(async () => {
  ({ ledger } = ledgerWorld());
  await send(spansOf("shop", [span(traceId, "mine", { spanId: mine, ...inChat("a") })]));
});

/** Each request has a new receiver, as after a restart. `afterCheck` runs between the first read and the append. */
async function send(body: string, afterCheck?: () => Promise<void>): Promise<void> {
  let reads = 0;
  const get: LedgerApi["get"] = async (request) => {
    const result = await ledger.get(request);
    if (request.contextId === trace && ++reads === 1) await afterCheck?.();
    return result;
  };
  const unguarded: LateRecordParts["ledger"] = {
    get,
    list: (range) => ledger.list(range),
    append: (...call) => ledger.append(...call),
    appendBatch: (...call) => ledger.appendBatch(...call),
  };
  const receive = createReceiver(1, { warn() {} }, { ledger: unguarded, erasures: ledger.erasures });
  const path = body.includes("resourceLogs") ? "/v1/logs" : "/v1/traces";
  const request = new Request(`http://localhost${path}`, {
    method: "POST",
    body,
    headers: { "content-type": "application/json" },
  });
  expect(await (await receive(request, path, openPass(ledger))).json()).toEqual({});
}

async function erase(contextId: string, sequence?: bigint, by = "anonymous"): Promise<void> {
  const input = { contextId, from: sequence, to: sequence, by, reason: "", idempotencyKey: "" };
  await ledger.erasures.erase(input, new AbortController().signal);
}

/** Returns the names of spans, the bodies of log records and the ids in pointers. */
async function stored(contextId: string): Promise<string[]> {
  const { entries } = await ledger.get({ ...getDefaults, contextId });
  return entries.flatMap((row) => {
    const json = JSON.parse(decodeUtf8(entryOf(row)?.payload ?? new Uint8Array()) || "{}") as Record<
      string,
      string
    >;
    return json["name"] ?? json["body"] ?? json["traceId"] ?? [];
  });
}

test("an erased trace gets no records and no pointers, and a new trace of its chat does", async () => {
  await erase(trace);
  const next = newId();
  await send(spansOf("titles", [span(traceId, "late", inChat("a")), span(next, "new", inChat("a"))]));
  await send(logsOf("titles", [{ ...line("late"), traceId }]));
  expect((await ledger.describe(trace)).head.latest).toBe(2);
  expect([await stored("otel/titles"), await stored("otel/titles/a")]).toEqual([[next], [next]]);
  expect(await stored(`otel/traces/${next}`)).toEqual(["new"]);
});

test("an older server's span and its expiry do not open the trace again", async () => {
  await erase(trace);
  const input = {
    key: "span",
    payload: encodeUtf8('{"name":"old"}'),
    metadata: [],
    idempotencyKey: "",
    receivedLamport: 0n,
  };
  await ledger.append(trace, input, { minCopies: 0 });
  await send(spansOf("shop", [span(traceId, "late")]));
  expect(await stored(trace)).toEqual(["old"]);
  await erase(trace, undefined, retentionAuthor);
  await send(spansOf("shop", [span(traceId, "late")]));
  expect(await stored(trace)).toEqual([]);
});

test("a trace that has expired takes new spans", async () => {
  await erase(trace, undefined, retentionAuthor);
  await send(spansOf("shop", [span(traceId, "new", { parentSpanId: mine })]));
  expect(await stored(trace)).toEqual(["new"]);
});

test("a span that the erasure overtakes is erased before the answer", async () => {
  await send(spansOf("titles", [span(traceId, "late")]), () => erase(trace));
  expect([await stored(trace), await stored("otel/titles")]).toEqual([[], []]);
});

test.each(["before", "during"])(
  "a shared trace loses only the late records of a chat that is erased %s the request",
  async (when) => {
    await send(spansOf("shop", [span(traceId, "theirs", { spanId: theirs, ...inChat("b") })]));
    const eraseChat = async (): Promise<void> => {
      await erase(trace, 1n);
      await erase("otel/shop/a");
    };
    const child = newId(8);
    const spans = [
      span(traceId, "my grandchild", { parentSpanId: child }),
      span(traceId, "their child", { parentSpanId: theirs }),
      span(traceId, "my child", { spanId: child, parentSpanId: mine }),
      span(traceId, "my other turn", inChat("a")),
      span(traceId, "their turn", { parentSpanId: mine, ...inChat("b") }),
    ];
    if (when === "before") await eraseChat();
    await send(spansOf("shop", spans), when === "during" ? eraseChat : undefined);
    await send(
      logsOf("shop", [
        { ...line("my log"), traceId, spanId: mine },
        { ...line("their log"), traceId, spanId: theirs },
      ]),
    );
    expect(await stored(trace)).toEqual(["theirs", "their child", "their turn", "their log"]);
  },
);

test("a second service cannot add to a chat that is erased from a shared trace", async () => {
  await send(
    spansOf(
      "desk",
      Array.from({ length: 20 }, (_, chat) => span(newId(), "other", inChat(`c${chat}`))),
    ),
  );
  await send(spansOf("shop", [span(traceId, "theirs", inChat("b"))]));
  await erase(trace, 1n);
  await erase("otel/shop/a");
  await send(
    spansOf("titles", [span(traceId, "my title", inChat("a")), span(traceId, "their title", inChat("b"))]),
  );
  expect([await stored(trace), await stored("otel/titles/a")]).toEqual([["theirs", "their title"], []]);
});

test.each([
  ["trace", undefined],
  ["parent", 1n],
])("the retry erases a span that the erasure of its %s has overtaken", async (_, sequence) => {
  const body = spansOf("shop", [span(traceId, "late", { parentSpanId: mine })]);
  const failed = send(body, async () => {
    await erase(trace, sequence);
    spyOn(ledger.erasures, "erase").mockRejectedValueOnce(new Error("no disk"));
  });
  await expect(failed).rejects.toThrow();
  expect(await stored(trace)).toEqual(["late"]);
  await send(body);
  expect(await stored(trace)).toEqual([]);
});
