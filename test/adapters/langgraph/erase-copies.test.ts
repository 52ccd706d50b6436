/** An erasure takes every known copy, or it is incomplete each time. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { Command, interrupt, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { LedgerSaver, LedgerStore } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startWithTokens } from "../../console/signed-in.ts";
import { patienceMs } from "../../support/until.ts";
import { cli, type Ran } from "../../conversations/erasing.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startWithTokens();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin } = server;

const tokenFor = async (...patterns: string[]): Promise<string> =>
  (
    await admin.access.issue(
      "tenant",
      patterns.flatMap((each) => (each.includes(":") ? each : [`read:${each}`, `erase:${each}`])),
    )
  ).token;
const wide = await tokenFor("*", "append:*");
const run = (line: string, token = wide): Promise<Ran> =>
  cli(url, line.split(" "), { env: { CONVERGE_LEDGER_TOKEN: token } });
const remove = (path: string, token = wide): Promise<Response> =>
  fetch(`${url}/v1/conversations${path}`, {
    method: "DELETE",
    headers: { authorization: `Bearer ${token}` },
  });
const left = async (...words: string[]): Promise<string[]> => {
  const { out } = await run("dump");
  return words.filter((word) => out.includes(word));
};

/** An application with its threads and its store. */
function applicationOf(name: string) {
  const saver = new LedgerSaver({ client: admin, prefix: `${name}/langgraph/` });
  const graph = new StateGraph(MessagesAnnotation)
    .addNode("answer", () => ({ messages: [{ role: "assistant", content: "Noted." }] }))
    .addEdge(START, "answer")
    .compile({ checkpointer: saver });
  const store = new LedgerStore({ client: admin, prefix: `${name}/langgraph-store/` });
  return {
    async ask(thread: string, content: string, user?: string): Promise<void> {
      const metadata = user === undefined ? {} : { user_id: user };
      await graph.invoke(
        { messages: [{ role: "user", content }] },
        { configurable: { thread_id: thread }, metadata },
      );
    },
    async copy(from: string, to: string): Promise<void> {
      const saved = await Array.fromAsync(saver.list({ configurable: { thread_id: from } }));
      for (const { parentConfig, checkpoint, metadata, pendingWrites = [] } of saved.toReversed()) {
        const configurable = { ...parentConfig?.configurable, thread_id: to, checkpoint_ns: "" };
        if (metadata === undefined) continue;
        const stored = await saver.put({ configurable }, checkpoint, metadata, checkpoint.channel_versions);
        for (const [task, writes] of Map.groupBy(pendingWrites, ([each]) => each))
          await saver.putWrites(
            stored,
            writes.map(([, channel, value]) => [channel, value]),
            task,
          );
      }
    },
    remember: (user: string, text: string) => store.put(["memories", user], "hobby", { text }),
  };
}

async function sendSpans(traceId: string, ...spans: Record<string, string>[]): Promise<void> {
  const pairs = (values: Record<string, string>): object[] =>
    Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));
  const nowNs = BigInt(Date.now()) * 1_000_000n;
  const idAt = (at: number): string => String(at + 1).padStart(16, "0");
  const sent = spans.map((attributes, at) => ({
    traceId,
    spanId: idAt(at),
    parentSpanId: at === 0 ? "" : idAt(0),
    name: "chat",
    attributes: pairs(attributes),
    startTimeUnixNano: String(nowNs - 1000n),
    endTimeUnixNano: String(nowNs),
  }));
  const resource = { attributes: pairs({ "service.name": "desk" }) };
  const answer = await fetch(`${url}/v1/traces`, {
    method: "POST",
    headers: { authorization: `Bearer ${wide}`, "content-type": "application/json" },
    body: JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans: sent }] }] }),
  });
  expect(answer.status).toBe(200);
}

