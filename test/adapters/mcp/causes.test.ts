import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { startGuarded } from "../../access/guarded-server.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { callTool } from "../../support/mcp-call.ts";
import { patienceMs } from "../../support/until.ts";
import { connect } from "./hosts.ts";

interface Shown {
  readonly ref: string;
  readonly causes?: string[];
  readonly effects?: string[];
  readonly more?: true;
  readonly more_causes?: number;
  readonly before: Shown[];
}

interface Answer extends Shown {
  readonly entries: Shown[];
  readonly complete: boolean;
  readonly note?: string;
}

setDefaultTimeout(4 * patienceMs);
const server = await startGuarded();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin, adminToken } = server;
const asAdmin = { url, token: adminToken };
const call = async (name: string, given: object, caller = asAdmin): Promise<Answer> =>
  JSON.parse(await callTool(caller, name, given)) as Answer;

test("the local memory takes the refs of recall as causes, and why follows them both ways", async () => {
  using home = temporaryDirectory();
  await using host = await connect(2026, { HOME: home.path });
  await host.call("remember", { text: "The parcel is lost." });
  const { entries } = await host.call("recall", { query: "parcel" });
  const causes = entries.map(({ ref }) => ref);
  expect(await host.call("remember", { context: "plans", text: "Refund.", causes })).toMatchObject({
    ref: "plans@1",
  });
  expect(await host.call("why", { ref: "plans@1" })).toMatchObject({
    entries: [
      { ref: "plans@1", text: "Refund.", causes: ["memory@1"] },
      { ref: "memory@1", text: "The parcel is lost." },
    ],
    complete: true,
    depth: 100,
    limit: 50,
  });
  expect((await host.call("why", { ref: "memory@1", effects: true })).entries).toMatchObject([
    { effects: ["plans@1"] },
    { ref: "plans@1" },
  ]);
});

test("every tool shows refs and causes, and no hashes", async () => {
  const context = "chat@home";
  const first = await call("remember", { context, key: "turn", text: "hello" });
  await call("remember", { context, key: "turn", text: "walrus", causes: [first.ref] });
  for (const [name, given] of [
    ["recall", { limit: 1 }],
    ["recall", { sequence: 2 }],
    ["recall", { query: "walrus", limit: 1 }],
    ["recall", { where: `cause=${first.ref}` }],
    ["follow", { after: 1 }],
  ] as const) {
    const { entries } = await call(name, { context, ...given });
    expect(entries).toMatchObject([{ ref: "chat@home@2", causes: ["chat@home@1"] }]);
    expect(JSON.stringify(entries)).not.toMatch(/[\da-f]{64}/);
  }
  expect((await call("recall", { query: "walrus" })).entries[0]?.before).toMatchObject([{ ref: first.ref }]);
});

test("causes may be one ref or a list in a string, and anything else is refused with a remedy", async () => {
  const context = "forms";
  await admin.append(context, "k", "");
  for (const causes of ["forms@1", '["forms@1"]', ["", "forms@1", "forms@1"]]) {
    const { ref } = await call("remember", { context, text: "t", causes });
    expect((await call("why", { ref })).entries[0]?.causes).toEqual(["forms@1"]);
  }
  for (const [causes, refusal] of [
    [["1"], "such as memory@12"],
    ['["forms@1"', "such as memory@12"],
    [[{ sequence: 1 }], "give a list of strings"],
    [Array.from({ length: 65 }, () => "forms@1"), "give at most 64"],
    [["forms@99"], "CAUSE_UNKNOWN"],
  ] as const)
    expect(await callTool(asAdmin, "remember", { context, text: "t", causes })).toContain(refusal);
  expect(await callTool(asAdmin, "why", { ref: "forms" })).toContain("such as memory@12");
  expect((await admin.describe(context)).latestSequence).toBe(4n);
});

test("a token names and sees only causes that it may read, and no erased text", async () => {
  const agent = { url, token: await server.issue("read:open/*", "append:open/*") };
  const causes = [await admin.append("closed", "k", "secret"), await admin.append("open/a", "k", "secret")];
  await admin.append("open/a", "k", "result", { causes });
  await admin.erase("open/a", 1);
  const given = { context: "open/a", text: "t", causes: ["closed@1"] };
  expect(await callTool(agent, "remember", given)).toStartWith("CAUSE_UNKNOWN");
  expect(await callTool(agent, "why", { ref: "closed@1" })).toStartWith("SCOPE_MISSING");
  const answer = await call("why", { ref: "open/a@2" }, agent);
  expect(answer.entries).toMatchObject([{ text: "result" }, { state: "forbidden" }, { state: "erased" }]);
  expect(JSON.stringify(answer)).not.toContain("secret");
});

test.each([
  ["short ids", "wide", 28],
  ["the longest ids", '"'.repeat(1024), 1],
])("answers with %s stay within their size, and name what has cut them", async (_, context, links) => {
  const entry = { key: '"'.repeat(context.length), payload: '"'.repeat(3000) };
  const root = await admin.append(context, entry);
  const { receipts } = await admin.appendBatch(
    context,
    Array.from({ length: 28 }, () => entry),
    { causes: [root] },
  );
  await admin.append(context, entry, { causes: receipts });
  for (const given of [{ ref: `${context}@30` }, { ref: `${context}@1`, effects: true }]) {
    const { entries, complete, note } = await call("why", given);
    expect(complete).toBeFalse();
    expect(note).toContain(`the nearest ${entries.length} of 30 entries`);
    expect(entries[0]?.causes ?? entries[0]?.effects).toHaveLength(links);
    expect(entries[0]?.more ?? false).toBe(links < 28);
  }
  for (const given of [{ key: entry.key, limit: 1 }, { sequence: 30 }, { since: "1d", limit: 1 }]) {
    const [shown] = (await call("recall", { context, ...given })).entries;
    expect((shown?.causes?.length ?? 0) + (shown?.more_causes ?? 0)).toBe(28);
  }
  expect((await call("why", { ref: `${context}@2`, limit: 1 })).note).toContain("limit of 1 entries");
});
