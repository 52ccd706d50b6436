import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { Document } from "@langchain/core/documents";
import { AIMessage, HumanMessage, ToolMessage } from "@langchain/core/messages";
import { type BaseCheckpointSaver, emptyCheckpoint, MemorySaver } from "@langchain/langgraph-checkpoint";
import * as fc from "fast-check";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { patienceMs } from "../../support/until.ts";
import { onThread } from "./graphs.ts";

setDefaultTimeout(4 * patienceMs);

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });
const newSaver = () => new LedgerSaver({ client: ledger });

async function put(
  saver: BaseCheckpointSaver,
  parent: object,
  value: unknown,
  step: number,
): Promise<object> {
  const channel_versions = { value: step };
  const checkpoint = { ...emptyCheckpoint(), channel_values: { value }, channel_versions };
  const config = await saver.put(parent, checkpoint, { source: "loop", step, parents: {} }, channel_versions);
  // MemorySaver cannot read a write that is a Uint8Array.
  await saver.putWrites(config, [["value", value instanceof Uint8Array ? [value] : value]], "task");
  return config;
}

async function read(saver: BaseCheckpointSaver, config: object): Promise<unknown[]> {
  const found = await saver.getTuple(config);
  return [found?.checkpoint.channel_values["value"], found?.pendingWrites?.[0]?.[2]];
}

const leaf = fc.oneof(
  fc.jsonValue({ maxDepth: 1 }),
  fc.constantFrom<unknown>(
    undefined,
    2 ** 60,
    -1e20,
    1e21,
    NaN,
    -0,
    "long ".repeat(300),
    ":12345678901234567,",
  ),
  fc.constantFrom<unknown>(new Date(0), /a+/gi, new Error("failed"), new Uint8Array([1]), {
    "__python__:a": 1,
  }),
);
const { value: anyValue } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    leaf,
    fc.array(tie("value"), { maxLength: 3 }),
    fc.record({ a: tie("value"), b: tie("value") }),
    tie("value").map((item) => new Set([item])),
    tie("value").map((item) => new Map([[1, item]])),
    leaf.map((item) => new Document({ pageContent: "page", metadata: { item } })),
    leaf.map((artifact) => [new ToolMessage({ content: "found", tool_call_id: "1", artifact })]),
    leaf.map((item) => [
      new HumanMessage("hello"),
      new AIMessage({ tool_calls: [{ name: "f", args: { item } }] }),
    ]),
  ),
}));

test("generated values come back as from LangGraph's own checkpointer, also in a new saver", async () => {
  const [ours, theirs] = [newSaver(), new MemorySaver()];
  for (const values of await fc.sample(fc.array(anyValue, { maxLength: 4 }), { seed: 1, numRuns: 30 })) {
    let ourConfig: object = onThread(crypto.randomUUID());
    let theirConfig = ourConfig;
    for (const [at, value] of values.entries()) {
      ourConfig = await put(ours, ourConfig, value, at + 1);
      theirConfig = await put(theirs, theirConfig, value, at + 1);
      const expected = await read(theirs, theirConfig);
      expect([await read(ours, ourConfig), await read(newSaver(), ourConfig)]).toStrictEqual([
        expected,
        expected,
      ]);
    }
  }
});

test("long integers of Python keep their digits when they are read and stored again", async () => {
  const args = '{"__python__:Counter":{"lc":2,"type":"undefined"},"id":9007199254740993}';
  const kwargs = `{"content":"${"long ".repeat(300)}","tool_calls":[{"name":"f","args":${args}}]}`;
  const message = `{"lc":1,"type":"constructor","id":["langchain_core","messages","AIMessage"],"kwargs":${kwargs}}`;
  const checkpoint = { ...emptyCheckpoint(), id: "0", channel_values: { small: "SMALL" } };
  const stored = {
    thread_id: "long",
    checkpoint_ns: "",
    checkpoint,
    metadata: {},
    values: { value: ["value::a"] },
  };
  await ledger.append("langgraph/long", "value::a", `[${message}]`);
  const payload = JSON.stringify(stored).replace('"SMALL"', "-18446744073709551617");
  await ledger.append("langgraph/long", "checkpoint:", payload, { metadata: { id: "0" } });

  const saver = newSaver();
  const { small, value } = (await saver.get(onThread("long")))?.channel_values ?? {};
  for (const again of await read(newSaver(), await put(saver, onThread("long"), { small, value }, 1))) {
    const values = again as { small: unknown; value: AIMessage[] };
    expect(String(values.small)).toBe("-18446744073709551617");
    expect(Object.keys(values.value[0]?.tool_calls?.[0]?.args ?? {})).toEqual(["id"]);
    expect(JSON.stringify(values.value[0]?.tool_calls?.[0]?.args)).toBe('{"id":9007199254740993}');
  }
});
