import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { createHash } from "node:crypto";
import { segmentOf } from "../../src/api/otel/layout.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { limits } from "../../src/core/limits.ts";
import { send } from "../console/recorded-traces.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { withRepeats } from "../support/release-tier.ts";
import { patienceMs } from "../support/until.ts";
import {
  cli,
  entriesWith,
  repeatInterrupted,
  type RunOptions,
  sendChat,
  store,
  traceContext,
  turnOf,
} from "./erasing.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });
const erase = (id: string, options?: RunOptions, ...flags: string[]) =>
  cli(url, ["erase", "--conversation", id, ...flags], options);
const left = (word: string): Promise<number> => entriesWith(client, word);
const listed = async (prefix: string): Promise<string[]> =>
  (await Array.fromAsync(client.list({ prefix }))).map(({ contextId }) => contextId);

const sequencesIn = async (contextId: string): Promise<bigint[]> =>
  (await Array.fromAsync(client.get(contextId)))
    .filter(({ key }) => key === "span" || key === "log")
    .map(({ sequence }) => sequence);

test.each(withRepeats(["plain-imported"], ["pydantic-ai", "langgraph", "openai-agents", "ai-sdk"]))(
  "a conversation of %s is erased as its adapter would, also twice",
  async (recording) => {
    const id = `each/${recording}`;
    await store(client, recording, id, "eachword");
    expect(await erase(id)).toMatchObject({ code: 0, err: "" });
    expect(await listed(id)).toEqual([]);
    expect(await erase(id)).toMatchObject({ code: 0, out: expect.stringContaining("already erased") });
  },
);

test("a trace without a conversation, and a coding agent's chat, are erased with a warning", async () => {
  await send(url, turnOf({ trace: "lone", conversation: "", word: "loneword" }));
  await send(url, turnOf({ trace: "named", conversation: "named", word: "namedword" }));
  await store(client, "claude-python", "claude/p/warned", "warnedword");
  for (const [id, err] of [
    [traceContext("lone"), expect.stringMatching(/^a trace that .*search.*gen_ai\.conversation\.id.*\n$/)],
    ["claude/p/warned", expect.stringContaining("agent's own transcript")],
    ["otel/shop/named", ""],
  ])
    expect(await erase(id)).toMatchObject({ code: 0, err });
});

test("the server's own contexts are no copies of a chat with their name", async () => {
  await send(url, turnOf({ trace: "marked", conversation: "marked", word: "markedword" }));
  await erase("otel/shop/marked");
  expect(await listed("converge-ledger/late")).toHaveLength(1);
  await client.append("chats/late", "message", JSON.stringify({ role: "user", content: "hello" }));
  expect(JSON.parse((await erase("chats/late", {}, "--dry-run", "--json")).out)).toMatchObject({ stays: [] });
});

test("the plan comes first, and nothing is erased without consent", async () => {
  await send(url, turnOf({ trace: "asked 2", conversation: "asked", word: "askedword" }));
  await store(client, "langgraph", "langgraph/asked", "threadword");
  const before = await left("askedword");
  const refused = await erase("otel/shop/asked", { isTerminal: true, input: "n\n" });
  expect(refused).toMatchObject({ code: 1, err: expect.stringContaining("Erase 1 conversation at") });
  expect(refused.out).toContain(`trace    ${traceContext("asked 2")}: all entries`);
  expect(refused.out).toContain("stays: langgraph/asked (has the same id");
  expect(JSON.parse((await erase("langgraph/asked", {}, "--dry-run", "--json")).out)).toMatchObject({
    conversations: [{ id: "langgraph/asked", parts: [{ role: "main", whole: true }] }],
    stays: [{ contextId: "otel/shop/asked" }],
  });
  expect(await left("askedword")).toBe(before);
  expect(await erase("otel/shop/asked", { isTerminal: true, input: "y\n" })).toMatchObject({ code: 0 });
  expect(await left("askedword")).toBe(0);
});

