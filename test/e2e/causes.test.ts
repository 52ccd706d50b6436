/** Causes in the executable, together with protocols, tokens, limits, a crash and a backup. */

import { createClient } from "@connectrpc/connect";
import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient, type WhyResult } from "../../src/client/index.ts";
import { ContextService } from "../../src/gen/converge/context/v1/context_pb.ts";
import { LedgerService } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { bearer, clientOf, outcome, startGuarded } from "../access/guarded-server.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { patienceMs } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

const server = await startGuarded();
afterAll(() => server[Symbol.asyncDispose]());

function outline({ entries }: WhyResult): string[] {
  return entries.map(({ context, sequence, state }) => `${context}@${sequence} ${state}`);
}

test.each(server.ways)(
  "%s stores causes in single appends, batches and AppendMany",
  async (way, transport) => {
    const how = { headers: bearer(server.adminToken) };
    const [contexts, ledger] = [
      createClient(ContextService, transport),
      createClient(LedgerService, transport),
    ];
    const after = (sequence: bigint): { key: string; causes: { contextId: string; sequence: bigint }[] } => ({
      key: "step",
      causes: [{ contextId: way, sequence }],
    });
    await contexts.append({ contextId: way, key: "fact" }, how);
    await contexts.append({ contextId: way, ...after(1n) }, how);
    await ledger.appendBatch({ contextId: way, entries: [after(2n)] }, how);
    await Array.fromAsync(ledger.appendMany({ appends: [{ contextId: way, ...after(3n) }] }, how));
    const { entries } = await ledger.walkCauses({ contextId: way, sequence: 4n }, how);
    expect(entries.map(({ sequence }) => sequence)).toEqual([4n, 3n, 2n, 1n]);
  },
);

test("a stream keeps its order when some of its requests have causes", async () => {
  const [, grpc] = server.ways[0] ?? [];
  if (grpc === undefined) throw new Error("there is no transport");
  await server.admin.append("source", "fact", "text");
  const causes = [{ contextId: "source", sequence: 1n }];
  const keys = Array.from({ length: 50 }, (_, at) => `${at}`);
  async function* requests(): AsyncGenerator<{
    contextId: string;
    entries: { key: string; causes: typeof causes }[];
  }> {
    for (const [at, key] of keys.entries())
      yield { contextId: "stream", entries: [{ key, causes: at % 3 ? [] : causes }] };
  }
  await Array.fromAsync(
    createClient(LedgerService, grpc).appendStream(requests(), { headers: bearer(server.adminToken) }),
  );
  const stored = await Array.fromAsync(server.admin.get("stream"));
  expect(stored.map(({ key, causes: { length } }) => [key, length])).toEqual(
    keys.map((key, at) => [key, at % 3 ? 0 : 1]),
  );
});

test("a tenant names and finds only entries that it may read", async () => {
  const tenant = clientOf(server, await server.issue("read:mine/*", "append:mine/*"));
  const fact = await tenant.append("mine/facts", "fact", "text");
  const theirs = await server.admin.append("theirs", "plan", "secret", { causes: [fact] });
  const act = await server.admin.append("mine/acts", "act", "text", { causes: [theirs] });
  expect(await outcome(tenant.append("mine/acts", "act", "text", { causes: [theirs] }))).toContain(
    "CAUSE_UNKNOWN",
  );
  expect(outline(await tenant.why(act))).toEqual(["mine/acts@1 stored", "theirs@1 forbidden"]);
  expect(await tenant.why(fact, { effects: true })).toMatchObject({
    entries: [{ links: [], more: false }],
    gaps: [],
  });
});

test("causes count towards a token's limit on bytes", async () => {
  const fact = await server.admin.append("y".repeat(400), "fact", "text");
  const more = await server.admin.appendBatch(
    fact.entry.context,
    Array.from({ length: 60 }, () => ({ key: "fact" })),
  );
  const { token } = await server.admin.access.issue("small", ["read:*", "append:small"], {
    limits: "bytes=20KiB",
  });
  const small = clientOf(server, token);
  expect(await outcome(small.append("small", "act", "text", { causes: more.receipts }))).toContain(
    "QUOTA_EXCEEDED",
  );
  expect(await outcome(small.append("small", "act", "text", { causes: [fact] }))).toBe("OK");
});

test("links outlast a crash, and are followed in both directions in a restored backup", async () => {
  using folder = temporaryDirectory();
  const [data, backup, restored] = ["data", "backup", "restored"].map((name) => `${folder.path}/${name}`) as [
    string,
    string,
    string,
  ];
  await using first = await startServerProcess({ data });
  const client = createLedgerClient({ url: first.url });
  await client.append("acts", "act", "text", { causes: [await client.append("facts", "fact", "text")] });
  await first.kill();
  await using second = await startServerProcess({ data });
  expect(await runExecutable(["backup", backup, "--url", second.url])).toMatchObject({ code: 0 });
  expect(await runExecutable(["restore", backup, "--data", restored])).toMatchObject({ code: 0 });
  await using third = await startServerProcess({ data: restored });
  const after = createLedgerClient({ url: third.url });
  expect(outline(await after.why("acts@1"))).toEqual(["acts@1 stored", "facts@1 stored"]);
  expect(outline(await after.why("facts@1", { effects: true }))).toEqual(["facts@1 stored", "acts@1 stored"]);
});
