import { describe, expect, test } from "bun:test";
import { formatOf, readerOf } from "../../src/readers/formats/recognise.ts";
import type { Message } from "../../src/readers/message.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { conversationOf, linesOf } from "./message-lines.ts";
import { allRecordings, readRecording } from "./recording.ts";

const messagesOf = (name: string): readonly Message[] => conversationOf(readRecording(name).entries).messages;

/** Returns the texts of a recording, each after its subgraph or agent and the reason why it is dropped. */
function outline(name: string): string[] {
  return messagesOf(name).flatMap(({ parts, agent, dropped }) =>
    parts.flatMap((part) =>
      part.kind === "text" || part.kind === "notice"
        ? [[agent, dropped, part.text].filter(Boolean).join(": ")]
        : [],
    ),
  );
}

describe.each(allRecordings().map((recording) => [recording.name, recording] as const))(
  "%s",
  (name, { entries, reported }) => {
    test("has the messages that the framework reports", () => {
      const { messages, unreadable, foreign, lacksBeginning, isStale } = conversationOf(entries);
      // The subgraph `library` keeps its messages to itself.
      const current = messages.filter(({ dropped, agent }) => dropped === undefined && agent !== "library");
      // A rewritten answer keeps the tokens of its call, which LangGraph's state has lost.
      const stated = current.map((message) =>
        name === "langgraph-edited" && message.earlier ? { ...message, tokens: undefined } : message,
      );
      // A framework has the task of a subagent in the user's role.
      expect(stated.flatMap(linesOf).map((line) => line.replace(/^task:/, "user:"))).toEqual([...reported]);
      expect({ unreadable, lacksBeginning, isStale }).toEqual({
        unreadable: [],
        lacksBeginning: false,
        isStale: false,
      });
      expect(foreign).toEqual(
        entries.filter(({ key }) => key === "conversation").map(({ sequence }) => sequence),
      );
    });

    test("is recognised from its last ten entries", () => {
      expect(name).toStartWith(formatOf(entries.slice(-10)) ?? "no format");
    });

    test("names for each message an entry that has it, and a time of the run", () => {
      const [start = 0n, end = 0n] = [entries.at(0)?.appendedAtNs, entries.at(-1)?.appendedAtNs];
      for (const { parts, sequence, timeNs } of conversationOf(entries).messages) {
        const stored = new TextDecoder().decode(entries[Number(sequence) - 1]?.payload);
        // An answer of the AI SDK is spread over entries.
        for (const part of parts)
          if (part.kind === "text" && name !== "ai-sdk") expect(stored).toContain(part.text);
        expect(timeNs).toBeGreaterThan(start - 600_000_000_000n);
        expect(timeNs).toBeLessThanOrEqual(end + 1_000_000n);
      }
    });

    test("is the same when it is followed entry by entry, and keeps its objects", () => {
      const reader = readerOf(formatOf(entries) ?? "plain");
      for (const entry of entries) {
        reader.add(entry);
        reader.add(entry);
        reader.conversation();
      }
      const { messages } = reader.conversation();
      expect(messages).toEqual(conversationOf(entries).messages);
      reader.add({
        ...(entries[0] as (typeof entries)[number]),
        key: "note",
        payload: new Uint8Array(),
        sequence: 1000n,
      });
      expect(reader.conversation().messages.filter((message, at) => message !== messages[at])).toEqual([]);
    });
  },
);

