import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { projectRoot } from "../../scripts/steps/project.ts";
import { LedgerSessionStore } from "../../src/adapters/claude-agent/index.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { likelyOption } from "../../src/client/likely-option.ts";
import { clientRules, searchRules } from "../../src/client/option-rules.ts";
import { startListeners } from "../support/ledger-listeners.ts";

/** Calls as JavaScript makes them, without types. */
// oxlint-disable-next-line typescript/no-explicit-any
type Untyped = any;

const url = "http://ledger.test";
const client: Untyped = createLedgerClient({
  url,
  attemptsMax: 1,
  fetch: () => Promise.reject(new Error("it was sent")),
});

/** Returns the error of a call, or of the first step of its iterator. */
async function errorOf(call: () => Untyped): Promise<string> {
  try {
    await (await call())?.[Symbol.asyncIterator]?.().next();
    return "none";
  } catch (error) {
    return String(error);
  }
}

class Filters {
  get user(): string {
    return "secret";
  }
}

class Query {
  readonly userId = "secret";
}

test.each<[string, () => unknown]>([
  [
    'conversations has no option "userId"; did you mean user?',
    () => client.conversations({ userId: "secret" }),
  ],
  ['usage has no option "userId"; did you mean user?', () => client.usage(new Query())],
  ['search has no option "user_id"; did you mean user?', () => client.search("a", { user_id: undefined })],
  ['no option "constructor"; it takes signal, model', () => client.prices.list({ constructor: 1 })],
  ["did you mean idempotencyKey?", () => client.append("c", "k", 1, { idempotency_key: "secret" })],
  ["did you mean causes?", () => client.put("c", "k", 1, { cause: "c@1" })],
  ['append has no option "metadata"', () => client.append("c", { key: "k" }, { metadata: {} })],
  ['no field "value"; did you mean payload?', () => client.append("c", { key: "k", value: "secret" })],
  ['entries[1] of appendBatch has no field "meta"', () => client.appendBatch("c", [{}, { meta: {} }])],
  ['putBatch has no field "colour"', () => client.putBatch("c", [{ key: "k", colour: 1 }].values())],
  ["metadata is of type Map", () => client.append("c", "k", 1, { metadata: new Map([["a", "b"]]) })],
  ['metadata "run" is of type undefined', () => client.append("c", "k", 1, { metadata: { run: undefined } })],
  ["payload has a lone surrogate", () => client.put("c", "k", "secret\ud83d")],
  ["did you mean treeSize?", () => client.integrity.proveInclusion("c", { sequence: 1n, tree_size: 2n })],
  ["did you mean index?", () => client.addFeedback("c", { message: { context: "c", sequence: 1, indx: 0 } })],
  ["did you mean dryRun?", () => client.eraseConversation("c", { dry_run: true })],
  ["did you mean firstMs?", () => createLedgerClient({ url, backoff: { first: 1, maxMs: 2 } as Untyped })],
  ["backoff lacks maxMs", () => createLedgerClient({ url, backoff: { firstMs: 1 } as Untyped })],
  ["token has no effect beside client", () => new LedgerSessionStore({ client, token: "secret" })],

  ["conversations is of type string: give a plain object", () => client.conversations("secret")],
  ["is of type URLSearchParams", () => client.conversations(new URLSearchParams("user=secret"))],
  ["is of type Filters", () => client.conversations(new Filters())],
  ["give a plain object", () => client.conversations(Object.create({ user: "secret" }))],
  ["is of type AbortSignal", () => client.get("c", new AbortController().signal)],
  ["search has no argument 2", () => client.search(undefined, { user: "secret" })],
  ['search has no option "text"', () => client.search("a", { text: "secret" })],

  ["user is undefined", () => client.conversations({ user: undefined })],
  ["user is null", () => client.usage({ user: null })],
  ["user is of type number", () => client.countConversations({ user: 0 })],
  ["user is empty", () => client.flaggedAnswers({ user: "" })],
  ["agent is empty", () => client.conversations({ agent: "" })],
  ["prefixes is empty", () => client.search({ prefixes: [] })],
  ["prefixes is of type string", () => client.conversations({ prefixes: "secret" })],
  ["prefix is null", () => client.list({ prefix: null })],
  ["context is empty", () => client.scan({ context: "" })],
  ["key is empty", () => client.count({ key: [] })],
  ["where is of type Map", () => client.count({ where: new Map([["meta.user", "secret"]]) })],
  ['type undefined for "meta.user"', () => client.search({ where: { "meta.user": undefined } })],
  ['type object for "meta.user"', () => client.latest({ among: { "meta.user": [{ id: 1 }] } })],
  ["failed is of type string", () => client.conversations({ failed: "false" })],
  ["limit is NaN", () => client.get("c", { limit: Number.NaN })],
  ["after is of type number", () => client.get("c", { after: -1 })],
  ["facts is empty", () => client.attributes.remove("shop", { facts: [] })],
  ["from is empty", () => client.prices.remove("m", { from: "" })],
])("a call is refused before it is sent, without the value in its message: %s", async (told, call) => {
  const error = await errorOf(call);
  expect(error).toContain(told);
  expect(error).not.toContain("secret");
});

