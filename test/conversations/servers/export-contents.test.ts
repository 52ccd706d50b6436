/** What a person's copy has, and what it must not have. */

import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { LedgerStore } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type Transcript } from "../../../src/client/index.ts";
import type { JsonObject } from "../../../src/core/json-values.ts";
import { gauge } from "../../../src/core/memory-gauge.ts";
import { ScanPool } from "../../../src/answers/scan/scan-pool.ts";
import type { Entry } from "../../../src/gen/converge/context/v1/context_pb.ts";
import { send } from "../../console/recorded-traces.ts";
import { type Copy, copyOf as recordingFor } from "../../recordings/copies.ts";
import { recordingsWith } from "../../recordings/forgetting.ts";
import { type Sample, sampleOf, storeSample } from "../../recordings/samples.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { patienceMs } from "../../support/until.ts";
import { copyBesideNeighbour, copyOf } from "../copying.ts";
import { traceContext, turnOf } from "../erasing.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

const say = (id: string, user: string, content: unknown, role = "user"): Promise<unknown> =>
  client.append(id, "message", { role, content, user_id: user });
const logOf = (body: string, attributes: JsonObject): JsonObject => ({
  body,
  attributes,
  resource: { attributes: { "service.name": "shop", "db.password": "resourcesecret" } },
});

test("it has the person's chats, feedback and items, none of a neighbour, and nothing after an erasure", async () => {
  await copyBesideNeighbour(url, client);
});

/** An adapter may name the user in the metadata. Traces have their own. */
function withUser({ id, word, sample }: Copy): Sample {
  const named = sample.get(id)?.map((entry) => ({ ...entry, metadata: { ...entry.metadata, user: word } }));
  return new Map([...sample, [id, named ?? []]]);
}

const tracedWithoutUser = [
  "invoice.instructor+langfuse",
  "orders.adk",
  "orders.adk+schema-1",
  "orders.litellm",
];
const files = recordingsWith([
  "twins.langchain+openinference",
  "twins.adk",
  "history.langgraph-edited",
  "refunds.mastra",
]).filter(({ scenario, setup }) => !tracedWithoutUser.includes(`${scenario}.${setup}`));
/** A gateway that names the user in traces of its own is a second application. */
const inTwoApplications = /^gateways\..*\+apart/;
test.each(files.map((file) => [`${file.scenario}.${file.name}`, file] as const))(
  "%s has the messages that show has, once",
  async (name, file) => {
    const root = `${name.replaceAll("+", ".")}/`;
    const [person, other] = [
      await recordingFor(file, root, "same ids"),
      await recordingFor(file, root, "other ids"),
    ];
    for (const copy of [person, other]) await storeSample(url, withUser(copy));
    const shown = await client.conversation(person.id);
    const prefix = inTwoApplications.test(name) ? person.id.replace(/[^/]+$/, "") : root;
    const copy = await copyOf(client, shown.user, { prefix });
    const { conversations } = copy.files.json("index.json") as {
      conversations: { id: string; json: string }[];
    };
    const listed = await client.conversations({ user: shown.user, prefix });
    const transcripts = await Array.fromAsync(listed.conversations, ({ id }) => client.conversation(id));
    const expected = transcripts.filter(({ source, messages }) => source !== "otel" || messages.length > 0);
    expect(conversations.map(({ id }) => id).sort()).toEqual(expected.map(({ id }) => id).sort());
    const copied = copy.files.json(conversations.find(({ id }) => id === shown.id)?.json ?? "") as Transcript;
    const said = ({ messages }: Transcript): unknown[] =>
      messages
        .filter(({ role }) => role !== "system" && role !== "prompt")
        .map(({ role, agent, dropped, parts }) => [
          role,
          agent,
          dropped,
          parts.map(({ kind, text }) => kind === "file" || text),
        ]);
    expect(said(copied)).toEqual(said(shown));
    expect(copied.twins).toEqual(shown.twins);
    expect(copy.files.text()).not.toContain(other.word);
  },
);

