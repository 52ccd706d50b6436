import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { copyFile } from "node:fs/promises";
import * as sdk from "@openai/agents";
import { assistantMessage, functionCall, modelResponse, ScriptedModel } from "@openai/agents/testing";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { LedgerSession } from "../../../src/adapters/openai-agents/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { codeBlocks } from "../../docs/code-blocks.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { linkPackages } from "../../support/linked-packages.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { newSession } from "./sessions.ts";

setDefaultTimeout(120_000);
sdk.setTracingDisabled(true);
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

const scripted = (...outputs: sdk.ModelResponse["output"][]) =>
  new ScriptedModel(outputs.map((output) => modelResponse(output)));
const parameters = {
  type: "object" as const,
  properties: {},
  required: [],
  additionalProperties: false as const,
};
const toolOf = (name: string, needsApproval = false) =>
  sdk.tool({ name, description: name, parameters, needsApproval, execute: () => `${name} succeeded` });
const summary = { type: "compaction", id: "cmp_1", encrypted_content: "opaque" } as const;

/** Each turn opens the session again, as a new process does. Returns the inputs of the model and the history. */
async function converse(open: () => sdk.Session): Promise<unknown> {
  const model = scripted(
    [functionCall("water", {}, { callId: "1" })],
    [functionCall("transfer_to_Expert", {}, { callId: "2" })],
    [assistantMessage("The fern has water")],
    [functionCall("cut", {}, { callId: "3" })],
    [assistantMessage("It is cut")],
    [assistantMessage("Streamed")],
    [functionCall("water", {}, { callId: "4" })],
    [assistantMessage("Blocked")],
    [summary, assistantMessage("Compacted")],
    [assistantMessage("Last")],
  );
  const tools = [toolOf("water"), toolOf("cut", true)];
  const agent = new sdk.Agent({
    name: "Gardener",
    model,
    tools,
    handoffs: [new sdk.Agent({ name: "Expert", model })],
  });
  await sdk.run(agent, "Water the fern", { session: open() });

  const interrupted = await sdk.run(agent, "Cut it", { session: open() });
  const state = await sdk.RunState.fromString(agent, interrupted.state.toString());
  expect(state.getInterruptions()).toHaveLength(1);
  for (const approval of state.getInterruptions()) state.approve(approval);
  await sdk.run(agent, state, { session: open() });

  await (
    await sdk.run(agent, "Stream", { session: open(), stream: true })
  ).completed;

  const guardrail = {
    name: "never",
    execute: () => Promise.resolve({ tripwireTriggered: true, outputInfo: {} }),
  };
  const guarded = agent.clone({ outputGuardrails: [guardrail] });
  await expect(sdk.run(guarded, "Guard", { session: open() })).rejects.toThrow("guardrail");

  await sdk.run(agent, "Compact", { session: open() });
  await sdk.run(agent, "Go on", { session: open() });
  model.assertComplete();
  return { inputs: model.calls.map(({ request }) => request.input), history: await open().getItems() };
}

test("tools, handoffs, approvals, streams, guardrails and inline compaction run as with MemorySession", async () => {
  const memory = new sdk.MemorySession();
  expect(await converse(() => new LedgerSession({ client: ledger, sessionId: "runs" }))).toEqual(
    await converse(() => memory),
  );
  const markers = await ledger.last("openai/runs", { key: "marker" });
  expect(markers.map((entry) => entry.json())).toMatchObject([
    { kind: "add", operation: {} },
    { kind: "replace" },
  ]);
  const { hits } = await ledger.search("fern", { prefix: "openai/runs" });
  expect(hits).toHaveLength(2);
});

const answerOnce = (session: sdk.Session) =>
  sdk.run(new sdk.Agent({ name: "Gardener", model: scripted([assistantMessage("Hello")]) }), "Hi", {
    session,
  });

test.each([false, true])(
  "a run whose session is erased stores nothing, and the next run begins again; wrapped: %p",
  async (isWrapped) => {
    const own = newSession(ledger);
    const session = isWrapped
      ? new sdk.OpenAIResponsesCompactionSession({
          client: { responses: { compact() {} } } as never,
          underlyingSession: own,
        })
      : own;
    await answerOnce(session);
    const contextId = await own.getContextId();
    const execute = async () => (await ledger.erase(contextId, "all"), "done");
    const tools = [sdk.tool({ name: "wait", description: "wait", parameters, execute })];
    const model = scripted([functionCall("wait", {}, { callId: "1" })], [assistantMessage("As you said")]);
    await sdk.run(new sdk.Agent({ name: "Gardener", model, tools }), "And then?", { session });
    expect(await session.getItems()).toEqual([]);
    await answerOnce(session);
    expect(await session.getItems()).toHaveLength(2);
  },
);

const gardener = (...outputs: sdk.ModelResponse["output"][]) =>
  new sdk.Agent({ name: "Gardener", model: scripted(...outputs) });

test.each([
  ["an answer", false, [assistantMessage("Hello")]],
  ["a streamed answer", true, [assistantMessage("Hello")]],
  ["a summary", false, [summary, assistantMessage("Hello")]],
])("a new chat with the RunContext of an erased one stores %s", async (name, stream, output) => {
  const [session, context] = [newSession(ledger, `reused for ${name}`), new sdk.RunContext()];
  await sdk.run(gardener([assistantMessage("Noted")]), "ferret", { session, context });
  await session.erase();
  if (stream) await (await sdk.run(gardener(output), "parrot", { session, context, stream })).completed;
  else await sdk.run(gardener(output), "parrot", { session, context });
  expect(await session.getItems()).toHaveLength(2);
});

