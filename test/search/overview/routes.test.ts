import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import { workerUrl } from "../../store/sample-rows.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { patienceMs } from "../../support/until.ts";
import { allTime, expectOverview, expectOverviewOfTenant, overview } from "./overview-checks.ts";

setDefaultTimeout(patienceMs);

const server = await startInProcessServer(workerUrl);
afterAll(() => server[Symbol.asyncDispose]());
const servers = { writeUrl: server.url, searchUrl: server.url };
const client = createLedgerClient({ url: server.url });

async function previewOf(context: string): Promise<string> {
  return ((await overview(server.url, `preview?context=${context}`)) as { text: string }).text;
}

test("activity, folders and previews follow appends and erasures", () => expectOverview(servers));
test("a token sees only its own contexts in them", () => expectOverviewOfTenant(servers));

test("a graph's preview is its newest message, and another channel only without one", async () => {
  const write = (channel: string, value: object): Promise<unknown> =>
    client.append("graph", "write::1", value, { metadata: { call: "1", channel } });
  await write("route", ["billing"]);
  expect(await previewOf("graph")).toBe("route: billing");
  await write("messages", [
    { role: "user", id: "m1", content: "Where is my parcel?" },
    { role: "assistant", id: "m2", content: "It arrives\n\non Friday." },
  ]);
  await write("route", ["end"]);
  await write("branch:to:agent", {});
  expect(await previewOf("graph")).toBe("It arrives on Friday.");
});

test("traces, their lists and the server's records have previews without their bookkeeping", async () => {
  const traceId = "5b8efff798038103d269b633813fc60c";
  const span = { traceId, spanId: "eee19b7ec3c1b174", name: "refund\n  order", status: { code: 2 } };
  const spans = [{ ...span, startTimeUnixNano: "1000000000", endTimeUnixNano: "3460000000" }];
  const resource = { attributes: [{ key: "service.name", value: { stringValue: "shop" } }] };
  await fetch(`${server.url}/v1/traces`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans }] }] }),
  });
  expect(await previewOf(`otel/traces/${traceId}`)).toBe("refund order · failed · 2.5 s · shop");
  expect(await previewOf("otel/shop")).toBe("List of traces, the newest is 5b8efff7");
  await client.access.issue("reader", ["read:*"]);
  const [record] = await client.last("converge-ledger/access", { limit: 1 });
  expect(await previewOf("converge-ledger/access")).toBe(record?.key ?? "a key");
});

test("a preview is short, decodes no large payload, and reads 16 entries at most", async () => {
  await client.append("long", "note", "word ".repeat(1000));
  expect(await previewOf("long")).toMatch(/^(?:word ?){39,40}…$/);
  await client.append("large", "document", "word ".repeat(110_000));
  expect(await previewOf("large")).toBe("document");
  await client.append("far", "note", "hello");
  const blank = { key: "tick", payload: "" };
  await client.appendBatch(
    "far",
    Array.from({ length: 15 }, () => blank),
  );
  expect(await previewOf("far")).toBe("hello");
  await client.appendBatch("far", [blank]);
  expect(await previewOf("far")).toBe("tick");
  expect(await previewOf("missing")).toBe("");
});

test("activity says that --index leaves contexts out", async () => {
  await using partial = await startInProcessServer(workerUrl, { index: ["in/*"] });
  for (const id of ["in/a", "out/a"]) await createLedgerClient({ url: partial.url }).append(id, "k", "x");
  expect(await overview(partial.url, `activity?${allTime}`)).toEqual({
    counts: [1],
    gaps: ["contexts that the server's --index leaves out are not counted"],
  });
});

test.each([
  ["activity?from_ms=0&step_ms=1", "steps"],
  ["activity?from_ms=0&step_ms=0&steps=1", "step_ms"],
  ["activity?from_ms=0&step_ms=1&steps=401", "steps"],
  ["preview", "context"],
  ["preview?context=", "context"],
])("%s is refused for %s", async (path, field) => {
  expect(await overview(server.url, path)).toMatchObject({ status: 400, field });
});