test("a call that returns a promise rejects it, and keeps its name", async () => {
  const answer: Promise<unknown> = client.describe("c", { zzz: 1 });
  await expect(answer).rejects.toBeInstanceOf(TypeError);
  expect(client.describe.name).toBe("describe");
});

test("the client's own values can be given back to it", async () => {
  const read = { $typeName: "", id: "a", sequence: 1n, appendedAtNs: 1n, lamport: 1n, contentHash: "" };
  const consumer = { $typeName: "", name: "n", prefix: "", key: "", cursor: "", savedAtNs: 1n, lag: {} };
  for (const call of [
    () => client.append("c", { ...read, key: "k" }),
    () => client.consumers.save("n", consumer),
    () => client.prices.set("m", { model: "m", from: "", input: 1, output: 2 }),
    () => client.integrity.proveInclusion("c", { ...read, key: "k" }),
    () => client.conversations(Object.assign(Object.create(null), { user: "u", agent: undefined })),
  ])
    expect(await errorOf(call)).toContain("it was sent");
});

test("last follows limit and newestFirst, and a watch takes a sequence as a number", async () => {
  await using server = await startListeners();
  const ledger: Untyped = createLedgerClient({ url: `http://127.0.0.1:${server.httpPort}` });
  await ledger.appendBatch("c", Array(12).fill({ key: "k" }));
  expect(await ledger.last("c", { limit: undefined })).toHaveLength(10);
  expect(await ledger.last("c", { limit: 2, newestFirst: true })).toMatchObject([
    { sequence: 12n },
    { sequence: 11n },
  ]);
  const entries = ledger.entries("c", { after: 11 });
  expect((await entries.next()).value.sequence).toBe(12n);
  await entries.return();
});

test("every method of the client refuses an unknown option", async () => {
  const methodsOf = (calls: object): Untyped[] =>
    Object.values(calls).flatMap((member) => (typeof member === "function" ? [member] : methodsOf(member)));
  const methods = methodsOf(client);
  expect(methods.length).toBeGreaterThan(70);
  for (const method of methods) {
    // The options are one of the first four arguments.
    const errors: string[] = [];
    for (const filler of ["c", {}, [], new Uint8Array(0)])
      for (const at of [0, 1, 2, 3])
        errors.push(await errorOf(() => method(...Array(at).fill(filler), { zzz: 1 })));
    expect(errors.join(), method.name).toMatch(
      method.name === "stepRecord" ? /no argument 2/ : /has no option "zzz"/,
    );
  }
});

