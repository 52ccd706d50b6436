/** Speakers, statuses, titles and copies in lines that the recordings lack. */

import { describe, expect, test } from "bun:test";
import { agentShape } from "../../src/cli/import/shapes/coding-agents.ts";
import type { Conversation } from "../../src/readers/conversation.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { origins, readLines, said, toolStatuses } from "./lines.ts";

describe("Claude Code", () => {
  const read = (...lines: JsonObject[]): Promise<Conversation> => readLines("line", lines);
  const user = (content: unknown, more = {}): JsonObject => ({
    type: "user",
    uuid: crypto.randomUUID(),
    message: { role: "user", content },
    ...more,
  });
  const answer = (content: unknown, more = {}): JsonObject => ({
    type: "assistant",
    uuid: crypto.randomUUID(),
    message: { role: "assistant", id: crypto.randomUUID(), content },
    ...more,
  });
  const queue = (operation: string, content?: string): JsonObject => ({
    type: "queue-operation",
    operation,
    content,
  });
  const failed = (content: string): JsonObject => ({
    type: "tool_result",
    tool_use_id: content,
    is_error: true,
    content,
  });

  test.each([
    [
      "<command-message>review</command-message>\n<command-name>/review</command-name>\n<command-args>7</command-args>",
      ["user: /review 7"],
    ],
    [
      "<command-name>/model</command-name>\n  <command-message>model</command-message>\n  <command-args></command-args>",
      ["notice: /model"],
    ],
    ["<bash-stdout>a</bash-stdout><bash-stderr>b</bash-stderr>", ["notice: a b"]],
    ["<task-notification>Done</task-notification>\nRead the file", ["notice: Done Read the file"]],
    ["[Request interrupted by user]", ["notice: [Request interrupted by user]"]],
    ["Stop hook feedback: lint", ["notice: Stop hook feedback: lint"]],
    ["<ide_selection>Line 2</ide_selection>Why?", ["notice: Line 2", "user: Why?"]],
    ["Why?\n<system-reminder>Be brief</system-reminder>", ["user: Why?", "notice: Be brief"]],
    ["Is <bash-input>ls</bash-input> a tag?", ["user: Is <bash-input>ls</bash-input> a tag?"]],
    ["<div>Centre this</div>", ["user: <div>Centre this</div>"]],
  ])("names the speaker of %j", async (text, expected) => {
    expect(said(await read(user(text)))).toEqual(expected);
  });

  test("has a prompt that was typed during the work once, unless it was taken back", async () => {
    const [typed, taken] = [queue("enqueue", "Wait"), queue("remove")];
    const attached = { type: "attachment", attachment: { type: "queued_command", prompt: "Wait" } };
    for (const rest of [[taken], [taken, attached], [queue("dequeue"), user("Wait"), taken]])
      expect(said(await read(typed, ...rest))).toEqual(["user: Wait"]);
    expect(said(await read(typed, queue("popAll", "Wait"), taken))).toEqual([]);
    expect(said(await read(typed, taken, answer("Yes"), user("Wait")))).toHaveLength(3);
    expect(said(await read(user([failed("No"), { type: "text", text: "Wait" }])))).toEqual([
      "tool: result",
      "user: Wait",
    ]);
  });

  test("tells a refusal from a command that was denied a file", async () => {
    const results = [
      "The user doesn't want to proceed with this tool use.",
      "Exit code 1\nPermission denied",
    ].map(failed);
    expect(toolStatuses(await read(user(results)))).toEqual(["rejected", "routine error"]);
  });

  test("has the best of its own titles", async () => {
    const lines = [
      user("Implement", { uuid: "1", planContent: "# Plan\nSail" }),
      { type: "summary", summary: "Foreign", leafUuid: "2" },
      { type: "summary", summary: "Old", leafUuid: "1" },
      { type: "ai-title", aiTitle: "Made" },
      { type: "custom-title", customTitle: "Given" },
      { type: "ai-title", aiTitle: "Made again" },
    ];
    const readings = await Promise.all(lines.map((_, at) => read(...lines.slice(0, at + 1))));
    expect(readings.map(({ title }) => title)).toEqual(["Plan", "Plan", "Old", "Made", "Given", "Given"]);
  });

  test("has a subagent's tokens from lines of progress, unless its transcript has them", async () => {
    const id = crypto.randomUUID();
    const call = (output_tokens: number): JsonObject =>
      answer("", {
        isSidechain: true,
        message: { id, content: "Seven", usage: { input_tokens: 9, output_tokens } },
      });
    const lines = [
      user("Count"),
      ...[1, 2].map((count) => ({ type: "progress", data: { message: call(count) } })),
    ];
    const outputs = ({ messages }: Conversation): number[] =>
      messages.flatMap(({ tokens }) => tokens?.output ?? []);
    expect(outputs(await read(...lines))).toEqual([2]);
    expect(outputs(await readLines("line", lines, [call(3)]))).toEqual([3]);
  });

  test("keeps origins in a fork with new uuids, and skips what a subagent inherits", async () => {
    const lines = [user("When?"), answer("At nine")];
    const copies = lines.map((line) => ({
      ...line,
      uuid: crypto.randomUUID(),
      forkedFrom: { messageUuid: line["uuid"] },
    }));
    const original = origins(await read(...lines));
    expect(original).not.toContain(undefined);
    expect(origins(await read(...copies))).toEqual(original);
    const own = [user("Count"), answer("Seven", { attributionAgent: "fork" })];
    const inherited = [...lines, ...own].map((line) => ({ ...line, isSidechain: true, agentId: "1" }));
    expect(said(await readLines("line", lines, inherited))).toEqual([
      "user: When?",
      "assistant: At nine",
      "fork task: Count",
      "fork assistant: Seven",
    ]);
  });
});