describe("LangGraph", () => {
  test("messages of subgraphs have their names, and stand where they ran", () => {
    expect(outline("langgraph").slice(3)).toEqual([
      "Ask the botanist",
      "botanist: Ferns like shade",
      "Ask the library",
      "library: Look up ferns",
      "library: Ferns like shade",
      "The library agrees",
      "Cut the fern",
      "The run waits for input: May I?",
    ]);
  });

  test("an interrupt stays after the run is resumed, with its answer", () => {
    const { entries } = readRecording("langgraph");
    const asked = entries.findLast(({ metadata }) => metadata["channel"] === "__interrupt__") as Entry;
    const newest = entries.findLast(({ key }) => key === "checkpoint:") as Entry;
    const answer = (task: string, json: string): Entry => ({
      ...asked,
      metadata: { ...asked.metadata, channel: "__resume__", task },
      payload: new TextEncoder().encode(json),
    });
    const resumed = [
      ...entries,
      answer("00000000-0000-0000-0000-000000000000", '"Yes"'),
      answer(asked.metadata["task"] ?? "", '["Yes"]'),
      { ...newest, metadata: { ...newest.metadata, id: "z", parent: newest.metadata["id"] ?? "" } },
    ].map((entry, at) => ({ ...entry, sequence: BigInt(at + 1) }));
    expect(conversationOf(resumed).messages.slice(-2)).toMatchObject([
      { parts: [{ text: "The run waits for input: May I?" }] },
      { parts: [{ text: "The run is resumed with: Yes" }] },
    ]);
  });

  test("a prompt has the time of its checkpoint, which is stored after the answer's write", () => {
    const times = messagesOf("langgraph").map(({ timeNs }) => Number(timeNs));
    expect(times[0]).toBeLessThanOrEqual(times[1] ?? 0);
  });

  test("removed messages and abandoned branches stay in their places, and an edit replaces its message", () => {
    expect(outline("langgraph-edited")).toEqual([
      "removed: Hello",
      "Answer 1",
      "branch: Sell the fern",
      "branch: Answer 3",
      "Keep the fern",
      "It stays",
    ]);
  });

  test.each(["", "-msgpack", "-delta"])("python%s reads like the other forms", (form) => {
    expect(outline(`langgraph-python${form}`)).toEqual([
      "removed: Water the plants",
      "Answer 4",
      "Ask the botanist",
      "botanist: Ferns like shade",
      "Thanks",
      "Answer 7",
    ]);
  });

  test("the tail of a thread says that its beginning is missing", () => {
    const { entries, reported } = readRecording("langgraph-python");
    const { messages, lacksBeginning } = conversationOf(entries.slice(-4));
    expect(lacksBeginning).toBe(true);
    expect(messages.flatMap(linesOf).slice(-2)).toEqual(reported.slice(-2));
  });
});

test.each(["", "-python"])("a popped item of OpenAI Agents%s is marked", (sdk) => {
  expect(outline(`openai-agents${sdk}`)).toEqual([
    "Water the plants",
    "Answer 0",
    "Thanks",
    "removed: Answer 1",
    "Thanks",
    "Answer 2",
  ]);
});

test.each(["compacted", "compacted-atomically", "python-compacted"])(
  "OpenAI Agents, %s: the kept message is there once",
  (kind) => {
    expect(outline(`openai-agents-${kind}`)).toEqual([
      "Water the plants",
      ...["Answer 0", "Thanks", "Answer 1"].map((text) => `removed: ${text}`),
      "The history was compacted.",
      "Thanks",
      "Answer 2",
    ]);
  },
);

test.each([
  ["claude", /^branch: Sell the fern,branch: Answer \d+$/],
  ["claude-python-subagent", /^botanist: Look up ferns,botanist: Answer \d+$/],
  ["pydantic-ai", /^branch: Cut the fern,branch: Answer \d+$/],
  ["adk", /^removed: Cut the fern,removed: Answer \d+,botanist: Answer \d+$/],
])("%s marks undone turns and subagents", (name, marks) => {
  expect(
    outline(name)
      .filter((line) => line.includes(": "))
      .join(),
  ).toMatch(marks);
});

test.each(["adk", "pydantic-ai"])("an image of %s has its bytes in standard base64", (name) => {
  const files = messagesOf(name).flatMap(({ parts }) => parts.filter((part) => part.kind === "file"));
  expect(files.map(({ base64 }) => base64)).toEqual([btoa("GIF89a\xff\xff\xfe")]);
});