/** Each call has the whole history. Returns the contexts of the traces. */
async function chat(
  name: string,
  texts: readonly string[],
  { isStored = true, below = [] as Record<string, string>[] } = {},
): Promise<string[]> {
  const messages = texts.map((content, at) => ({
    role: at % 2 === 0 ? "user" : "assistant",
    parts: [{ type: "text", content }],
  }));
  const traces: string[] = [];
  for (const [at, { role }] of messages.entries()) {
    if (isStored) await admin.append(`chats/${name}`, "message", { role, content: texts[at] });
    if (role === "user") continue;
    const traceId = crypto.randomUUID().replaceAll("-", "");
    const call = {
      "gen_ai.operation.name": "chat",
      "gen_ai.conversation.id": name,
      "user.id": `owner-of-${name}`,
      "gen_ai.input.messages": JSON.stringify(messages.slice(0, at)),
      "gen_ai.output.messages": JSON.stringify([messages[at]]),
    };
    await sendSpans(traceId, call, ...below);
    traces.push(`otel/traces/${traceId}`);
    await Bun.sleep(2);
  }
  return traces;
}

const turns = (code: string): string[] => [
  `My door code is ${code}, please pass it on.`,
  "The courier will know.",
  `Is there parking near ${code.at(0)} street?`,
  "Yes, behind the house.",
];
const isLive = async (contextId: string): Promise<boolean> =>
  (await Array.fromAsync(admin.get(contextId, { key: "span" }))).length > 0;

test.each<[string, (prefix: string, related: boolean | undefined) => Promise<unknown>]>([
  [
    "command",
    (prefix, related) => run(`erase --user m1 --prefix ${prefix}${related === false ? " --no-related" : ""}`),
  ],
  [
    "http",
    (prefix, related) => remove(`?user=m1&prefix=${prefix}${related === false ? "&related=false" : ""}`),
  ],
  ["client", (prefix, related) => admin.eraseUser("m1", { prefix, related })],
])("the %s takes a user's memories unless it is told to keep them", async (name, erase) => {
  const [own, other] = [applicationOf(name), applicationOf(`beside${name}`)];
  await own.ask("t", "I need a reed", "m1");
  await own.remember("m1", `${name}oboe`);
  await own.remember("m2", `${name}cello`);
  await other.remember("m1", `${name}harp`);
  const words = ["oboe", "cello", "harp"].map((word) => name + word);
  await erase(`${name}/langgraph/`, false);
  expect(await left(...words)).toEqual(words);
  await erase(`${name}/langgraph/`, undefined);
  expect(await left(...words)).toEqual(words.slice(1));
});

test.each([
  ["unread", []],
  ["readonly", ["read:readonly/*"]],
])(
  "memories in an %s store make each erasure incomplete, until a wider token takes them",
  async (name, more) => {
    const app = applicationOf(name);
    await app.ask("t", `${name}question`, "m1");
    await app.remember("m1", `${name}memory`);
    const [query, narrow] = [
      `?user=m1&prefix=${name}/langgraph/`,
      await tokenFor(`${name}/langgraph/*`, ...more),
    ];
    for (let attempt = 0; attempt < 3; attempt += 1) {
      const answer = await remove(query, narrow);
      expect(answer.status).toBe(503);
      expect((await answer.text()).includes("langgraph-store")).toBe(more.length > 0);
    }
    expect(await left(`${name}question`, `${name}memory`)).toEqual([`${name}memory`]);
    expect((await remove(`?user=m2&prefix=${name}/langgraph/`, narrow)).status).toBe(200);
    expect((await remove(query)).status).toBe(200);
    expect(await left(`${name}memory`)).toEqual([]);
    expect((await remove(query, narrow)).status).toBe(200);
  },
);

test("a copied thread goes with its original, but the original not with its copy", async () => {
  const app = applicationOf("copied");
  await app.ask("first", "copiedword");
  for (const copy of ["second", "third"]) await app.copy("first", copy);
  expect((await run("erase --conversation copied/langgraph/third")).code).toBe(1);
  expect((await run("erase --conversation copied/langgraph/third --no-related")).code).toBe(0);
  expect((await run("show copied/langgraph/first")).out).toContain("copiedword");
  expect((await run("erase --conversation copied/langgraph/first")).code).toBe(0);
  expect((await admin.conversations({ prefix: "copied/" })).conversations).toEqual([]);
  expect((await run("erase --conversation copied/langgraph/third")).code).toBe(0);
});

