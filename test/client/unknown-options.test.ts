/** Programs run in plain Node against lib/, each in its own process, since a process warns only once. */

import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { projectRoot } from "../../scripts/steps/project.ts";
import { likelyOption } from "../../src/client/likely-option.ts";
import { clientNames, searchNames } from "../../src/client/option-names.ts";
import { checkTypes } from "../../src/client/strict-options.ts";

/** `client` has no server. `attempt` resolves with the message of a call's error. */
const preamble = `
  import { createLedgerClient } from "converge-ledger";
  const client = createLedgerClient({ url: "http://127.0.0.1:1", attemptsMax: 1, fetch: () => Promise.reject(new Error("away")) });
  async function attempt(call) {
    try { await (await call())?.[Symbol.asyncIterator]?.().next(); } catch (error) { return error.message; }
  }
`;

async function run(program: string): Promise<{ output: string; warnings: string[] }> {
  const node = Bun.spawn(["node", "--input-type=module", "--eval", preamble + program], {
    cwd: projectRoot,
    stderr: "pipe",
  });
  const [output, errors] = await Promise.all([node.stdout.text(), node.stderr.text()]);
  expect(await node.exited, errors).toBe(0);
  return { output, warnings: errors.split("\n").filter((line) => line.startsWith("converge-ledger: ")) };
}

test("a warning comes once for each call and name, on stderr and without the value", async () => {
  const { output, warnings } = await run(`
    for (const time of [1, 2]) {
      await attempt(() => client.conversations({ userId: "secret", limit: 5 }));
      await attempt(() => client.search("words", { userId: undefined }));
      await attempt(() => client.prices.list({ colour: "secret", constructor: 1 }));
      await attempt(() => client.append("c", { key: "k" }, { metadata: {} }));
      await attempt(() => client.append("c", "k", 1, { metadata: {}, idempotency_key: "secret" }));
    }`);
  expect(output).toBe("");
  expect(warnings).toEqual([
    'converge-ledger: conversations has no option "userId", so it is ignored; did you mean user?',
    'converge-ledger: search has no option "userId", so it is ignored; did you mean user?',
    'converge-ledger: prices.list has no option "colour", so it is ignored; it takes signal, model',
    'converge-ledger: prices.list has no option "constructor", so it is ignored; it takes signal, model',
    'converge-ledger: append(context, entry) has no option "metadata", so it is ignored; it takes signal, causes, proof, salt, minCopies',
    'converge-ledger: append has no option "idempotency_key", so it is ignored; did you mean idempotencyKey?',
  ]);
});

test("no warning comes for an option that is refused, for what is no options object, or from an inner call", async () => {
  const { output, warnings } = await run(`
    console.log(await attempt(() => client.put("c", "k", 1, { cause: "c@1" })));
    console.log(await attempt(() => client.consume("n", { after: "" }, () => {})));
    for (const options of [null, 7, [1], new Uint8Array(9)]) await attempt(() => client.describe("c", options));
    await attempt(() => client.put("c", "k", 1, { metadata: {}, prove: true }));`);
  expect(output).toMatch(/^an append has no option cause.*\nconsume takes/);
  expect(warnings).toEqual([expect.stringContaining('put has no option "prove"')]);
});

test("no warning comes for the client's own values or an instance of a class, and no object makes a call throw", async () => {
  const { output, warnings } = await run(`
    class Filters { _user = "u"; get user() { return this._user; } }
    await attempt(() => client.conversations(new Filters()));
    await attempt(() => client.consumers.save("n", { $typeName: "", name: "n", prefix: "", key: "", cursor: "", savedAtNs: 1n, lag: {} }));
    await attempt(() => client.prices.set("m", { model: "m", from: "", input: 1, output: 2 }));
    await attempt(() => client.integrity.proveInclusion("c", { sequence: 1n, key: "k" }));
    const closed = new Proxy({}, { ownKeys() { throw new Error("closed"); } });
    console.log(await client.describe("c", closed).catch(({ message }) => message), client.get.name);`);
  expect(output).toMatch(/away.* get\n$/);
  expect(warnings).toEqual([]);
});

