import { expect, test } from "bun:test";
import {
  AIMessage,
  AIMessageChunk,
  HumanMessage,
  RemoveMessage,
  ToolMessage,
} from "@langchain/core/messages";
import { Send } from "@langchain/langgraph";
import { MemorySaver } from "@langchain/langgraph-checkpoint";
import * as fc from "fast-check";
import { MessageSerializer } from "../../../src/adapters/langgraph/messages/serializer.ts";
import { serializeChannel, type Serializer } from "../../../src/adapters/langgraph/serialize.ts";

const usual = new MemorySaver().serde;
const serde = new MessageSerializer(usual);
const dump = async (serializer: Serializer, value: unknown) =>
  (await serializeChannel(serializer, "messages", value)) as string;

async function expectUsualText(value: unknown): Promise<void> {
  expect(await dump(serde, value)).toBe(await dump(usual, value));
}

const data = fc.oneof(
  fc.jsonValue({ maxDepth: 2 }),
  fc.constantFrom<unknown>(
    undefined,
    [undefined],
    new Date(0),
    new Set([1]),
    { lc: 1 },
    { __lc_escaped__: 1 },
    NaN,
  ),
);
const message = fc
  .tuple(fc.nat(5), fc.string(), data)
  .map(
    ([kind, content, field]) =>
      [
        new HumanMessage({ content, additional_kwargs: { field } }),
        new AIMessage({ content, tool_calls: [{ name: "find", args: { field } }] }),
        new AIMessageChunk({ content, response_metadata: { field } }),
        new AIMessage({ contentBlocks: [{ type: "text", text: content }] }),
        new ToolMessage({ content, tool_call_id: "call", artifact: field }),
        new RemoveMessage({ id: content }),
      ][kind],
  );

test("messages are dumped and loaded as by LangGraph's serializer", async () => {
  const lists = fc.array(message, { maxLength: 3 });
  const property = fc.property(lists, lists, data, async (messages, others, field) => {
    for (const value of [messages, { field, messages, 1: others }, [[], [new Send("node", { messages })]]])
      await expectUsualText(value);
    const text = await dump(usual, messages);
    const loaded = (await serde.loadsTyped("json", text)) as unknown[];
    const expected = (await usual.loadsTyped("json", text)) as unknown[];
    expect(loaded).toStrictEqual(expected);
    serde.noteText(loaded, await dump(usual, expected));
    await expectUsualText(loaded.toReversed());
  });
  await fc.assert(property, { seed: 1, numRuns: 150 });
});

test("every change in place is noticed", async () => {
  const [items, date] = [[1] as unknown[], new Date(0)];
  const args: Record<string, unknown> = { items };
  const changed = new AIMessage({ content: "one", tool_calls: [{ name: "find", args }] });
  const state: Record<string, unknown> = { messages: [changed] };
  await expectUsualText(state);
  for (const change of [
    () => (changed.content = "two"),
    () => (changed.id = changed.lc_kwargs["id"] = "id"),
    () => items.push([]),
    () => (items[1] = {}),
    () => (items[0] = "1"),
    () => (args["more"] = undefined),
    () => delete args["items"],
    () => (state["date"] = date),
    () => date.setTime(1),
    () => (state["cycle"] = state),
  ]) {
    change();
    await expectUsualText(state);
  }
  args["large"] = 1n;
  await expect(dump(serde, [changed])).rejects.toThrow('channel "messages" cannot be serialized');
});

test("a message is captured at the call, and serialized again only after a change", async () => {
  let dumps = 0;
  const counting = new MessageSerializer({
    dumpsTyped(value) {
      dumps += 1;
      return usual.dumpsTyped(value);
    },
    loadsTyped: (type, bytes) => usual.loadsTyped(type, bytes),
  });
  const changed = new HumanMessage("one");
  const first = dump(counting, [changed]);
  changed.content = "two";
  expect(await first).toContain('"one"');
  for (let step = 0; step < 3; step++) expect(await dump(counting, [changed])).toContain('"two"');
  expect(dumps).toBe(2);
});