test("a fork stays whose own words are in no checkpoint", async () => {
  const app = applicationOf("paused");
  const form = new StateGraph(MessagesAnnotation)
    .addNode("ask", () => ({ messages: ["Name?", "Street?"].map((text) => String(interrupt(text))) }))
    .addEdge(START, "ask")
    .compile({ checkpointer: new LedgerSaver({ client: admin, prefix: "paused/langgraph/" }) });
  await form.invoke({ messages: ["Sign me up"] }, { configurable: { thread_id: "first" } });
  for (const copy of ["answered", "noted", "untouched"]) await app.copy("first", copy);
  await form.invoke(new Command({ resume: "pausedname" }), { configurable: { thread_id: "answered" } });
  await admin.append("paused/langgraph/noted", "note", "pausednote");
  expect((await run("erase --conversation paused/langgraph/first")).code).toBe(1);
  expect(await left("pausedname", "pausednote")).toEqual(["pausedname", "pausednote"]);
  expect((await admin.conversations({ prefix: "paused/langgraph/u" })).conversations).toEqual([]);
});

test("a fork with turns of its own stays, and each erasure says so until it is chosen", async () => {
  const app = applicationOf("forked");
  await app.ask("first", "forkedword");
  await app.copy("first", "fork");
  await app.ask("fork", "ownword");
  const narrow = await run(
    "erase --conversation forked/langgraph/first",
    await tokenFor("forked/langgraph/first*"),
  );
  expect(narrow).toMatchObject({ code: 1, err: expect.stringContaining("a fork with the same messages") });
  expect(narrow.out + narrow.err).not.toContain("langgraph/fork");
  for (let attempt = 0; attempt < 2; attempt += 1)
    expect(await run("erase --conversation forked/langgraph/first")).toMatchObject({
      code: 1,
      err: expect.stringContaining("converge-ledger erase --conversation forked/langgraph/fork"),
    });
  expect((await run("show forked/langgraph/fork")).out).toContain("ownword");
  expect((await remove("/forked%2Flanggraph%2Ffirst?also=forked/langgraph/fork")).status).toBe(200);
  expect((await run("erase --conversation forked/langgraph/first")).code).toBe(0);
});

test("a fork that one request keeps makes the next one incomplete", async () => {
  const app = applicationOf("kept");
  await app.ask("first", "keptword");
  await app.copy("first", "fork");
  await app.ask("fork", "ownword");
  expect((await run("erase --conversation kept/langgraph/first --no-related")).code).toBe(0);
  expect((await run("erase --conversation kept/langgraph/first")).code).toBe(1);
});

test("a thread from a template takes its own later copy, and no other copy of the template", async () => {
  const app = applicationOf("sibling");
  await app.ask("start", "Welcome aboard");
  await app.copy("start", "mine");
  await app.ask("mine", "siblingword", "m1");
  await app.copy("start", "unused");
  await app.copy("mine", "later");
  await run("erase --conversation sibling/langgraph/mine");
  expect(await left("siblingword")).toEqual([]);
  const { conversations } = await admin.conversations({ prefix: "sibling/" });
  expect(conversations.map(({ id }) => id).toSorted()).toEqual([
    "sibling/langgraph/start",
    "sibling/langgraph/unused",
  ]);
});

test("a template and its other copies are not the user's", async () => {
  const app = applicationOf("template");
  await app.ask("start", "Welcome aboard");
  for (const thread of ["mine", "theirs", "unused"]) await app.copy("start", thread);
  await app.ask("mine", "my question", "m1");
  await app.ask("theirs", "their question", "m2");
  expect((await admin.eraseUser("m1", { prefix: "template/langgraph/" })).complete).toBe(true);
  expect((await admin.conversations({ prefix: "template/" })).conversations).toHaveLength(3);
});

test.each([
  ["hidden", []],
  ["visible", ["read:*"]],
])("%s traces that the token may not erase make each erasure incomplete", async (name, more) => {
  await chat(name, turns(`${name}-58`));
  const narrow = await tokenFor("chats/*", ...more);
  for (let attempt = 0; attempt < 3; attempt += 1)
    expect((await run(`erase --conversation chats/${name}`, narrow)).code).toBe(1);
  expect((await run(`erase --conversation chats/${name}`)).code).toBe(0);
  expect(await left(`${name}-58`)).toEqual([]);
});