test("a text in the place of the options, and a misspelt field of an entry, get a warning too", async () => {
  const { warnings } = await run(`
    await attempt(() => client.conversations("chats/"));
    const read = { id: "a", sequence: 1n, appendedAtNs: 1n, lamport: 1n, contentHash: "", context: "c", colour: "red" };
    await attempt(() => client.append("c", { ...read, key: "k", idempotency_key: "a" }));
    await attempt(() => client.appendBatch("c", [{ key: "k", idempotency_key: "a" }, { key: "k", meta: {} }]));`);
  expect(warnings).toEqual([
    expect.stringMatching(/: conversations was given a text in the place of its options; it takes .*prefix/),
    'converge-ledger: an entry has no field "idempotency_key", so it is ignored; did you mean idempotencyKey?',
    'converge-ledger: an entry has no field "meta", so it is ignored; did you mean metadata?',
  ]);
});

test("names that come from data end the warnings, and fill no memory", async () => {
  const { warnings } = await run(
    `for (let at = 0; at < 1000; at += 1) client.list({ [at + "\\n".repeat(10_000)]: 1 });`,
  );
  expect(warnings).toHaveLength(200);
  expect(warnings.filter((line) => line.length > 300)).toEqual([]);
  expect(warnings.at(-1)).toEndWith("(further unknown options are not reported)");
});

test("every method of the client warns of an unknown option, or refuses it", async () => {
  const { output } = await run(`
    const unknown = { zzz: 1 };
    const special = { eraseUser: ["u", { prefix: "", ...unknown }], exportUser: ["u", () => {}, { prefix: "", ...unknown }] };
    async function tryAll(calls, path) {
      for (const [name, member] of Object.entries(calls)) {
        if (typeof member !== "function") { await tryAll(member, name + "."); continue; }
        let told = "";
        console.warn = (text) => (told += text);
        const refusal = await attempt(() => member(...(special[name] ?? Array(4).fill(unknown))));
        const isTold = told.startsWith("converge-ledger: " + path + name) || refusal?.includes("no option zzz");
        console.log(path + name, isTold ? "tells" : "is silent");
      }
    }
    await tryAll(client, "");`);
  expect(output).toContain("groups.join tells");
  expect(output.split("\n").filter((line) => line.endsWith("is silent"))).toEqual([]);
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
  ],
};

test.each(Object.entries(otherCalls))("all that takes options in %s is tried below", (file, calls) => {
  const declarations = readFileSync(`${projectRoot}/lib/${file}.d.ts`, "utf8");
  // LangGraph defines the options of these two.
  const own = declarations.replace(/^ *(?:list|getDeltaChannelHistory)\(.*/gm, "");
  expect(own.match(/(?<!readonly )\b(?:options|range)(?: \})?\??: /g)).toHaveLength(calls.length);
});

test("every other export with options warns once", async () => {
  const calls = [
    ...Object.values(otherCalls).flat(),
    'createLedgerClient({ url: "http://127.0.0.1:1", ...unknown })',
    "new langgraph.LedgerStore({ client, ttl: unknown })",
  ];
  const { output } = await run(`
    import * as verified from "converge-ledger/verified";
    import * as aiSdk from "converge-ledger/ai-sdk";
    import * as claude from "converge-ledger/claude-agent";
    import * as openai from "converge-ledger/openai-agents";
    import * as langgraph from "converge-ledger/langgraph";
    const unknown = { zzz: 1 };
    const verifying = verified.createVerifiedClient(client, { keys: [], hasher: await verified.loadPortableHasher() });
    const streams = aiSdk.createResumableStreamContext({ client });
    for (const call of [${calls.map((call) => `() => ${call}`).join(", ")}]) {
      let count = 0;
      console.warn = () => (count += 1);
      await attempt(call);
      console.log(count, String(call));
    }`);
  expect(output.trimEnd().split("\n")).toEqual(calls.map((call) => `1 () => ${call}`));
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
  expect([likelyOption(given, Object.keys({ ...searchNames, ...clientNames }))]).toEqual([meant]);
});

test("a refusal names the likely option too", () => {
  expect(() => checkTypes({ dry_run: true }, { dryRun: ["boolean"], reason: ["string"] })).toThrow(
    "there is no option dry_run: use dryRun, reason; did you mean dryRun?",
  );
});