test("a forged pointer erases nothing, and a forged span only itself", async () => {
  for (const trace of ["victim 1", "victim 2"])
    await send(url, turnOf({ trace, conversation: "victim", word: "victimword" }));
  await send(url, turnOf({ trace: "forger", conversation: "forger", word: "forgerword" }));
  await client.append("notes", "note", "victimword");
  const before = await left("victimword");
  for (const context of [traceContext("victim 1"), "notes", "otel/shop/victim"])
    await client.append("otel/shop/forger", "trace", { context, traceId: context.slice(-32) });
  await send(url, turnOf({ trace: "victim 2", conversation: "forger", word: "forgerword" }));
  expect(await erase("otel/shop/forger")).toMatchObject({ code: 0 });
  expect([await left("forgerword"), await left("victimword")]).toEqual([0, before]);
});

test("neither a log record nor a repeated span id takes a neighbour's spans", async () => {
  const turn = turnOf({ trace: "taken", conversation: "owner", word: "ownerword" });
  await send(url, turn);
  const before = await sequencesIn(traceContext("taken"));
  const claim = { attributes: { "gen_ai.conversation.id": "taker" } };
  const spans = turn.filter((record) => "name" in record);
  for (const [key, record] of [
    ["span", spans.find(({ name }) => name === "turn")],
    ...spans.map(({ spanId, resource }) => ["log", { spanId, resource }] as const),
  ] as const)
    await client.append(traceContext("taken"), key, { ...record, ...claim, scope: {} });
  expect(await erase("otel/shop/taker")).toMatchObject({ code: 0 });
  expect(await sequencesIn(traceContext("taken"))).toEqual(before);
});

test("a shared trace whose pointers are gone is not erased as a conversation of its own", async () => {
  for (const conversation of ["lost", "found"])
    await send(url, turnOf({ trace: "orphan", conversation, word: `${conversation}word` }));
  await client.erase("otel/shop/lost", "all");
  const before = await left("foundword");
  expect(await erase(traceContext("orphan"))).toMatchObject({
    code: 1,
    err: expect.stringContaining("give one of these to --conversation"),
  });
  expect(await erase("otel/shop/lost")).toMatchObject({ code: 0 });
  expect([await left("lostword"), await left("foundword")]).toEqual([0, before]);
});

test("traces are found without their pointers, and behind a message", async () => {
  for (const conversation of ["expired", "covered"])
    await send(url, turnOf({ trace: conversation, conversation, word: "hiddenword" }));
  await client.erase("otel/shop/expired", 1);
  await client.append("otel/shop/covered", "message", { role: "user", content: "hello" });
  for (const id of ["expired", "covered"]) expect(await erase(`otel/shop/${id}`)).toMatchObject({ code: 0 });
  expect(await left("hiddenword")).toBe(0);
});

test("log records with only a session id are erased, and namesakes under any prefix are named", async () => {
  await send(url, turnOf({ trace: "logged", conversation: "logged", word: "loggedword" }));
  const resource = { attributes: { "service.name": "shop" } };
  await send(
    url,
    ["logged", "logged2"].map((id) => ({ body: `${id}word`, attributes: { "session.id": id }, resource })),
  );
  await client.append("claude/p/logged", "line:user", {});
  const { out, err } = await erase("otel/shop/logged", {}, "--json");
  const [plan, first] = out
    .trim()
    .split("\n")
    .map((line): unknown => JSON.parse(line));
  expect([plan, first]).toMatchObject([
    { stays: [{ contextId: "claude/p/logged" }] },
    { contextId: "otel/shop" },
  ]);
  expect(err).toContain("related contexts stay");
  expect([await left("loggedword"), await left("logged2word")]).toEqual([0, 1]);
});

test("log records whose resource has the session id are erased, unless they name another chat", async () => {
  await send(url, turnOf({ trace: "visit", conversation: "visit", word: "visitword" }));
  const resource = { attributes: { "service.name": "shop", "session.id": "visit" } };
  await send(url, [
    { body: "visitword", attributes: {}, resource },
    { body: "visitword again", attributes: { "session.id": "visit" }, resource },
    { body: "besideword", attributes: { "session.id": "beside" }, resource },
    { body: "besideword again", attributes: { "ai.telemetry.metadata.chatId": "beside" }, resource },
  ]);
  expect(await erase("otel/shop/visit")).toMatchObject({ code: 0 });
  expect([await left("visitword"), await left("besideword")]).toEqual([0, 2]);
});