/** For each file that declares exports with options: a call of each of them, in the order of the file. */
const otherCalls: Readonly<Record<string, readonly string[]>> = {
  "client/proof-calls": [
    'verified.proveEntry(client, "c@1", unknown)',
    'verified.proveChain(client, "c@1", unknown)',
    'verified.verifyEvidence("", unknown)',
    'verified.verifyChain("", unknown)',
  ],
  "client/verified-client": [
    'verifying.append("c", { key: "k" }, unknown)',
    'verifying.read("c", unknown)',
    'verifying.watch("c", unknown)',
    "verified.createVerifiedClient(client, unknown)",
  ],
  "adapters/ai-sdk/index": [
    'streams.record("id", undefined, unknown)',
    'streams.resumeResponse("id", unknown)',
    "aiSdk.createResumableStreamContext({ client, ...unknown })",
  ],
  "adapters/claude-agent/index": ["new claude.LedgerSessionStore({ client, ...unknown })"],
  "adapters/openai-agents/session": ['new openai.LedgerSession({ url: "http://127.0.0.1:1", ...unknown })'],
  "adapters/langgraph/saver": [
    "new langgraph.LedgerSaver({ client, ...unknown })",
    "new langgraph.LedgerSaver({ client }).prune([], unknown)",
  ],
  "adapters/langgraph/store/store": [
    "new langgraph.LedgerStore({ client, ...unknown })",
    'new langgraph.LedgerStore({ client }).put(["a"], "k", {}, false, unknown)',
    'new langgraph.LedgerStore({ client }).search(["a"], unknown)',
    "new langgraph.LedgerStore({ client }).listNamespaces(unknown)",
  ],
};

test.each(Object.entries(otherCalls))("all that takes options in %s is tried below", (file, calls) => {
  const declarations = readFileSync(`${projectRoot}/lib/${file}.d.ts`, "utf8");
  // LangGraph defines the options of these two.
  const own = declarations.replace(/^ *(?:list|getDeltaChannelHistory)\(.*/gm, "");
  expect(own.match(/(?<!readonly )\b(?:options|range)(?: \})?\??: /g)).toHaveLength(calls.length);
});

test("every other export with options refuses an unknown one, in plain Node", async () => {
  const calls = [
    ...Object.values(otherCalls).flat(),
    `createLedgerClient({ url: "${url}", ...unknown })`,
    "new langgraph.LedgerStore({ client, ttl: unknown })",
    "new langgraph.LedgerStore({ client, index: unknown })",
    'aiSdk.createChatStore({ client, userId: "u", ...unknown })',
    "chats.list(unknown)",
    'chats.save("c", [], unknown)',
    'chats.follow("c", unknown).next()',
    "page.createChatClient(unknown)",
    "page.createChatClient().list(unknown)",
  ];
  const program = `
    import { createLedgerClient } from "converge-ledger";
    import * as verified from "converge-ledger/verified";
    import * as aiSdk from "converge-ledger/ai-sdk";
    import * as page from "converge-ledger/ai-sdk/page";
    import * as claude from "converge-ledger/claude-agent";
    import * as openai from "converge-ledger/openai-agents";
    import * as langgraph from "converge-ledger/langgraph";
    globalThis.fetch = () => Promise.reject(new Error("it was sent"));
    const client = createLedgerClient({ url: "${url}", attemptsMax: 1, fetch });
    const unknown = { zzz: 1 };
    const verifying = verified.createVerifiedClient(client, { keys: [], hasher: await verified.loadPortableHasher() });
    const streams = aiSdk.createResumableStreamContext({ client });
    const chats = aiSdk.createChatStore({ client, userId: "u" });
    for (const call of [${calls.map((call) => `() => ${call}`).join(", ")}])
      console.log(await Promise.try(call).catch(({ message }) => / has no \\w+ "zzz"/.test(message)), String(call));`;
  const node = Bun.spawn(["node", "--input-type=module", "--eval", program], { cwd: projectRoot });
  expect((await node.stdout.text()).trimEnd().split("\n")).toEqual(calls.map((call) => `true () => ${call}`));
});

test.each([
  ["userId", "user"],
  ["user_id", "user"],
  ["User", "user"],
  ["usre", "user"],
  ["contextId", "context"],
  ["keys", "key"],
  ["page-token", "pageToken"],
  ["prefx", "prefix"],
  ["prefixs", "prefix"],
  ["q", "text"],
  ["tz", "timeZone"],
  ["author", "by"],
  ["timeout", "timeoutMs"],
  ["baseURL", "url"],
  ["retries", "attemptsMax"],
  ["colour", undefined],
  ["id", undefined],
  ["", undefined],
])("%p is taken for %p", (given, meant) => {
  expect([likelyOption(given, Object.keys({ ...searchRules, ...clientRules }))]).toEqual([meant]);
});