test("a gateway's own traces of the user are in the copy of all applications, and none of a neighbour", async () => {
  const [file, prefix] = [{ scenario: "gateways", name: "litellm+apart" }, "relayed/"];
  const person = await recordingFor(file, prefix, "same ids");
  const other = await recordingFor(file, prefix, "other ids");
  for (const { sample } of [person, other]) await storeSample(url, sample);
  await expect(copyOf(client, "user-42", { prefix })).rejects.toThrow("in each of 2 applications");
  const { files: copy, report } = await copyOf(client, "user-42", { prefix, allApplications: true });
  // The chat, and a trace for each of its seven requests.
  expect(report).toMatchObject({ complete: true, conversations: 8 });
  expect(copy.text()).toContain(person.word);
  expect(copy.text()).not.toContain(other.word);
});

test("a delegate's run of Pydantic AI that has a history of its own is in its chat", async () => {
  const [id, sample] = sampleOf({ scenario: "nursery", name: "pydantic-ai-steps" });
  const history = sample.get(id) ?? [];
  const textOf = ({ payload }: Entry): string => new TextDecoder().decode(payload);
  const named = history.map((entry) => ({ ...entry, metadata: { ...entry.metadata, user: "swift" } }));
  // The first run once more, as a child of itself.
  const run = history[0]?.metadata["run"] ?? "";
  const child = history
    .slice(
      0,
      history.findIndex(({ key }, at) => at > 0 && key === "run"),
    )
    .map((entry) => ({
      ...entry,
      metadata: { ...entry.metadata, run: "child" },
      payload: Buffer.from(
        textOf(entry)
          .replaceAll(run, "child")
          .replaceAll('"garden"', '"drawn"')
          .replace('"parent_run_id":null', `"parent_run_id":"${run}"`)
          .replaceAll("Answer", "Childword"),
      ),
    }));
  const store = "nursery/pydantic-ai-steps/";
  const more = {
    [id]: named,
    [`${store}histories/drawn`]: child,
    [`${store}parents/${run}`]: child.slice(0, 1),
  };
  await storeSample(url, new Map([...sample, ...Object.entries(more)]));
  const { files: copy, report } = await copyOf(client, "swift", { prefix: store });
  expect(report).toMatchObject({ complete: true, conversations: 1 });
  expect(copy.text("garden.txt")).toMatch(/^assistant \(\w+\).*\n +Childword/m);
});

test("instructions, costs, and secrets in log records are left out", async () => {
  await say("care/a", "heron", "Never refund promptsecret", "system");
  await say("care/a", "heron", "Where is my parcel?");
  const answer = {
    role: "assistant",
    content: "On its way",
    cost: 0.4711,
    usage: { input_tokens: 1, output_tokens: 1 },
  };
  await client.append("care/a", "message", answer);
  await client.addFeedback("care/a", { note: "Slow answer" });
  await send(url, [
    logOf("heron signed in", {
      "user.id": "heron",
      "http.request.header.authorization": "Bearer headersecret",
      plan: "gold",
    }),
    logOf("crane signed in", { "user.id": "crane" }),
    {
      ...logOf("", { "user.id": "heron", "event.name": "gen_ai.system.message" }),
      body: { content: "logsecret" },
    },
  ]);
  const { files: copy, report } = await copyOf(client, "heron");
  expect(copy.text(".txt")).toMatch(/instructions are left out[^]*Where is my parcel[^]*On its way/);
  expect(copy.text(".txt")).toContain("Slow answer");
  expect(copy.json("records.json")).toContainEqual(
    expect.objectContaining({
      service: "shop",
      body: "heron signed in",
      attributes: expect.objectContaining({ plan: "gold" }),
    }),
  );
  expect(copy.text()).not.toMatch(/secret|0\.4711|0\.47 |crane/);
  expect(report).toMatchObject({ complete: true, conversations: 1 });
});

