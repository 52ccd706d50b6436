import { expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import recalls from "../conversations/recorded-recalls.json";
import { describePostgres } from "../postgres/with-postgres.ts";
import { workerUrl } from "../store/sample-rows.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { type InProcessServer, startInProcessServer } from "../support/in-process-server.ts";
import { sizedLimitMs } from "../support/sized.ts";
import { patienceMs, until } from "../support/until.ts";
import { expectWalksAgreeWithGraphs } from "./graph-checks.ts";

setDefaultTimeout(sizedLimitMs(4 * patienceMs));

function clientOf({ url }: InProcessServer): LedgerClient {
  return createLedgerClient({ url });
}

async function expectInferredLinks(writer: LedgerClient, reader: LedgerClient): Promise<void> {
  const { entry } = await writer.append("memory", "note", "Ferns need full sun.");
  await writer.appendBatch(
    "openai/recall",
    recalls["openai/recall"].map((each) => ({
      ...each,
      payload: each.payload.replace(/[\d-]{10}T[\d:.]+Z/, entry.time.toISOString()),
    })),
  );
  const causes = await reader.why("openai/recall@4", { inferred: true });
  expect(causes.entries.map(({ role, key }) => role ?? key).join(" ")).toBe(
    "assistant tool assistant note user",
  );
  await until(
    "the memory leads to the answer",
    async () =>
      (await reader.why(entry, { inferred: true, effects: true })).entries[2]?.text === "In full sun.",
  );
}

test("on a file, walks agree with random graphs", async () => {
  await using server = await startInProcessServer(workerUrl);
  await expectWalksAgreeWithGraphs([clientOf(server)]);
});

test("effects are found beyond one page of the index and one group of entries, also under a long id", async () => {
  await using server = await startInProcessServer(workerUrl);
  const client = clientOf(server);
  const fact = await client.append("x".repeat(1024), "fact", "wrong");
  const { receipts } = await client.appendBatch(
    "plans",
    Array.from({ length: 520 }, () => ({ key: "plan", causes: [fact] })),
  );
  await client.appendBatch(
    "acts",
    receipts.map((plan) => ({ key: "act", causes: [plan] })),
  );
  const { entries, complete } = await client.why(fact, { effects: true, limit: 2000 });
  expect({ complete, length: entries.length }).toEqual({ complete: true, length: 1041 });
  expect(entries[0]?.links.map((at) => entries[at]?.sequence)).toEqual(
    receipts.map(({ sequence }) => sequence),
  );
  expect((await client.search({ where: { cause: "plans@7" } })).hits).toMatchObject([
    { context: "acts", entry: { sequence: 7n } },
  ]);
});

test("a context that the index leaves out is a gap in the effects", async () => {
  await using server = await startInProcessServer(workerUrl, { index: ["none"] });
  const client = clientOf(server);
  const fact = await client.append("facts", "fact", "wrong");
  const plan = await client.append("plans", "plan", "refund", { causes: [fact] });
  expect((await client.why(plan)).entries).toHaveLength(2);
  expect(await client.why(fact, { effects: true })).toMatchObject({
    entries: [{ links: [] }],
    gaps: [expect.stringContaining("--index")],
  });
});

describePostgres("on two servers with one database", (database) => {
  test("walks agree with random graphs", async () => {
    using folder = temporaryDirectory();
    const store = { store: await database().newDatabase(), keyFile: `${folder.path}/key` };
    await using first = await startInProcessServer(workerUrl, store);
    await using second = await startInProcessServer(workerUrl, store);
    await expectWalksAgreeWithGraphs([first, second].map(clientOf));
    await expectInferredLinks(clientOf(first), clientOf(second));
  });
});

test("on three nodes with two replicas, walks agree with random graphs", async () => {
  const settings = { gossip: "127.0.0.1:0", gossipTiming: "local", replicas: "2" };
  await using a = await startInProcessServer(workerUrl, { ...settings, nodeName: "a" });
  const join = [a.server.places[0]?.[1].split(" ")[0] ?? ""];
  await using b = await startInProcessServer(workerUrl, { ...settings, nodeName: "b", join });
  await using c = await startInProcessServer(workerUrl, { ...settings, nodeName: "c", join });
  for (const { url } of [a, b, c])
    await until("the nodes are balanced", async () =>
      (await (await fetch(`${url}/metrics`)).text()).includes("\nconverge_ledger_members_placed 3\n"),
    );
  await expectWalksAgreeWithGraphs([a, b, c].map(clientOf));
  await expectInferredLinks(clientOf(a), clientOf(c));
});