test.each([
  ["before it stores a summary", false],
  ["in a tool", true],
])("an erased run that reads again %s stores nothing, and the next run is stored", async (name, inTool) => {
  const [session, context] = [newSession(ledger, `reads ${name}`), new sdk.RunContext()];
  await sdk.run(gardener([assistantMessage("Noted")]), "ferret", { session, context });
  const execute = async () => {
    await session.erase();
    if (inTool) await session.getItems(undefined, context);
    return "done";
  };
  const tools = [sdk.tool({ name: "wait", description: "wait", parameters, execute })];
  const answer = [...(inTool ? [] : [summary]), assistantMessage("A ferret")];
  const agent = gardener([functionCall("wait", {}, { callId: "1" })], answer).clone({ tools });
  const outcome = await sdk.run(agent, "Which pet?", { session, context }).then(() => "ended", String);
  expect(outcome).toContain(inTool ? "the items are not stored" : "ended");
  expect(await session.getItems()).toEqual([]);
  await sdk.run(gardener([assistantMessage("Hello")]), "parrot", { session, context });
  expect(await session.getItems()).toHaveLength(2);
});

test("a run that reads no items stores nothing once its session is erased", async () => {
  const session = newSession(ledger, "no items");
  await session.addItems([{ role: "user", content: "ferret" }]);
  const getItems = session.getItems.bind(session);
  session.getItems = (_, run) => getItems(0, run);
  const execute = async () => (await newSession(ledger, "no items").erase(), "done");
  const tools = [sdk.tool({ name: "wait", description: "wait", parameters, execute })];
  const agent = gardener([functionCall("wait", {}, { callId: "1" })], [assistantMessage("A ferret")]);
  await sdk.run(agent.clone({ tools }), "Which pet?", { session });
  expect(await getItems()).toEqual([]);
});

test("a read before an erasure keeps out one summary at most", async () => {
  const session = newSession(ledger, "one summary");
  await session.addItems([{ role: "user", content: "ferret" }]);
  await session.getItems();
  await session.erase();
  for (const id of ["late", "new"]) await session.addItems([{ ...summary, id }]);
  expect(await session.getItems()).toMatchObject([{ id: "new" }]);
});

/** Stands in for the Responses API. Answers with the conversation that it got, and never answers "hang". */
function echoingApi(onHang?: () => void): Disposable & { env: Record<string, string | undefined> } {
  const api = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    async fetch(request) {
      const { input } = (await request.json()) as { input: { role: string; content: unknown }[] };
      if (input.at(-1)?.content === "hang") return await new Promise<Response>(() => onHang?.());
      const text = input.map(({ role, content }) => (role === "user" ? content : "answer")).join(" ");
      const content = [{ type: "output_text", text, annotations: [] }];
      const id = `msg_${input.length}`;
      return Response.json({
        id: "resp",
        output: [{ id, type: "message", role: "assistant", status: "completed", content }],
      });
    },
  });
  const env = {
    PATH: process.env["PATH"],
    OPENAI_BASE_URL: api.url.href,
    OPENAI_API_KEY: "stand-in",
    OPENAI_AGENTS_DISABLE_TRACING: "1",
  };
  return { env, [Symbol.dispose]: () => void api.stop(true) };
}

test.skipIf(Bun.which("node") === null)("the guide's block stores its turn (needs node)", async () => {
  using folder = temporaryDirectory();
  using api = echoingApi();
  await linkPackages(folder.path);
  const guide = await Bun.file(`${projectRoot}/docs/guide/openai-agents.md`).text();
  const block = codeBlocks(guide).find(({ language }) => language === "js")?.text ?? "";
  await Bun.write(`${folder.path}/agent.mjs`, block.replace("http://localhost:8080", server.url));
  await using agent = Bun.spawn(["node", "agent.mjs"], { cwd: folder.path, env: api.env });
  expect(await agent.stdout.text()).toBe("My plant is a fern.\n");
  const { messages } = await ledger.conversation("openai/garden");
  expect(messages.map(({ role }) => role)).toEqual(["user", "assistant"]);
});

test.skipIf(Bun.which("node") === null)(
  "the example continues after kill -9 of itself and the server (needs node)",
  async () => {
    using folder = temporaryDirectory();
    await linkPackages(folder.path);
    await copyFile(`${projectRoot}/examples/openai-agents.mjs`, `${folder.path}/agent.mjs`);
    const asked = Promise.withResolvers<void>();
    using api = echoingApi(asked.resolve);
    const { env } = api;
    const ask = (LEDGER_URL: string, prompt: string) =>
      Bun.spawn(["node", "agent.mjs", prompt], { cwd: folder.path, env: { ...env, LEDGER_URL } });

    const data = `${folder.path}/data`;
    await using first = await startServerProcess({ data });
    expect(await ask(first.url, "fern").stdout.text()).toBe("fern\n");
    await using killed = ask(first.url, "hang");
    await asked.promise;
    killed.kill("SIGKILL");
    await Promise.all([killed.exited, first.kill()]);
    await using second = await startServerProcess({ data });
    expect(await ask(second.url, "moss").stdout.text()).toBe("fern answer moss\n");
  },
);