test.each([
  ["langfuse.session.id", "traced"],
  ["traceloop.association.properties.chat_id", "propertied"],
  ["session.id", "long".repeat(80)],
])("log records without a trace go with the chat that their %s names", async (attribute, name) => {
  const [word, other] = [`${name.slice(0, 8)}word`, `${name.slice(0, 8)}other`];
  await send(url, turnOf({ trace: word, conversation: name, word }));
  const resource = { attributes: { "service.name": "shop" } };
  await send(url, [
    { body: word, attributes: { [attribute]: name }, resource },
    { body: other, attributes: { [attribute]: `${name}2`, note: name }, resource },
  ]);
  expect(await erase(`otel/shop/${segmentOf(name)}`)).toMatchObject({ code: 0 });
  expect([await left(word), await left(other)]).toEqual([0, 1]);
});

test("the operator's attribute decides which chat a log record without a trace names", async () => {
  await cli(url, ["attributes", "set", "helpdesk", "--conversation", "app.customer+app.ticket"]);
  const resource = { attributes: { "service.name": "helpdesk" } };
  const attributes = { "app.customer": "c1", "app.ticket": "7" };
  const spans = turnOf({ trace: "ticket", conversation: "", word: "ticketword" });
  await send(
    url,
    spans.map((span) => ({
      ...span,
      resource,
      attributes: { ...(span["attributes"] as object), ...attributes },
    })),
  );
  await send(url, [
    { body: "ticketword", attributes, resource },
    { body: "nextword", attributes: { ...attributes, "app.ticket": "8" }, resource },
    { body: "nextword again", attributes: { "langfuse.session.id": "c1:7" }, resource },
  ]);
  expect(await erase("otel/helpdesk/c1:7")).toMatchObject({ code: 0 });
  expect([await left("ticketword"), await left("nextword")]).toEqual([0, 2]);
});

test("among many log records, the index finds those of a chat", async () => {
  const resource = { attributes: { "service.name": "busy" } };
  const spans = turnOf({ trace: "busy", conversation: "noisy", word: "noisyword" });
  await send(
    url,
    spans.map((span) => ({ ...span, resource })),
  );
  await send(url, [
    ...Array.from({ length: 1500 }, (_, at) => ({ body: `line ${at}`, attributes: {}, resource })),
    { body: "noisyword", attributes: { "langfuse.session.id": "noisy" }, resource },
    { body: "noisyword", attributes: { "langfuse.observation.metadata.thread_id": '"noisy"' }, resource },
  ]);
  expect(await erase("otel/busy/noisy")).toMatchObject({ code: 0 });
  expect(await left("noisyword")).toBe(0);
});

test("under a shared id, another user keeps the log records whose resource has that id", async () => {
  const service = { "service.name": "shop" };
  for (const user of ["leaving", "staying"]) {
    const [body, attributes] = [`${user}word`, { "user.id": user }];
    await send(url, turnOf({ trace: user, conversation: "desk", word: `${user}turn`, user }));
    await send(url, [{ body, attributes, resource: { attributes: { ...service, "session.id": "desk" } } }]);
    await send(url, [
      { body, attributes: { ...attributes, "session.id": "desk" }, resource: { attributes: service } },
    ]);
  }
  expect(await erase("otel/shop/desk", {}, "--user", "leaving")).toMatchObject({ code: 0 });
  expect([await left("leavingword"), await left("stayingword")]).toEqual([0, 2]);
});

test("the plan of --user names the other users of a conversation", async () => {
  for (const user of ["first", "second"])
    await send(url, turnOf({ trace: user, conversation: "group", word: "groupword", user }));
  const { out, err } = await cli(url, ["erase", "--user", "first", "--dry-run"]);
  expect(out).toContain("conversation otel/shop/group, also of the user second");
  expect(err).toContain("conversations that name no user stay");
});

test("a span that the server has split leaves no part in a shared trace", async () => {
  const turn = turnOf({ trace: "large", conversation: "large", word: "largeword" });
  const text = "largeword ".repeat(Math.ceil(limits.payloadBytesMax / 10));
  await send(
    url,
    turn.map((record) => (record["name"] === "turn" ? { ...record, status: { message: text } } : record)),
  );
  await send(url, turnOf({ trace: "large", conversation: "small", word: "smallword" }));
  const parts = async (): Promise<number> =>
    (await Array.fromAsync(client.get(traceContext("large")))).filter(({ key }) => key.startsWith("parts:"))
      .length;
  const neighbours = await left("smallword");
  expect(await parts()).toBeGreaterThan(1);
  expect(await erase("otel/shop/large")).toMatchObject({ code: 0 });
  expect([await parts(), await left("largeword"), await left("smallword")]).toEqual([0, 0, neighbours]);
});

