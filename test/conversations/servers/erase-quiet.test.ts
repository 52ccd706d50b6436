/** An ordinary erasure names no leftover in a ledger of several tenants, and a real leftover is still named. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { createHash } from "node:crypto";
import { LedgerStore } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type ErasureReport, type LedgerClient } from "../../../src/client/index.ts";
import type { Entry } from "../../../src/gen/converge/context/v1/context_pb.ts";
import { send, spanIdOf } from "../../console/recorded-traces.ts";
import { copyOf, wordOf } from "../../recordings/copies.ts";
import { recordingsWith } from "../../recordings/forgetting.ts";
import { type Sample, storeSample } from "../../recordings/samples.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { patienceMs } from "../../support/until.ts";
import { cli, entriesWith, traceContext, turnOf } from "../erasing.ts";

setDefaultTimeout(8 * patienceMs);
const server = await startInProcessServer(new URL("../../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

const say = (chat: string, content: string, user?: string): Promise<unknown> =>
  client.append(chat, "message", { role: "user", content, ...(user !== undefined && { user_id: user }) });

async function clientFor(...patterns: string[]): Promise<LedgerClient> {
  const scopes = patterns.flatMap((pattern) => [`read:${pattern}`, `erase:${pattern}`]);
  return createLedgerClient({ url, token: (await client.access.issue("backend", scopes)).token });
}

const remarksOf = ({ stays, notices, gaps }: ErasureReport): string[] => [
  ...stays.map(({ context }) => context),
  ...notices,
  ...gaps,
];

/** Tries both tokens, erases with the tenant's, and repeats the call. */
async function expectQuiet(
  tenant: LedgerClient,
  erase: (caller: LedgerClient, dryRun: boolean) => Promise<ErasureReport>,
): Promise<void> {
  for (const [caller, dryRun] of [
    [client, true],
    [tenant, false],
    [client, false],
  ] as const) {
    const report = await erase(caller, dryRun);
    expect([remarksOf(report), report.complete]).toEqual([[], !dryRun]);
  }
}

function edited(sample: Sample, edit: (text: string) => string): Sample {
  const entryOf = (entry: Entry): Entry => ({
    ...entry,
    key: edit(entry.key),
    metadata: Object.fromEntries(Object.entries(entry.metadata).map(([name, value]) => [name, edit(value)])),
    payload: Buffer.from(edit(Buffer.from(entry.payload).toString("latin1")), "latin1"),
  });
  return new Map(Array.from(sample, ([id, entries]) => [edit(id), entries.map(entryOf)]));
}

const recordings = recordingsWith([
  "twins.langchain+openinference",
  "twins.adk",
  "twins.pydantic-ai",
  "chat.ai-sdk",
  "orders.ai-sdk+current",
]).filter(({ scenario, name }) =>
  ["twins", "chat"].includes(scenario) ? !/claude|adk-python/.test(name) : name === "ai-sdk+current",
);

test.each(recordings.map((file) => [`${file.scenario}.${file.name}`, file] as const))(
  "%s is erased without a remark",
  async (title, file) => {
    const [north = "", south = ""] = ["north", "south"].map((side) => `${wordOf(side + title)}/`);
    const person = await copyOf(file, north, "same ids");
    const neighbour = await copyOf(file, north, "other ids");
    const foreigner = await copyOf(file, south, "same ids");
    const samples = [person.sample, neighbour.sample, foreigner.sample];
    await Promise.all(samples.map((sample) => storeSample(url, sample)));
    const name = person.id.slice(person.id.lastIndexOf("/") + 1);
    await say(`${north}chats/${name}`, "The same number in another application.", "somebody");
    await say(`${north}chats/visitor`, "Are you open today?");
    await say(`third${south}chats/${name}`, "Are you open today?");

    const [tenant, other] = [await clientFor(`${north}*`), await clientFor(`${south}*`)];
    const { user } = await client.conversation(person.id);
    await expectQuiet(other, (caller, dryRun) => caller.eraseConversation(foreigner.id, { dryRun }));
    if (user)
      await expectQuiet(tenant, (caller, dryRun) =>
        caller.eraseUser(user, { prefix: north, related: true, dryRun }),
      );
  },
);

