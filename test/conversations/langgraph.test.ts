import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { Lists } from "../../src/readers/formats/langgraph/lists.ts";
import { readerOf } from "../../src/readers/formats/recognise.ts";
import { jsonOf, type Message } from "../../src/readers/message.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { conversationOf, linesOf } from "../console/message-lines.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { ThreadWriter } from "./langgraph-thread.ts";

const human = (content: string, id?: string): object => ({ type: "human", content, id });
const answer = (content: string, id: string, input = 50): object => ({
  type: "ai",
  content,
  id,
  usage_metadata: { input_tokens: input, output_tokens: 5 },
});
const question = human("Hello", "q");
const dayNs = 86_400_000_000_000n;

const messagesOf = (entries: readonly Entry[]): readonly Message[] =>
  conversationOf(entries, "langgraph").messages;
const outline = (entries: readonly Entry[]): string[] =>
  messagesOf(entries).map((message) => [message.dropped, linesOf(message)[0]].filter(Boolean).join(" "));
const recorded = (name: string): Entry[] =>
  [...loadRecording({ scenario: "graphs", name }).contexts.values()].flat();

/** Stores the entries again, a day later. */
function copied(entries: readonly Entry[]): Entry[] {
  return entries.map((entry, at) => ({
    ...entry,
    sequence: BigInt(at + 1),
    appendedAtNs: entry.appendedAtNs + dayNs,
  }));
}

function answered(): ThreadWriter {
  const thread = new ThreadWriter();
  thread.ask(question);
  thread.write("model", [answer("We refund it", "a")]);
  thread.checkpoint({ messages: [question, answer("We refund it", "a")] });
  return thread;
}

describe("history", () => {
  test.each([{ __overwrite__: [question] }, { type: "__overwrite__", value: [question] }])(
    "%j replaces it",
    (value) => {
      const thread = answered();
      thread.write("trim", value);
      expect(messagesOf(thread.entries).map(({ dropped }) => dropped)).toEqual([undefined, "removed"]);
    },
  );

  test("a rewritten answer keeps its place, time, duration and tokens", () => {
    const thread = answered();
    const { timeNs, tokens } = messagesOf(thread.entries)[1] ?? {};
    thread.checkpoint(
      { messages: [{ type: "ai", content: "We do not", id: "a" }, question] },
      { source: "update" },
    );
    expect(messagesOf(thread.entries)).toMatchObject([
      { role: "user" },
      {
        timeNs,
        tokens,
        durationMs: 2000,
        parts: [{ text: "We do not" }],
        earlier: [{ parts: [{ text: "We refund it" }] }],
      },
    ]);
  });

  test("a model that rewrites an answer makes a call of its own", () => {
    const thread = answered();
    thread.write("polish", [answer("Gladly", "a", 70)]);
    expect(messagesOf(thread.entries).flatMap(({ tokens }) => tokens?.input ?? [])).toEqual([50, 70]);
  });

  test.each(["a", "b"])("an answer that is regenerated with the id %s leaves a branch", (id) => {
    const thread = answered();
    thread.checkpoint(
      { messages: [question, answer("No", id)] },
      { parent: thread.entries[2]?.metadata["id"] ?? "" },
    );
    expect(outline(thread.entries)).toEqual([
      "user: Hello",
      "branch assistant: We refund it",
      "assistant: No",
    ]);
  });

  test("a question that the reducer redacts is one rewritten message", () => {
    const thread = new ThreadWriter();
    thread.checkpoint({}, { source: "input" });
    thread.write("__start__", ["user", "My PIN is 1234"]);
    thread.checkpoint({ messages: [human("My PIN is ****", "q")] });
    expect(messagesOf(thread.entries)).toMatchObject([
      { parts: [{ text: "My PIN is ****" }], earlier: [{}] },
    ]);
  });

  test("a call is not rewritten when the reducer parses its arguments", () => {
    const thread = new ThreadWriter();
    const call = { id: "c", type: "function", function: { name: "get", arguments: '{"n": 1}' } };
    thread.ask(question);
    thread.write("model", [{ role: "assistant", id: "a", tool_calls: [call] }]);
    thread.checkpoint({
      messages: [question, { type: "ai", id: "a", tool_calls: [{ id: "c", name: "get", args: { n: 1 } }] }],
    });
    expect(messagesOf(thread.entries).map(({ earlier }) => earlier)).toEqual([undefined, undefined]);
  });

  test("a window without ids keeps every repeat, with and without a reducer", async () => {
    const texts = fc.array(fc.constantFrom("Yes", "No"), { minLength: 1, maxLength: 8 });
    const property = fc.property(
      texts,
      fc.integer({ min: 2, max: 9 }),
      fc.boolean(),
      (asked, size, hasReducer) => {
        const thread = new ThreadWriter();
        let messages: object[] = [];
        const say = (node: string, role: string, content: string): void => {
          messages = [...messages, { role, content }].slice(-size);
          thread.write(node, hasReducer ? messages.slice(-1) : messages);
          thread.checkpoint({ messages });
        };
        for (const text of asked) {
          thread.checkpoint({ messages }, { source: "input" });
          say("__start__", "user", text);
          say("model", "assistant", "Noted");
        }
        expect(messagesOf(thread.entries).flatMap(linesOf)).toEqual(
          asked.flatMap((text) => [`user: ${text}`, "assistant: Noted"]),
        );
      },
    );
    await fc.assert(property, { numRuns: 50 });
  });
});