test("an erased message leaves its trace and the later calls, and the chat is still its user's", async () => {
  await chat("visit", turns("heron-58"));
  expect((await run("erase chats/visit@1")).code).toBe(0);
  expect(await left("heron-58")).toEqual([]);
  expect((await run("show chats/visit")).out).toContain("behind the house");
  expect((await run("erase chats/visit@1")).code).toBe(0);
  await admin.eraseUser("owner-of-visit", { allApplications: true });
  expect((await admin.conversations({ prefix: "chats/visit" })).conversations).toEqual([]);
});

test("a short message takes no trace of an equal one before it", async () => {
  const traces = await chat("short", [
    "yes",
    "Shall I book the first room?",
    "yes",
    "The second one is booked.",
  ]);
  expect((await run("erase chats/short@3")).code).toBe(0);
  expect(await Promise.all(traces.map(isLive))).toEqual([true, false]);
});

test("a range leaves the traces", async () => {
  const traces = await chat("pruned", turns("ibis-58"));
  expect((await run("erase chats/pruned --from 1 --to 1")).code).toBe(0);
  expect(await Promise.all(traces.map(isLive))).toEqual([true, true]);
});

test("no span stays that only the erased one has tied to the chat", async () => {
  const below = [{ "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "orphanword" }];
  await chat("tools", turns("crane-58"), { below });
  expect((await run("erase chats/tools@1")).code).toBe(0);
  expect(await left("crane-58", "orphanword")).toEqual([]);
});

test("the only record of a later turn stays, and is named each time with the command that erases it", async () => {
  const [first, second] = await chat("traced", turns("stork-58"), { isStored: false });
  const command = `erase --from 1 --to 1 ${second}`;
  for (let attempt = 0; attempt < 3; attempt += 1)
    expect(await run(`erase ${first}@1`)).toMatchObject({ code: 1, err: expect.stringContaining(command) });
  expect((await run("show otel/desk/traced")).out).toContain("behind the house");
  expect((await run(command)).code).toBe(0);
  expect((await run(`erase ${first}@1`)).code).toBe(0);
  expect(await left("stork-58")).toEqual([]);
});

test("traces of a message that the token may not erase go in a repetition with a wider one", async () => {
  await chat("denied", turns("egret-58"));
  const narrow = await tokenFor("chats/*");
  for (let attempt = 0; attempt < 2; attempt += 1) {
    const { code, err } = await run("erase chats/denied@1", narrow);
    expect([code, err.includes("otel/")]).toEqual([1, false]);
  }
  await createLedgerClient({ url, token: wide }).eraseValue("chats/denied", 1);
  expect(await left("egret-58")).toEqual([]);
});

test("later lists that repeat a message are named", async () => {
  const list = turns("raven-58").map((content, at) => ({
    role: at % 2 === 0 ? "user" : "assistant",
    content,
  }));
  for (const length of [2, 3, 4]) await admin.append("chats/lists", "messages", list.slice(0, length));
  expect(await run("erase chats/lists@1")).toMatchObject({
    code: 1,
    err: expect.stringContaining("erase --from 2 --to 3 chats/lists"),
  });
});

test("an evaluation that the token may not read makes each erasure incomplete, until a wider token takes it", async () => {
  const response = { "gen_ai.response.id": `chatcmpl-${"7".repeat(29)}` };
  const call = { "gen_ai.operation.name": "chat", "gen_ai.conversation.id": "judged", ...response };
  await sendSpans(crypto.randomUUID().replaceAll("-", ""), call);
  await admin.append("otel/judge", "log", {
    eventName: "gen_ai.evaluation.result",
    attributes: {
      ...response,
      "gen_ai.evaluation.name": "tone",
      "gen_ai.evaluation.explanation": "judgedword",
    },
    resource: {},
    scope: {},
  });
  const narrow = await tokenFor("otel/desk*", "otel/traces/*");
  for (let attempt = 0; attempt < 3; attempt += 1)
    expect((await run("erase --conversation otel/desk/judged", narrow)).code).toBe(1);
  expect((await run("erase --conversation otel/desk/judged")).code).toBe(0);
  expect(await left("judgedword")).toEqual([]);
});
