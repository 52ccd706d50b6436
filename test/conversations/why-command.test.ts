import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { startServerProcess } from "../support/server-process.ts";
import { cli } from "./erasing.ts";

test("why follows recorded and inferred causes from a task to its question, and shows no erased text", async () => {
  await using server = await startServerProcess({ flags: ["--index", "none"] });
  const client = createLedgerClient({ url: server.url });
  const call = { id: "1", type: "function", function: { name: "look", arguments: "{}" } };
  const messages = [
    { role: "user", content: "Is the fern dry?" },
    { role: "assistant", tool_calls: [call] },
    { role: "tool", tool_call_id: "1", content: "The soil is dry" },
    { role: "assistant", content: "Water it" },
    { role: "user", content: "Thank you" },
  ];
  await client.appendBatch(
    "chat",
    messages.map((payload) => ({ key: "message", payload })),
  );
  await client.append("tasks", "task", "water the fern", { causes: ["chat@4"] });
  const why = async (...args: string[]): Promise<string[]> => {
    const { code, out } = await cli(server.url, ["why", ...args]);
    expect(code).toBe(0);
    return out
      .replaceAll(/\t[\d-]{10}T[\d:.]+Z/g, "")
      .trimEnd()
      .split("\n");
  };
  expect(await why("tasks@1")).toEqual([
    "tasks@1\ttask\t-\twater the fern",
    "└─ chat@4\tassistant\t-\tWater it",
    "   └─ chat@3\t(inferred) tool\t-\tlook returned The soil is dry",
    "      └─ chat@2\t(inferred) assistant\t-\tCalled look",
    "         └─ chat@1\t(inferred) user\t-\tIs the fern dry?",
  ]);
  expect(await why("chat@3", "--effects")).toContain("└─ chat@4\t(inferred) assistant\t-\tWater it");

  await client.erase("chat", 3);
  const afterErasure = (await why("tasks@1")).join("\n");
  expect(afterErasure).toContain("Is the fern dry?");
  expect(afterErasure).not.toContain("The soil is dry");
});
