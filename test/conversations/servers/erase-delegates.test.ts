/** Work that a chat has handed on is erased with it, or named. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import { send, spanIdOf } from "../../console/recorded-traces.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { patienceMs } from "../../support/until.ts";
import { entriesWith, traceContext } from "../erasing.ts";
import { erasedBy } from "../erasure-events.ts";
import { sampleOf, storeSample } from "../../recordings/samples.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

test("the child runs of Pydantic AI go, unless their history serves others too", async () => {
  const [conversationId, sample] = sampleOf({ scenario: "nursery", name: "pydantic-ai-steps" });
  await storeSample(server.url, sample);
  const store = "nursery/pydantic-ai-steps/";
  const parent =
    sample
      .keys()
      .find((id) => id.includes("/runs/"))
      ?.split("/")
      .at(-1) ?? "";
  const register = async (
    run: string,
    conversation: string | null,
    of: string,
    listedBy = of,
  ): Promise<void> => {
    const record = { run_id: run, conversation_id: conversation, parent_run_id: of };
    const histories = conversation === null ? [] : [`histories/${conversation}`];
    for (const context of [...histories, `parents/${listedBy}`, `runs/${run}`])
      await client.append(store + context, "run", record, { metadata: { run } });
  };
  await register("gone-child", "drawn", parent);
  await register("gone-grandchild", null, "gone-child");
  await register("kept-child", "shared", parent);
  await register("kept-cousin", "shared", "other");
  await register("kept-stranger", "foreign", "other", parent);
  const { complete, stays } = await erasedBy(client, { conversationId });
  expect([complete, await entriesWith(client, "gone-"), await entriesWith(client, "kept-")]).toEqual([
    true,
    0,
    9,
  ]);
  expect(Object.keys(stays)).toEqual([`${store}histories/shared`, `${store}histories/foreign`]);
});

test("traces without a conversation that repeat a question are named, and so are common spans", async () => {
  const question = "My ferret limps, and it won't eat. What now?";
  const call = {
    "openinference.span.kind": "LLM",
    "llm.input_messages.0.message.role": "user",
    "llm.input_messages.0.message.content": question,
    "llm.output_messages.0.message.role": "assistant",
    "llm.output_messages.0.message.content": "Come at nine.",
  };
  const sendSpan = async (
    trace: string,
    number: number,
    attributes: Record<string, string>,
  ): Promise<void> => {
    const ids = { traceId: traceContext(trace).slice(-32), spanId: spanIdOf(number) };
    const parent = number > 1 ? { parentSpanId: spanIdOf(1) } : {};
    const resource = { attributes: { "service.name": "vet" } };
    await send(server.url, [{ ...ids, ...parent, name: "step", attributes, resource }]);
  };
  await sendSpan("batch", 1, {});
  await sendSpan("batch", 2, { ...call, "session.id": "visit-1", "user.id": "owner-1" });
  await sendSpan("batch", 3, { ...call, "session.id": "visit-2", "user.id": "owner-2" });
  await sendSpan("memory", 1, call);
  await sendSpan("runtime", 1, { message: JSON.stringify({ content: question }) });
  await sendSpan("another's", 1, { ...call, "user.id": "owner-3" });
  const { stays } = await erasedBy(client, { user: "owner-1" });
  expect(Object.keys(stays).sort()).toEqual(["batch", "memory", "runtime"].map(traceContext).sort());
});