test("--whole-traces erases a neighbour's records in a shared trace", async () => {
  for (const conversation of ["one", "other"])
    await send(url, turnOf({ trace: "both", conversation, word: "bothword" }));
  expect((await erase("otel/shop/one", {}, "--whole-traces")).out).toContain("also those of otel/shop/other");
  expect(await left("bothword")).toBe(0);
});

test.each(withRepeats(["--user"], ["--conversation"]))(
  "%s can be repeated after an interruption at any step",
  async (flag) => {
    const name = `cut${flag}`;
    await sendChat(url, name, "cutword");
    await send(url, turnOf({ trace: `${name} 1`, conversation: "beside", word: "besideword" }));
    // Only the second service names the user.
    for (const [turn, user] of [[2], [4, name]] as const)
      await send(
        url,
        turnOf({ trace: `${name} ${turn}`, conversation: name, word: "cutword", service: "tools", user }),
      );
    const before = await left("besideword");
    const args = ["erase", flag, flag === "--user" ? name : `otel/shop/${name}`];
    expect(await repeatInterrupted(url, args)).toBeGreaterThan(4);
    expect([await left("cutword"), await left("besideword")]).toEqual([0, before]);
    expect([await listed(`otel/shop/${name}`), await listed(`otel/tools/${name}`)]).toEqual([[], []]);
  },
);

test.each([
  ["otel/shop/", "folder"],
  ["otel/shop/part*", "partial"],
])("--user with the prefix %s can be repeated after an interruption at any step", async (prefix, name) => {
  await sendChat(url, name, "prefixword", name);
  const args = ["erase", "--user", name, "--prefix", prefix];
  expect(await repeatInterrupted(url, args)).toBeGreaterThan(2);
  expect(await left("prefixword")).toBe(0);
});

test("a trace without pointers goes with its user, if its conversation has the prefix", async () => {
  for (const [service, user, word] of [
    ["shop", "unpointed", "goneword"],
    ["shop", "neighbour", "staysword"],
    ["bank", "unpointed", "staysword"],
  ] as const) {
    await send(url, turnOf({ trace: service + user, conversation: user, word, user, service }));
    await client.erase(`otel/${service}/${user}`, "all");
  }
  const before = await left("staysword");
  expect(await client.eraseUser("unpointed", { prefix: "otel/shop/" })).toMatchObject({ complete: true });
  expect([await left("goneword"), await left("staysword")]).toEqual([0, before]);
});

test.each(["bank", "shop"])(
  "a shared trace without a bank's pointers is no gap for a user of the %s",
  async (usersService) => {
    const user = `batch-${usersService}`;
    for (const service of ["bank", "shop"]) {
      const [word, named] = [`${user}-${service}word`, service === usersService ? user : "somebody"];
      await send(
        url,
        turnOf({ trace: user, conversation: `${user}-${service}`, word, user: named, service }),
      );
    }
    await client.erase(`otel/bank/${user}-bank`, "all");
    const [inBank, inShop] = [await left(`${user}-bankword`), await left(`${user}-shopword`)];
    expect(await client.eraseUser(user, { prefix: "otel/shop/" })).toMatchObject({ complete: true });
    expect(await left(`${user}-bankword`)).toBe(inBank);
    expect(await left(`${user}-shopword`)).toBe(usersService === "shop" ? 0 : inShop);
  },
);

test.each([
  ["sharer-1", { prefix: "otel/shop/" }],
  ["sharer-2", { allApplications: true }],
] as const)(
  "a shared trace without pointers loses the conversation of %s, and no other: %j",
  async (user, options) => {
    for (const [name, word] of [
      [`beside-${user}`, "besidesharer"],
      [user, "sharerword"],
    ] as const) {
      await send(url, turnOf({ trace: user, conversation: name, word, user: name }));
      await client.erase(`otel/shop/${name}`, "all");
    }
    const before = await left("besidesharer");
    expect(await client.eraseUser(user, options)).toMatchObject({ complete: true });
    expect([await left("sharerword"), await left("besidesharer")]).toEqual([0, before]);
  },
);