test("tenants that count chats and users from 1 get no remark while their chats run", async () => {
  const tenants = ["1", "2", "3"];
  for (const tenant of tenants) {
    const store = new LedgerStore({ client, prefix: `tenants/${tenant}/langgraph-store/` });
    const resource = { attributes: { "service.name": `shop${tenant}` } };
    for (const [chat, user] of [["1"], ["2", "1"], ["3", "2"], ["4", "3"]] as const) {
      await say(`tenants/${tenant}/chats/${chat}`, `Question ${chat} of tenant ${tenant}.`, user);
      const trace = `${tenant} ${chat}`;
      await send(
        url,
        turnOf({ trace, conversation: chat, word: wordOf(trace), user, service: `shop${tenant}` }),
      );
      if (user !== undefined) await store.put(["users", user], "likes", { plant: "rose" });
    }
    await send(url, turnOf({ trace: tenant, conversation: "", word: "nightly", service: `shop${tenant}` }));
    const health = {
      traceId: traceContext(`health ${tenant}`).slice(-32),
      spanId: spanIdOf(1),
      name: "GET /health",
    };
    await send(url, [
      { ...health, resource },
      { body: "signed in", attributes: { "user.id": "1" }, resource },
    ]);
  }
  const expectQuietInUse: typeof expectQuiet = (tenant, erase) =>
    expectQuiet(tenant, async (caller, dryRun) => {
      const talk = Array.fromAsync({ length: 10 }, () => say("tenants/1/chats/4", "And another thing.", "3"));
      return (await Promise.all([erase(caller, dryRun), talk]))[0];
    });
  const stored = await clientFor("tenants/1/*");
  const traced = await clientFor("otel/shop1/*", "otel/shop1", "otel/traces/*");
  for (const user of ["1", "2"])
    await expectQuietInUse(stored, (caller, dryRun) =>
      caller.eraseUser(user, { prefix: "tenants/1/", related: true, dryRun }),
    );
  await expectQuietInUse(traced, (caller, dryRun) =>
    caller.eraseUser("1", { prefix: "otel/shop1/", dryRun }),
  );
  await expectQuietInUse(traced, (caller, dryRun) => caller.eraseConversation("otel/shop1/3", { dryRun }));
  await expectQuietInUse(stored, (caller, dryRun) =>
    caller.eraseConversation("tenants/1/chats/1", { dryRun }),
  );
  expect(await entriesWith(client, "of tenant 2")).toBe(4);
});