test("photos become files, and hostile ids and names give safe and distinct paths", async () => {
  const photo = Buffer.from(crypto.getRandomValues(new Uint8Array(60_000)))
    .toString("base64")
    .repeat(10);
  const image = { type: "image_url", image_url: { url: `data:image/png;base64,${photo}` } };
  const page = {
    type: "file",
    file: { filename: "../../CON.html", file_data: `data:text/html;base64,${btoa("<script>")}` },
  };
  const names = ["..%2F..%2Fetc", "CON", "con", "Chat", "chat", "x".repeat(600), "日本語", "a\\b:c"];
  for (const name of names) await say(`odd/${name}`, "<b>../egret", "Hello");
  await say("odd/!first", "<b>../egret", [{ type: "text", text: "Look" }, image, image, page]);
  const { files: copy } = await copyOf(client, "<b>../egret", { prefix: "odd/" });
  const paths = [...copy.keys()];
  expect(paths.filter((path) => /^conversations\/\d{4}[a-z\d-]{0,41}\.(txt|json)$/.test(path))).toHaveLength(
    18,
  );
  expect(paths.filter((path) => path.startsWith("files/"))).toEqual([
    "files/0001-1.png",
    "files/0001-2-con.bin",
  ]);
  expect(copy.get("files/0001-1.png")?.toString("base64")).toBe(photo);
  expect(copy.text("README")).toContain("files/");
  expect(copy.text("0001-first.txt")).toContain("files/0001-1.png");
});

test("a group chat is marked, and the index names neither its other users nor doubtful contexts", async () => {
  await say("team/standup", "ibis", "Good morning");
  await say("team/standup", "stork", "Morning");
  await client.append("team/orders/ibis", "order", "maybe anothers");
  const { files: copy, report } = await copyOf(client, "ibis", { prefix: "team/" });
  expect(report).toMatchObject({ groupChats: ["team/standup"], doubtful: [{ context: "team/orders/ibis" }] });
  expect(copy.text("0001-standup-group-chat.txt")).toMatch(
    /^GROUP CHAT[^]*^user {2}.*\n +Good morning[^]*^user \(another person\).*\n +Morning/m,
  );
  expect(copy.json("conversations/0001-standup-group-chat.json")).toMatchObject({
    groupChat: true,
    user: "ibis",
    messages: [{ turn: "own" }, { turn: "other" }],
  });
  expect(copy.text("README")).toContain("1 place with data that may be");
  expect(copy.text()).not.toMatch(/orders|anothers|stork/);
});

test("only the current items are copied, with all their digits, also large ones and those of ADK", async () => {
  const store = new LedgerStore({ client, prefix: "langgraph-store/" });
  const long = "feather ".repeat(700_000);
  await store.put(["users", "tern"], "a/b", { text: "outdated" });
  await store.put(["users", "tern"], "a/b", { text: long }, ["text"]);
  await store.put(["users", "tern"], "deleted", { text: "outdated" });
  await store.delete(["users", "tern"], "deleted");
  for (const user of ["tern", "gull"]) await store.put(["users"], user, { name: user });
  const state = "adk/app/users/tern/state";
  await client.append(state, `change:${"a".repeat(64)}`, '{"size":"outdated","card":12345678901234567890}');
  await client.append(state, `change:${"b".repeat(64)}`, { size: "M" });
  await client.append(state, "snapshot", { size: "outdated" }, { metadata: { through: "1" } });
  const memory = ["adk/app/users/tern/memory", "c".repeat(32)] as const;
  await client.append(...memory, { id: "m", content: { parts: [{ text: "Likes fish" }] } });
  await client.append(...memory, "Likes fish", { metadata: { text: "+" } });
  await client.append(memory[0], "memory-order", { all: {} });
  const { files: copy } = await copyOf(client, "tern");
  const items = copy.json("items.json") as { kind: string; key: string; value: unknown }[];
  expect(items.map(({ kind, key }) => `${kind} ${key}`).sort()).toEqual([
    "item a/b",
    "item tern",
    `memory ${memory[1]}`,
    "state card",
    "state size",
  ]);
  expect(items.find(({ key }) => key === "a/b")?.value).toEqual({ text: long });
  expect(copy.text()).toContain("12345678901234567890");
  expect(copy.text().match(/outdated|gull/)).toBeNull();
});

