import { expect, test } from "bun:test";
import { summaryOf } from "../../src/conversations/summary.ts";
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