describe("a copy", () => {
  test.each(recordingFiles("graphs"))("of $name has the same origins and the old times", ({ name }) => {
    const entries = recorded(name);
    const copy = messagesOf(copied(entries));
    const origins = messagesOf(entries).map(({ originId }) => originId);
    expect(copy.map(({ originId }) => originId)).toEqual(origins);
    expect(new Set(origins).size).toBe(origins.length);
    const times = [...copy.map(({ timeNs }) => timeNs), entries.at(-1)?.appendedAtNs].map(Number);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
  });

  test.each([`lc_run--${crypto.randomUUID()}-0`, `chatcmpl-${"a".repeat(29)}`, `msg_01${"a".repeat(22)}`])(
    "that is pruned keeps the origins of an answer and its tool's result (%#)",
    (id) => {
      const asked = { type: "human", content: "Where is the fern?", id: "q" };
      const call = { type: "ai", content: "", id, tool_calls: [{ name: "find", args: {}, id: "c" }] };
      const result = { type: "tool", content: "In the hall", tool_call_id: "c" };
      const thread = new ThreadWriter();
      thread.ask(asked);
      thread.write("model", [call]);
      thread.checkpoint({ messages: [asked, call] });
      thread.write("tools", [result]);
      thread.checkpoint({ messages: [asked, call, { ...result, id: `lc_${crypto.randomUUID()}` }] });
      const [full, pruned] = [thread.entries, thread.entries.slice(-1)].map((entries) =>
        messagesOf(entries).flatMap(({ role, originId }) => (role === "user" ? [] : (originId ?? []))),
      );
      expect(full).toHaveLength(2);
      expect(pruned).toEqual(full);
    },
  );

  test("is told from another thread with the same ids of messages", () => {
    const origins = [answered(), answered()].flatMap(({ entries }) =>
      messagesOf(entries).map(({ originId }) => originId),
    );
    expect(new Set(origins).size).toBe(4);
  });

  test.each(["deep-agents-moved", "langchain-python", "supervisor-python"])(
    "of %s may have its writes in any order",
    (name) => {
      const entries = recorded(name);
      const { writes = [], others = [] } = Object.groupBy(entries, ({ key }) =>
        key.startsWith("write:") ? "writes" : "others",
      );
      expect(outline(copied([...writes.toReversed(), ...others]))).toEqual(outline(entries));
    },
  );
});

test("a node speaks for the person only until the run has its question, or after an interrupt", () => {
  const thread = new ThreadWriter();
  const messages: object[] = [];
  const say = (node: string): void => {
    messages.push(human(node, node));
    thread.write(node, messages.slice(-1));
    thread.checkpoint({ messages });
  };
  thread.checkpoint({}, { source: "input" });
  say("prepare");
  say("reflect");
  thread.write("ask", ["ask"], "__resume__");
  say("ask");
  expect(outline(thread.entries)).toEqual(["user: prepare", "prompt: reflect", "notice", "user: ask"]);
});

test.each([
  ["a critique", human("Too long", "h"), "prompt"],
  ["the reply under its own name", { ...human("Shorter", "h"), name: "humanize" }, "user"],
])("a resumed run has got an answer, and then a node adds %s", (_, message, role) => {
  const thread = answered();
  thread.write("approve", [{ wish: "Shorter" }], "__resume__");
  thread.checkpoint({});
  thread.write("model", [answer("Refunded", "b")]);
  thread.checkpoint({});
  thread.write("humanize", [message]);
  expect(messagesOf(thread.entries).at(-1)?.role).toBe(role);
});

test("a message of update_state is the person's, also with the name of a node", () => {
  const thread = answered();
  const messages = [{ ...human("No", "h"), name: "reviewer" }];
  thread.checkpoint({ messages }, { source: "update", seen: { reviewer: {} } });
  expect(outline(thread.entries).at(-1)).toBe("user: No");
});

test("an entrypoint's input of two questions may begin with an earlier one", () => {
  const thread = new ThreadWriter();
  const saved = [question, answer("Hi", "a")];
  thread.checkpoint({ __previous__: saved });
  thread.checkpoint({ __previous__: saved, __start__: [human("Hello"), human("Help")] }, { source: "input" });
  expect(outline(thread.entries).slice(2)).toEqual(["user: Hello", "user: Help"]);
});