test("in a service that tenants share, the traces of another tenant's user with this id are not named", async () => {
  const file = { scenario: "twins", name: "openai-agents" };
  for (const [tenant, name] of [
    ["upper", "chat-8"],
    ["lower", "chat-9"],
  ] as const) {
    const { sample } = await copyOf(file, `${tenant}/`, "same ids");
    const moved = (text: string): string =>
      text
        .replaceAll(`${tenant}/otel/`, "otel/")
        .replaceAll("chat-7", name)
        .replaceAll(/(?<=traces\/|"traceId":")[\da-f]/g, name.slice(-1));
    await storeSample(url, edited(sample, moved));
  }
  const plan = () => client.eraseUser("user-42", { prefix: "upper/", dryRun: true });
  const quiet = await plan();
  expect([quiet.conversations.length, remarksOf(quiet)]).toEqual([2, []]);
  const resource = { attributes: { "service.name": "shop" } };
  await client.append("otel/shop", "log", { attributes: { "user.id": "user-42" }, resource, scope: {} });
  expect(remarksOf(await plan())).toEqual(["otel/shop"]);
});

test("a namesake stays named if it is the tenant's and names nobody or the user, or if the id is random", async () => {
  const random = "3f2b8c1e-7a44-4d0b-9c55-0e1f2a3b4c5d";
  for (const name of ["1001", random]) {
    await say(`west/chats/${name}`, "Hello", "owner");
    await say(`west/drafts/${name}`, "An unsent draft.");
    await say(`west/archive/${name}`, "Hello again", "stranger");
    await say(`east/chats/${name}`, "Good morning");
  }
  await say("west/copies/1001", "Hello", "owner");
  await client.append("west/uploads/1001", "file", "a photo");
  await client.append("west/emptied/1001", "file", "a photo");
  await client.erase("west/emptied/1001", 1);
  const ofCounted = ["west/copies/1001", "west/drafts/1001", "west/uploads/1001"];
  expect(remarksOf(await client.eraseConversation("west/chats/1001", { dryRun: true }))).toEqual(ofCounted);
  const ofUser = await client.eraseUser("owner", { prefix: "west/chats/", dryRun: true });
  expect(remarksOf(ofUser)).toEqual([...ofCounted, `east/chats/${random}`, `west/drafts/${random}`].sort());
});

test("a chat that has the user's id as its own is named, unless its folder counts chats", async () => {
  await say("named/chats/77", "Hello");
  await say("named/chats/78", "Hello", "78");
  await say("counted/chats/77", "Hello");
  await say("counted/chats/78", "Hello", "5");
  const remarksIn = async (prefix: string) => remarksOf(await client.eraseUser("77", { prefix }));
  expect([await remarksIn("named/"), await remarksIn("counted/")]).toEqual([["named/chats/77"], []]);
});

test("an ADK user's state and memory are named only if the session may have written to them", async () => {
  const created = (session: string, state: object) =>
    client.append(
      `adk/garden/sessions/ada/${session}`,
      "created",
      { app_name: "garden", user_id: "ada", id: session, state },
      { metadata: { follows: "0" } },
    );
  const {
    entry: { contentHash },
  } = await created("writer", { "user:plant": "rose" });
  await created("reader", {});
  const [state, memory] = ["adk/garden/users/ada/state", "adk/garden/users/ada/memory"];
  await client.append(state, `change:${contentHash.toHex()}`, { plant: "rose" });
  const session = createHash("sha256").update('["third"]').digest("hex").slice(0, 32);
  await client.append(memory, "memory", "likes roses", { metadata: { session } });
  const erase = async (name: string) =>
    remarksOf(await client.eraseConversation(`adk/garden/sessions/ada/${name}`));
  expect([await erase("reader"), await erase("writer"), await erase("writer")]).toEqual([
    [],
    [state],
    [state],
  ]);
  await client.append(memory, "memory", "added without a session");
  expect(await erase("reader")).toEqual([memory]);
});

test("a token is told if it reads only a part of the prefix", async () => {
  const { id, sample } = await copyOf({ scenario: "chat", name: "langgraph" }, "narrow/", "same ids");
  await storeSample(url, sample);
  const threads = await clientFor("narrow/langgraph/*");
  const remarks = async (prefix: string, related: boolean) =>
    remarksOf(
      await threads.eraseUser((await client.conversation(id)).user, { prefix, related, dryRun: true }),
    );
  expect(await remarks("narrow/langgraph/", false)).toEqual([]);
  expect(await remarks("narrow/", false)).toEqual([expect.stringContaining("only a part of the prefix")]);
  expect(await remarks("narrow/langgraph/", true)).toEqual([]);
});

test("the command tells people, and not programs, how many conversations name no user", async () => {
  await say("visited/chats/a", "Are you open today?");
  const args = ["erase", "--user", "nobody", "--prefix", "visited/"];
  expect((await cli(url, args)).err).toBe("conversations that name no user stay: 1; search for the person\n");
  const { out, err } = await cli(url, [...args, "--json"]);
  expect([JSON.parse(out), err]).toMatchObject([{ conversationsWithoutUser: 1 }, ""]);
});
