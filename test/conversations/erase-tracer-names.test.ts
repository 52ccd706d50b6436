/** Erasure by the users and conversations of MLflow and LiteLLM, for which version 0.5.0 wrote no pointers. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { storeSample } from "../recordings/samples.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { contextsOf, type RecordedSpan, recordedSpans, withAttributes } from "./altered-recordings.ts";
import { cli, entriesWith } from "./erasing.ts";
import { conversationIn, storedSpans } from "./written-traces.ts";

setDefaultTimeout(4 * patienceMs);

const writer = new URL("../../src/server/store-writer.ts", import.meta.url);

/** Returns the spans with other ids, and another word in their questions. */
function neighbourOf(spans: readonly RecordedSpan[]): RecordedSpan[] {
  const text = JSON.stringify(spans)
    .replaceAll("chat-7", "chat-8")
    .replaceAll("user-42", "user-43")
    .replaceAll("money", "deposit")
    .replaceAll("chatcmpl-", "chatcmpl-8");
  return (JSON.parse(text) as RecordedSpan[]).map((span) => ({
    ...span,
    traceId: `${span.traceId.slice(16)}${span.traceId.slice(0, 16)}`,
  }));
}

/** Returns how many entries have the word of each person, before and after the erasure. */
async function erased(
  contexts: Map<string, Entry[]>,
  args: string,
): Promise<Record<"before" | "after", number[]>> {
  await using server = await startInProcessServer(writer);
  const client = createLedgerClient({ url: server.url });
  const counts = (): Promise<number[]> =>
    Promise.all(["money", "deposit"].map((word) => entriesWith(client, word)));
  await storeSample(server.url, contexts);
  const before = await counts();
  const { code, err } = await cli(server.url, ["erase", ...args.split(" ")]);
  expect(code, err).toBe(0);
  return { before, after: await counts() };
}

const user = "--user user-42";
const conversation = "--conversation otel/shop/chat-7";

test.each([
  ["openai-sdk+mlflow", user, true],
  ["openai-sdk+mlflow", user, false],
  ["openai-sdk+mlflow+genai", conversation, true],
  ["openai-sdk+mlflow", conversation, false],
  ["langchain+mlflow", conversation, false],
  ["litellm", user, true],
])("%s: erase %s takes the chat and leaves its neighbour (pointers: %p)", async (name, args, hasPointers) => {
  const { spans } = recordedSpans(name);
  const all = contextsOf([...spans, ...neighbourOf(spans)]);
  const contexts = new Map([...all].filter(([id]) => hasPointers || !id.startsWith("otel/shop/")));
  const { before, after } = await erased(contexts, args);
  expect(before[0]).toBeGreaterThan(0);
  expect(after).toEqual([0, before[1] ?? NaN]);
});

test("the calls of LiteLLM without a session are erased by their user", async () => {
  const resource = { attributes: { "service.name": "shop" } };
  const spans = recordedSpans("litellm").spans.map((span) => ({ ...span, resource }));
  const { before, after } = await erased(contextsOf([...spans, ...neighbourOf(spans)]), user);
  expect(after).toEqual([0, before[1] ?? NaN]);
});

test("the user in a request erases nothing if the application names another, whose erasure takes the request", async () => {
  const spans = recordedSpans("openai-sdk+mlflow").spans.map((span) =>
    span.name === "Completions" ? withAttributes(span, { "llm.user": "hash" }) : span,
  );
  const kept = await erased(contextsOf(spans), "--user hash");
  expect(kept.after).toEqual(kept.before);
  expect((await erased(contextsOf(spans), user)).after).toEqual([0, 0]);
});

/** Returns one conversation, with a trace for each word. */
function turnsWith(users: Record<string, Record<string, string>>): Promise<Map<string, Entry[]>> {
  return storedSpans(
    Object.entries(users).map(([word, attributes], at) => ({
      trace: at + 1,
      id: at + 1,
      attributes: {
        "gen_ai.operation.name": "chat",
        "session.id": "chat-7",
        "gen_ai.input.messages": JSON.stringify([{ role: "user", parts: [{ type: "text", content: word }] }]),
        ...attributes,
      },
    })),
  );
}

const hashed = { "llm.user": "hash" };

test("a turn with only the user of a request is no other person's than the named user's", async () => {
  const contexts = await turnsWith({ money: { "user.id": "user-42", ...hashed }, deposit: hashed });
  const { users, caveats } = await conversationIn(contexts, "otel/shop/chat-7");
  expect(users).toEqual(["user-42"]);
  expect(caveats.filter(({ text }) => text.includes("unrelated users"))).toEqual([]);
  expect(await erased(contexts, user)).toEqual({ before: [1, 1], after: [0, 0] });
  expect((await erased(contexts, "--user hash")).after[0]).toBe(1);
});

test("the user of a request is none among several named users", async () => {
  const named = { money: { "user.id": "user-42" }, deposit: { "user.id": "user-43" } };
  const contexts = await turnsWith({ ...named, refund: hashed });
  const { messages } = await conversationIn(contexts, "otel/shop/chat-7");
  expect(messages.map((message) => message.user)).not.toContain("hash");
  expect((await erased(contexts, user)).after).toEqual([0, 1]);
});

const randomId = "362e8278-34cb-4f46-959a-7807170d2379";

test.each([
  [randomId, hashed, [`otel/shop/${randomId}`]],
  [randomId, { "user.id": "user-43", ...hashed }, []],
  ["chat-7", hashed, []],
])("the erasure of the stored chat %s spares traces with %j, and names %j", async (id, attributes, named) => {
  await using server = await startInProcessServer(writer);
  const client = createLedgerClient({ url: server.url });
  await client.append(`chats/${id}`, "message", { role: "user", content: "money", user_id: "user-42" });
  await storeSample(server.url, await turnsWith({ money: { "session.id": id, ...attributes } }));
  const { stays } = await client.eraseUser("user-42", { prefix: "chats/" });
  expect(stays.map(({ context }) => context)).toEqual(named);
  expect(await entriesWith(client, "money")).toBe(1);
});

test("where only requests name users, another user's turn stays", async () => {
  const contexts = await turnsWith({ money: { "llm.user": "user-42" }, deposit: hashed });
  expect((await erased(contexts, user)).after).toEqual([0, 1]);
});