test.each([
  ["first-1", { prefix: "otel/shop/" }],
  ["first-2", { allApplications: true }],
] as const)(
  "the erased traces of %s without a user are not counted as staying: %j",
  async (user, options) => {
    await send(url, turnOf({ trace: `beside ${user}`, conversation: "", word: "userless" }));
    const remarksOf = async (name: string) => {
      const { conversationsWithoutUser, notices } = await client.eraseUser(name, options);
      return { conversationsWithoutUser, notices };
    };
    // A list brings the catalog up to date. Behind the chats of earlier tests, the count would have a notice.
    await client.conversations();
    const before = await remarksOf("nobody");
    expect(before).toEqual({ conversationsWithoutUser: expect.any(Number), notices: [] });
    for (const named of [user, undefined])
      await send(
        url,
        turnOf({ trace: `${user} ${named}`, conversation: user, word: "firstword", user: named }),
      );
    await client.erase(`otel/shop/${user}`, "all");
    expect(await remarksOf(user)).toEqual(before);
    expect(await left("firstword")).toBe(0);
  },
);

test("several conversations of a user in a shared trace without pointers are named, and no other", async () => {
  for (const [conversation, user] of [
    ["twice-a", "twice"],
    ["twice-b", "between"],
    ["twice-c", "twice"],
  ] as const)
    await send(url, turnOf({ trace: "twice", conversation, word: `${user}word`, user }));
  for (const id of ["twice-a", "twice-c"]) await client.erase(`otel/shop/${id}`, "all");
  const args = ["erase", "--user", "twice", "--prefix", "otel/shop/"];
  expect(await cli(url, args)).toMatchObject({
    code: 1,
    err: expect.stringContaining("has records of otel/shop/twice-a, otel/shop/twice-c;"),
  });
  expect((await erase("otel/shop/twice-a")).code).toBe(0);
  expect(await cli(url, args)).toMatchObject({
    code: 1,
    err: expect.stringContaining("has records of otel/shop/twice-c;"),
  });
  const before = await left("betweenword");
  expect((await erase("otel/shop/twice-c")).code).toBe(0);
  expect((await cli(url, args)).code).toBe(0);
  expect([await left("twiceword"), await left("betweenword")]).toEqual([0, before]);
});

test("plain erase and export name what they leave out, and --conversation finds it afterwards", async () => {
  using folder = temporaryDirectory();
  await sendChat(url, "plain", "plainword");
  const exported = await cli(url, ["export", "otel/shop/plain", `${folder.path}/audit`]);
  expect(exported.err).toContain("leaves out 2 trace contexts");
  expect(exported.err).toContain("prove --conversation otel/shop/plain");
  await store(client, "claude-python", "claude/p/plain", "plainword");
  await store(client, "claude-python-subagent", "claude/p/plain/subagents%2Fagent-1", "plainword");
  for (const id of ["otel/shop/plain", "claude/p/plain"]) {
    expect((await cli(url, ["erase", id])).err).toContain(`erase --conversation ${id}`);
    expect(await left("plainword")).toBeGreaterThan(0);
    expect(await erase(id)).toMatchObject({ code: 0 });
  }
  expect(await left("plainword")).toBe(0);
});

test("plain erase names the log records that it leaves out, whichever attribute has the chat's id", async () => {
  await sendChat(url, "hinted", "hintedword");
  const resource = { attributes: { "service.name": "shop" } };
  await client.append("otel/shop", "log", {
    resource,
    scope: {},
    attributes: { "langfuse.session.id": "hinted" },
  });
  expect((await cli(url, ["erase", "otel/shop/hinted"])).err).toContain(
    "leaves out 2 trace contexts and 1 logs context",
  );
});

test("--user names the contexts that the layouts keep for the person", async () => {
  await store(client, "adk", "adk/garden/sessions/user/garden", "adkword");
  await client.append("adk/garden/users/user/state", "change:1", { plant: "rose" });
  const session = createHash("sha256").update('["garden"]').digest("hex").slice(0, 32);
  await client.append("adk/garden/users/user/memory", "memory", "adkword", { metadata: { session } });
  const asked = await cli(url, ["erase", "adk/garden/sessions/user/garden"], {
    isTerminal: true,
    input: "n\n",
  });
  expect(asked.err).toContain("leaves out 1 memories context");
  await client.append("langgraph-store/users/user/", "likes", { plant: "rose" });
  await client.append("langgraph-store/users/user2/", "likes", { plant: "rose" });
  const { code, out } = await cli(url, ["erase", "--user", "user", "--no-related"]);
  expect(out.match(/(?<=^stays: )\S+/gm)).toEqual([
    "adk/garden/users/user/memory",
    "adk/garden/users/user/state",
    "langgraph-store/users/user/",
  ]);
  expect([code, await left("adkword")]).toEqual([0, 0]);
});

