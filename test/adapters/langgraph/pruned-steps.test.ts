// A prune erases words, and changes no step's time, tokens, labels or user.
import { afterAll, afterEach, expect, setSystemTime, test } from "bun:test";
import { AIMessage, type BaseMessage, RemoveMessage, ToolMessage } from "@langchain/core/messages";
import { Annotation, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { onThread } from "./graphs.ts";
import { liveEntries, say } from "./prune-setup.ts";
import { prunedText, toldSteps } from "./random/told-steps.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
afterEach(() => setSystemTime());
const ledger = createLedgerClient({ url: server.url });
const newSaver = (client: LedgerClient = ledger) => new LedgerSaver({ client });
const told = (thread: string) => toldSteps(ledger, `langgraph/${thread}`);
const months = ["2025-01", "2025-02", "2025-03"];

function answer(content: string, more: object = {}): AIMessage {
  const usage_metadata = { input_tokens: 60, output_tokens: 10, total_tokens: 70 } as never;
  return new AIMessage({ content, usage_metadata, response_metadata: { model_name: "gpt-4o" }, ...more });
}

/** Calls a tool that fails, and with `forgets` removes the turns before. */
function agent(forgets = false) {
  const removed = (messages: BaseMessage[]) =>
    forgets ? messages.slice(0, -3).map(({ id = "" }) => new RemoveMessage({ id })) : [];
  return new StateGraph(MessagesAnnotation)
    .addSequence({
      model: () => ({
        messages: [answer("", { tool_calls: [{ id: crypto.randomUUID(), name: "find", args: {} }] })],
      }),
      tools: ({ messages }) => {
        const tool_call_id = (messages.at(-1) as AIMessage).tool_calls?.[0]?.id ?? "";
        const content = `no ${messages.at(-2)?.text}`;
        return { messages: [new ToolMessage({ tool_call_id, content, status: "error" })] };
      },
      reply: ({ messages }) => ({ messages: [...removed(messages), answer("Sorry.")] }),
    })
    .addEdge(START, "model");
}

function withoutIds() {
  const messages = Annotation<object[]>({ reducer: (all, more) => [...all, ...more], default: () => [] });
  return new StateGraph(Annotation.Root({ messages }))
    .addNode("reply", () => ({ messages: [answer("Booked.")] }))
    .addEdge(START, "reply");
}

const graphs = {
  agent: () => agent(),
  forgetful: () => agent(true),
  nested: () =>
    new StateGraph(MessagesAnnotation).addNode("inner", agent().compile()).addEdge(START, "inner"),
  withoutIds,
};

/** Runs a turn in a month of the past, with a user and a release of its own. */
async function turn(kind: keyof typeof graphs, thread: string, month: string): Promise<void> {
  setSystemTime(new Date(`${month}-15`));
  const config = { configurable: { thread_id: thread, user_id: `u-${month}` }, metadata: { release: month } };
  const graph = graphs[kind]().compile({ checkpointer: newSaver() }) as ReturnType<
    ReturnType<typeof agent>["compile"]
  >;
  await graph.invoke(say(`walrus${month.slice(-1)}`), config);
  setSystemTime();
}

async function tokensBy(prefix: string, selections: readonly object[]): Promise<unknown[]> {
  const count = (selection: object) => ledger.count({ prefix, sum: "step.total_tokens", ...selection });
  return await Array.fromAsync(selections, async (each) => (await count(each)).sums["step.total_tokens"]);
}

test.each(Object.keys(graphs) as (keyof typeof graphs)[])(
  "each prune of %s keeps the steps",
  async (kind) => {
    const selections = months.flatMap((month) => [
      { during: month },
      { where: { "step.user": `u-${month}` } },
    ]);
    for (const turns of [months.slice(0, 2), months.slice(2)]) {
      for (const month of turns) await turn(kind, kind, month);
      const before = await told(kind);
      await newSaver().prune([kind]);
      const after = await told(kind);
      expect(after.facts).toEqual(before.facts);
      if (kind !== "forgetful") expect(after.contents).toEqual(before.contents);
    }
    expect(await tokensBy(`langgraph/${kind}`, selections)).toEqual(
      selections.map(() => (kind === "withoutIds" ? 70 : 140)),
    );
    expect((await liveEntries(ledger, kind)).filter(({ key }) => key === "pruned-steps")).toHaveLength(1);
  },
);

test("the words of removed messages are erased", async () => {
  for (const month of months) await turn("forgetful", "words", month);
  await newSaver().prune(["words"]);
  const stored = (await liveEntries(ledger, "words")).map((entry) => entry.text()).join();
  expect(stored.match(/walrus\d/g)).toEqual(["walrus3", "walrus3"]);
  expect((await told("words")).contents[0]).toContain(prunedText);
  expect((await ledger.conversation("langgraph/words")).firstQuestion).toBe("walrus3");
});

test("a thread that is deleted while its steps are read gets no record", async () => {
  await turn("agent", "deleted", "2025-01");
  const stepRecord: LedgerClient["stepRecord"] = async (contextId) => {
    const record = await ledger.stepRecord(contextId);
    await newSaver().deleteThread("deleted");
    return record;
  };
  await newSaver({ ...ledger, stepRecord }).prune(["deleted"]);
  expect(await liveEntries(ledger, "deleted")).toEqual([]);
});

test("a record is not replaced by a shorter one", async () => {
  await turn("agent", "shorter", "2025-01");
  await newSaver().prune(["shorter"]);
  const before = await told("shorter");
  await turn("agent", "shorter", "2025-02");
  await newSaver({ ...ledger, stepRecord: async () => '{"asOfNs":"1"}\n{"role":"user"}\n' }).prune([
    "shorter",
  ]);
  expect(await tokensBy("langgraph/shorter", [{ during: "2025-01" }])).toEqual([140]);
  expect((await told("shorter")).contents.slice(0, 3)).toEqual([...before.contents]);
});

test("without a record, answers have the times in their ids, and a notice says so", async () => {
  const graph = new StateGraph(MessagesAnnotation)
    .addNode("reply", ({ messages }) => {
      const time = Date.parse(messages.at(-1)?.text ?? "")
        .toString(16)
        .padStart(12, "0");
      const id = `lc_run--${time.slice(0, 8)}-${time.slice(8)}-7000-8000-000000000000-0`;
      return { messages: [answer("Booked.", { id })] };
    })
    .addEdge(START, "reply")
    .compile({ checkpointer: newSaver() });
  for (const month of months) await graph.invoke(say(`${month}-15`), onThread("earlier"));
  await newSaver({ ...ledger, stepRecord: async () => "" }).prune(["earlier"]);
  const { messages, problem } = await ledger.conversation("langgraph/earlier");
  const said = messages.filter(({ role }) => role !== "system");
  expect(said.map(({ time }) => time?.toISOString().slice(0, 7))).toEqual(
    months.flatMap((each) => [each, each]),
  );
  expect(problem).toContain("pruned without a record of its steps");
});