test("a declared namespace is passed to the plan", async () => {
  const store = new LedgerStore({ client, prefix: "langgraph-store/" });
  await store.put(["kunden", "skua"], "note", { text: "declared" });
  const { files: copy } = await copyOf(client, "skua", {
    allApplications: true,
    namespaces: ["kunden/{user}"],
  });
  expect(copy.text("items.json")).toContain("declared");
});

test("under a shared id and in a batch's trace it has only the person's turns and their feedback", async () => {
  await say("shared/1", "lark", "larkword stored");
  for (const user of ["finch", "lark", "wren"]) {
    const word = `${user}word`;
    await send(url, turnOf({ trace: `shared ${user}`, conversation: "1", word, user }));
    const { messages } = await client.conversation("otel/shop/1");
    const message = messages.findLast(({ context }) => context === traceContext(`shared ${user}`));
    await client.addFeedback("otel/shop/1", { note: `${word} on the answer`, message });
    await client.append("otel/shop/1/@feedback", "converge-ledger/feedback", { note: `general of ${user}` });
    await send(url, turnOf({ trace: "shared batch", conversation: `own-${user}`, word, user }));
  }
  await client.append(`${traceContext("shared batch")}/@feedback`, "converge-ledger/feedback", {
    note: "general",
  });
  const { files: copy, report } = await copyOf(client, "finch");
  expect(report).toMatchObject({ complete: true, conversations: 2, groupChats: [] });
  expect(copy.text("-1.txt").match(/^user /gm)).toHaveLength(1);
  expect(copy.text("-1.txt")).toContain("finchword on the answer");
  expect(copy.text().match(/lark|wren|general of|"general"/)).toBeNull();
});

test("a trace without a conversation is one, and a span without messages is a record without its attributes", async () => {
  const unnamed = turnOf({ trace: "lone", conversation: "", word: "kiteword", user: "kite" });
  const request = { ...logOf("", { "user.id": "kite", "db.url": "spansecret" }), name: "GET /basket" };
  await send(url, [
    ...unnamed,
    { ...request, traceId: "7".repeat(32), spanId: "7".repeat(16), startTimeUnixNano: "1798000000000000000" },
  ]);
  const { files: copy, report } = await copyOf(client, "kite", { prefix: "otel/shop/" });
  expect(report).toMatchObject({ conversations: 1, records: 1 });
  expect(copy.text("conversations/")).toContain("kiteword");
  expect(copy.json("records.json")).toMatchObject([{ kind: "span", name: "GET /basket" }]);
  expect(copy.text()).not.toContain("spansecret");
});

test("a copy is whole although the server refuses some of its reads", async () => {
  await send(url, turnOf({ trace: "busy", conversation: "busy", word: "dunlinword", user: "dunlin" }));
  await new LedgerStore({ client, prefix: "langgraph-store/" }).put(["users"], "dunlin", { text: "kept" });
  const expected = await copyOf(client, "dunlin");
  const open = Reflect.get(ScanPool.prototype, "open");
  let calls = 0;
  using _ = spyOn(ScanPool.prototype, "open").mockImplementation(function (this: ScanPool, ...given) {
    if ((calls += 1) % 7 === 0) throw gauge.exceeded();
    return open.apply(this, given);
  });
  const { files: copy, report } = await copyOf(createLedgerClient({ url, attemptsMax: 1 }), "dunlin");
  expect(calls).toBeGreaterThan(7);
  expect(report).toMatchObject({ complete: true, conversations: 1, items: 1 });
  expect(copy.text("conversations/")).toBe(expected.files.text("conversations/"));
});

test("traces whose pointers have expired are still in the copy", async () => {
  await send(url, turnOf({ trace: "expired", conversation: "expired", word: "rookword", user: "rook" }));
  await client.erase("otel/shop/expired", "all");
  const { files: copy, report } = await copyOf(client, "rook", { prefix: "otel/shop/" });
  expect(report.conversations).toBe(1);
  expect(copy.text("expired.txt")).toContain("rookword");
});