describe("calls", () => {
  const asking = { ...answer("", "a"), tool_calls: [{ id: "c", name: "refund", args: {} }] };
  const result = { type: "tool", tool_call_id: "c", content: "Not today", status: "error" };

  test.each([
    ["tools", "__error__", "ValueError('closed')", { isError: true }],
    ["HumanInTheLoopMiddleware.after_model", "messages", [result], { isError: false, isRejected: true }],
  ])("the node %s ends a call with a write to %s", (node, channel, value, expected) => {
    const thread = new ThreadWriter();
    thread.checkpoint({ messages: [question, asking] });
    thread.write(node, value, channel);
    expect(messagesOf(thread.entries).slice(2)).toMatchObject([
      { parts: [{ kind: "result", callId: "c", ...expected }] },
    ]);
  });

  test("a worker's copy of one of several hand-offs is no further call", () => {
    const thread = new ThreadWriter();
    const both = { ...asking, tool_calls: [...asking.tool_calls, { id: "d", name: "ship", args: {} }] };
    thread.checkpoint({ messages: [question, both] });
    thread.write("worker", [{ type: "ai", id: "copy", tool_calls: asking.tool_calls }, result]);
    expect(messagesOf(thread.entries).map(({ role }) => role)).toEqual(["user", "assistant", "tool"]);
  });

  test("the wait at a breakpoint is no duration", () => {
    const thread = new ThreadWriter();
    thread.ask(question);
    thread.write("model", [asking]);
    thread.checkpoint({ messages: [question, asking] }, { seen: { __interrupt__: { messages: 1 } } });
    expect(messagesOf(thread.entries)[1]).toMatchObject({ durationMs: undefined });
  });
});

describe("caveats", () => {
  test.each([
    ["topic", "Ferns", "has no chat"],
    ["messages", [{ speaker: "customer", says: "Hello" }], "no messages"],
  ])("an unknown value of the channel %s is shown raw", (channel, value, cause) => {
    const thread = new ThreadWriter();
    thread.checkpoint({}, { source: "input" });
    thread.write("__start__", value, channel);
    thread.checkpoint({ [channel]: value });
    expect(conversationOf(thread.entries)).toMatchObject({
      messages: [{ role: "notice", parts: [{ kind: "data" }] }],
      caveats: [{ kind: "unknown", text: expect.stringContaining(cause) }],
    });
  });

  test.each(["pickle", "msgpack+aes"])("values of the type %s are named", (type) => {
    const entries = answered().entries.map((entry) => ({ ...entry, metadata: { ...entry.metadata, type } }));
    expect(conversationOf(entries).caveats).toMatchObject([{ kind: "encrypted", affectsSums: true }]);
  });

  test("questions that never become messages are named", () => {
    const thread = new ThreadWriter();
    thread.checkpoint({}, { source: "input" });
    thread.write("__start__", "Hello", "question");
    thread.checkpoint({ messages: [answer("Hi", "a")] });
    expect(conversationOf(thread.entries).caveats).toMatchObject([{ kind: "missing" }]);
  });

  test("a chat has none while only its first checkpoint is stored", () => {
    expect(conversationOf(recorded("langchain").slice(0, 2)).caveats).toEqual([]);
  });

  test("a supervisor's thread that is pruned without a record keeps its turns", () => {
    const entries = recorded("supervisor-python");
    const kept = [...new Map(entries.map((entry) => [entry.key, entry])).values()].filter(({ key }) =>
      key.startsWith("checkpoint:"),
    );
    const named = kept.map(({ payload }) => new TextDecoder().decode(payload)).join();
    const pruned = entries.filter(
      (entry) => kept.includes(entry) || (entry.key.startsWith("value:") && named.includes(entry.key)),
    );
    expect(outline(pruned)).toEqual(outline(entries));
    expect(conversationOf(pruned).caveats).toMatchObject([{ text: expect.stringContaining("pruned") }]);
  });
});

describe("repeated history", () => {
  test("is kept once", () => {
    const thread = new ThreadWriter();
    const messages = Array.from({ length: 40 }, (_, at) => answer("oak ".repeat(500), `a${at}`));
    for (const at of messages.keys())
      thread.add(`value:worker%3A${at}:messages:piece`, messages.slice(0, at + 1));
    const reader = readerOf("langgraph");
    for (const entry of thread.entries) reader.add(entry);
    expect(reader.conversation().messages).toHaveLength(40);
    expect(reader.format.keptBytes).toBeWithin(80_000, 100_000);
  });

  test("gives the list of its whole JSON, whichever lists came before", async () => {
    const long = ["a", "b"].map((end) => human("é".repeat(17_000) + end));
    const element = fc.constantFrom(...long, human("},{"), human("]"), human("]", "1"), human(""), {
      other: 1,
    });
    const property = fc.property(
      fc.array(fc.array(element, { maxLength: 5 }), { minLength: 40 }),
      (values) => {
        const lists = new Lists();
        for (const value of values)
          expect(lists.ofJson("messages", jsonOf(value))).toBe(lists.ofValue("messages", value));
      },
    );
    await fc.assert(property, { numRuns: 10 });
  });
});
