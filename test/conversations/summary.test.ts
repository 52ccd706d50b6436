import { expect, test } from "bun:test";
import { summaryOf } from "../../src/readers/summary.ts";
import { readRecording } from "../console/recording.ts";
import { conversationIn } from "./written-traces.ts";

test.each([
  ["Read", false],
  ["Bash", false],
  ["refund", true],
  ["read_file", true],
  ["mcp__shop__refund", true],
])("a coding agent whose tool %s fails is a failed conversation: %p", async (tool, failed) => {
  const entries = readRecording("claude-python-subagent").entries.map((entry) => ({
    ...entry,
    payload: Buffer.from(Buffer.from(entry.payload).toString().replaceAll('"Read"', `"${tool}"`)),
  }));
  const conversation = await conversationIn(new Map([["chat", entries]]), "chat");
  expect(summaryOf(conversation)).toMatchObject({ failures: 1, failed });
});

test("the start is the earliest message, so that the duration leads to the end", async () => {
  const { entries } = readRecording("claude-python-subagent");
  const conversation = await conversationIn(new Map([["chat", entries]]), "chat");
  const messages = conversation.messages.map((message, at) => ({
    ...message,
    timeNs: at === 0 ? 9_000_000_001n : 4_000_000_001n,
  }));
  expect(summaryOf({ ...conversation, messages })).toMatchObject({
    startedAtNs: 4_000_000_000n,
    durationMs: 5000,
    endedAtNs: 9_000_000_000n,
  });
});