describe("Codex", () => {
  const read = (...lines: JsonObject[]): Promise<Conversation> => readLines("codex-line", lines);
  const item = (payload: object): JsonObject => ({ type: "response_item", payload });
  const event = (type: string, more = {}): JsonObject => ({ type: "event_msg", payload: { type, ...more } });
  const session = (more = {}): JsonObject => ({
    type: "session_meta",
    payload: { id: crypto.randomUUID(), ...more },
  });
  const message = (role: string, text: string): JsonObject =>
    item({ type: "message", role, content: [{ type: "input_text", text }] });

  test("sets the editor's context apart, and marks a rewind", async () => {
    const conversation = await read(
      message("user", "# Open tabs\n\n## My request for Codex:\nWhen?"),
      message("user", "Where?"),
      message("assistant", "Here"),
      event("thread_rolled_back", { num_turns: 1 }),
      event("thread_name_updated", { thread_name: "Ferries" }),
    );
    expect(said(conversation)).toEqual([
      "notice: # Open tabs",
      "user: When?",
      "branch user: Where?",
      "branch assistant: Here",
    ]);
    expect(conversation.title).toBe("Ferries");
  });

  test("keeps a prompt that begins with an element of the person's own", async () => {
    const text = "<task_instructions>Be brief</task_instructions>\nWhen?";
    expect(said(await read(message("user", text)))).toEqual([`user: ${text}`]);
  });

  test("tells the status of a call by its output", async () => {
    const outputs = [
      "exec command rejected by user",
      "apply_patch verification failed: no",
      "Exit code: 0\nExit code: 1",
    ];
    const results = outputs.map((output) => item({ type: "function_call_output", call_id: output, output }));
    expect(toolStatuses(await read(...results))).toEqual(["rejected", "routine error", "ok"]);
  });

  test.each([crypto.randomUUID(), undefined])(
    "keeps origins in a fork that copies the lines (%#)",
    async (turn_id) => {
      const lines = [session(), event("task_started", { turn_id }), message("user", "When?")];
      const original = origins(await read(...lines));
      expect(original).not.toContain(undefined);
      expect(origins(await read(session({ forked_from_id: "1" }), ...lines))).toEqual(original);
    },
  );

  test("names what is encrypted or not understood", async () => {
    const { caveats } = await read(
      item({ type: "novelty" }),
      item({ type: "agent_message", content: [{ encrypted_content: "AAAA" }] }),
    );
    expect(caveats.map(({ kind }) => kind)).toEqual(["unknown", "encrypted"]);
  });

  test("stores a review below the thread that it names", async () => {
    const line = JSON.stringify(session({ id: "b", parent_thread_id: "a", cwd: "shop" }));
    const [record] = (await agentShape("rollout.jsonl", line))?.(line) ?? [];
    expect(record?.context).toBe("shop/a/subagents%2Fagent-b");
  });
});

describe("Gemini CLI", () => {
  const read = (...lines: JsonObject[]): Promise<Conversation> => readLines("gemini-line", lines);
  const record = (type: string, text: string, more = {}): JsonObject => ({
    id: crypto.randomUUID(),
    type,
    content: [{ text }],
    ...more,
  });

  test("has what was typed apart from its expansion", async () => {
    const conversation = await read(record("user", "Make a plan", { displayContent: [{ text: "/plan" }] }), {
      $set: { summary: "Ferries" },
    });
    expect([said(conversation), conversation.title]).toEqual([
      ["user: /plan", "notice: Make a plan"],
      "Ferries",
    ]);
  });

  test("has each call once in a resumed record", async () => {
    const calls = [
      { id: "a", name: "read", status: "success" },
      { id: "b", name: "write", status: "cancelled" },
    ];
    const result = calls.map(({ id, name }) => ({ functionResponse: { id, name, response: {} } }));
    const content = calls.map((functionCall) => ({ functionCall }));
    const resumed = record("gemini", "", { content, toolCalls: calls.map((call) => ({ ...call, result })) });
    expect(toolStatuses(await read(resumed))).toEqual(["ok", "rejected"]);
  });

  test("reads a compaction that is stored in one line", async () => {
    const messages = [
      record("user", "So far"),
      record("gemini", "Got it. Thanks for the additional context!"),
      record("user", "When?"),
    ];
    const conversation = await read(
      record("user", "When?"),
      record("gemini", "At nine", { model: "small" }),
      { $set: { messages } },
    );
    expect(said(conversation).slice(2)).toEqual(["summary: So far", "system: The history was compacted."]);
  });
});

test.each([
  ["line", { type: "user", toolUseResult: { agentId: "1" } }],
  ["gemini-line", { id: "a", type: "gemini", toolCalls: [{ agentId: "1" }] }],
])("a subagent that a %s names is missed until its transcript is stored", async (key, line) => {
  expect((await readLines(key, [line])).caveats).toMatchObject([{ kind: "missing", affectsSums: true }]);
  expect((await readLines(key, [line], [{ type: "user" }])).caveats).toEqual([]);
});
