/**
 * python/tests/saver/test_vectors.py runs the same vectors.
 *
 * @module
 */

import { expect, test } from "bun:test";
import type { AIMessage, BaseMessage, ToolMessage } from "@langchain/core/messages";
import { messagesIn } from "../../../src/readers/formats/plain/reader.ts";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";
import { checkpointKey, keyOf, type Namespace } from "../../../src/adapters/langgraph/layout.ts";
import { growthOf, joinPieces } from "../../../src/adapters/langgraph/pieces.ts";
import { nameOf } from "../../../src/adapters/names.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { entryWith, hitsOf } from "../../search/documents/entries.ts";
import { startServerProcess } from "../../support/server-process.ts";
import layout from "../../vectors/langgraph-layout.json";
import threads from "../../vectors/langgraph-threads.json";
import { onThread } from "./graphs.ts";

test("keys", async () => {
  for (const { checkpointNs, id, ...keys } of layout.keys) {
    const namespace = { name: await nameOf(checkpointNs) } as Namespace;
    expect({
      checkpoint: checkpointKey(namespace),
      mark: await keyOf("id", namespace, id),
      write: await keyOf("write", namespace, id),
      value: await keyOf("value", namespace, id),
    }).toEqual(keys);
  }
});

test("pieces", () => {
  for (const { name, text, earlier, kept, added } of layout.pieces) {
    const pieces = earlier.map((piece) => piece ?? undefined);
    expect(growthOf(text, pieces), name).toEqual({ kept, added: added ?? undefined });
    expect(joinPieces([...pieces.slice(0, kept), added].filter((piece) => typeof piece === "string"))).toBe(
      text,
    );
  }
});

function summaryOf(message: BaseMessage): unknown {
  const { tool_calls = [], usage_metadata = null } = message as AIMessage;
  const { type, id, content, tool_call_id = null } = message as Partial<ToolMessage>;
  const calls = tool_calls.map((call) => [call.id, call.name, call.args]);
  return { type, id, content, calls, tool_call_id, usage_metadata };
}

test("the threads of both languages are read", async () => {
  await using server = await startServerProcess();
  const client = createLedgerClient({ url: server.url });
  for (const { writer, entries, messages } of threads) {
    const values = entries.map((entry) => ({
      ...entry,
      metadata: entry.metadata as object as Record<string, string>,
    }));
    await client.putBatch(`langgraph/${writer}`, values);
    const history = await Array.fromAsync(new LedgerSaver({ client }).list(onThread(writer)));
    const read = history[0]?.checkpoint.channel_values["messages"] as BaseMessage[];
    expect(read.map(summaryOf)).toEqual(messages);
    expect(history.map(({ metadata }) => metadata?.step)).toEqual([3, 2, 1, 0, -1]);
    expect(history[1]?.pendingWrites).toMatchObject([
      [expect.any(String), "messages", [{ content: "it is sunny in Zürich" }]],
    ]);
  }
});

test("search finds each message of both languages once, and the console shows the conversation", () => {
  for (const { entries } of threads) {
    const indexed = entries.map(({ payload, key, metadata }) =>
      entryWith(payload, key, metadata as object as Record<string, string>),
    );
    const messages = indexed
      .filter(({ key }) => key.startsWith("write:"))
      .flatMap(({ payload }) => messagesIn(payload));
    expect(messages.map(({ role, parts }) => `${role} ${parts[0]?.kind}`)).toEqual([
      "user text",
      "assistant call",
      "tool result",
      "assistant text",
    ]);
    expect(hitsOf('"it is sunny"', indexed)).toEqual(["it is sunny in Zürich"]);
    expect(hitsOf("langchain kwargs checkpoint constructor pregel branch human", indexed)).toEqual([]);
  }
});