test("a conversation that has recalled the erased one is named", async () => {
  await store(client, "langgraph", "langgraph/recalled", "recalledword");
  const { hits } = await client.search("recalledword");
  const found = hits.map(({ context, entry, excerpt }) => ({ ref: `${context}@${entry.sequence}`, excerpt }));
  const content = JSON.stringify({ found });
  await client.append("chats/later", "message", { role: "tool", tool_call_id: "1", content });
  await client.append("chats/other", "note", "see old-langgraph/recalled@3");
  const { out, err } = await erase("langgraph/recalled", {}, "--dry-run");
  expect(out.match(/^stays: .*/gm)).toEqual(["stays: chats/later (may quote its entries)"]);
  expect(err).not.toContain("incomplete");
  const mentions = Array.from({ length: 101 }, () => ({ key: "note", payload: "opened langgraph/recalled" }));
  await client.appendBatch("mentions", mentions);
  const among = await erase("langgraph/recalled");
  expect(among.out.match(/^stays: .*/gm)).toEqual(["stays: chats/later (may quote its entries)"]);
  expect(among.err).not.toContain("incomplete");
});

test.each(["erase --conversation", "prove --conversation", "show"])(
  "%s names the context of an application's own id, and leaves it alone",
  async (words) => {
    const command = words.split(" ");
    const [own, id] = [
      `user:${command[0]}@example.com/chat 1`,
      `langgraph/user%3A${command[0]}%40example.com%2Fchat%201`,
    ];
    await store(client, "langgraph", "langgraph/chat%201", "ownword");
    await store(client, "langgraph", id, "ownword");
    for (const given of [own, `langgraph/${own}`])
      expect(await cli(url, [...command, given])).toMatchObject({
        code: 1,
        err: expect.stringMatching(
          new RegExp(`^did you mean ${id}\\?\nerror: no conversation has the context "${given}"`),
        ),
      });
    expect(await listed(id)).toEqual([id]);
  },
);

test("at most five contexts are suggested", async () => {
  for (const folder of "abcdef") await client.append(`many-${folder}/shared-id`, "note", "text");
  expect((await cli(url, ["show", "shared-id"])).err.match(/^did you mean/gm)).toHaveLength(5);
});

test("a search in the context of a traced conversation points to --conversation", async () => {
  await send(url, turnOf({ trace: "pointed", conversation: "pointed", word: "pointedword" }));
  const { err } = await cli(url, ["search", "pointedword", "--context", "otel/shop/pointed"]);
  expect(err).toContain("search --conversation CTX WORD");
});

test("an entry in place of a context, and a page in place of an entry's evidence, get a hint", async () => {
  await store(client, "langgraph", "langgraph/hinted", "hintedword");
  expect((await cli(url, ["get", "langgraph/hinted@4"])).err).toContain("give the context without @SEQ");
  using folder = temporaryDirectory();
  const proven = await cli(url, ["prove", "langgraph/hinted", "-o", `${folder.path}/chat.html`]);
  expect(proven).toMatchObject({ code: 0, err: expect.stringContaining("give --conversation CTX") });
});

test("mistakes are refused", async () => {
  await send(url, turnOf({ trace: "whole 1", conversation: "whole", word: "wholeword" }));
  await client.append("by-hand", "note", "text");
  for (const [args, message] of [
    [[], "name what to erase"],
    [["by-hand", "--user", "7"], "name what to erase"],
    [["by-hand", "--dry-run"], "--dry-run needs --conversation"],
    [["--user", ""], "--user is empty"],
    [["--conversation", "by-hand", "--to", "1"], "cannot be used with"],
    [["--conversation", "by-hand"], "is no conversation"],
    [["--conversation", "otel/shop"], "is no conversation"],
    [["--conversation", traceContext("whole 1")], 'part of the conversation "otel/shop/whole"'],
  ] as const)
    expect(await cli(url, ["erase", ...args])).toMatchObject({
      code: 2,
      err: expect.stringContaining(message),
    });
});
