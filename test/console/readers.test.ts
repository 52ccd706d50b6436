import { describe, expect, test } from "bun:test";
import { formatOf } from "../../src/conversations/formats/recognise.ts";
import { openReader } from "../../src/conversations/formats/open-reader.ts";
import type { Message } from "../../src/conversations/message.ts";
import { conversationOf, linesOf } from "./message-lines.ts";
import { allRecordings, readRecording } from "./recording.ts";

const messagesOf = async (name: string): Promise<readonly Message[]> =>
  (await conversationOf(readRecording(name).entries)).messages;

/** Returns the texts of a recording, each after its subgraph or agent and the reason why it is dropped. */
async function outline(name: string): Promise<string[]> {
  return (await messagesOf(name)).flatMap(({ parts, agent, dropped }) =>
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
    test("has the messages that the framework reports", async () => {
      const { messages, unreadable, foreign, lacksBeginning, isStale } = await conversationOf(entries);
      // The subgraph `library` keeps its messages to itself.
      const current = messages.filter(({ dropped, agent }) => dropped === undefined && agent !== "library");
      expect(current.flatMap(linesOf)).toEqual([...reported]);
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

    test("names for each message an entry that has it, and a time of the run", async () => {
      const [start = 0n, end = 0n] = [entries.at(0)?.appendedAtNs, entries.at(-1)?.appendedAtNs];
      for (const { parts, sequence, timeNs } of (await conversationOf(entries)).messages) {
        const stored = new TextDecoder().decode(entries[Number(sequence) - 1]?.payload);
        // An answer of the AI SDK is spread over entries.
        for (const part of parts)
          if (part.kind === "text" && name !== "ai-sdk") expect(stored).toContain(part.text);
        expect(timeNs).toBeGreaterThan(start - 600_000_000_000n);
        expect(timeNs).toBeLessThanOrEqual(end + 1_000_000n);
      }
    });

    test("is the same when it is followed entry by entry, and keeps its objects", async () => {
      const reader = await openReader(formatOf(entries) ?? "plain");
      for (const entry of entries) {
        reader.add(entry);
        reader.add(entry);
        reader.conversation();
      }
      const { messages } = reader.conversation();
      expect(messages).toEqual((await conversationOf(entries)).messages);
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
  test("messages of subgraphs have their names, and stand where they ran", async () => {
    expect((await outline("langgraph")).slice(3)).toEqual([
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

  test("a prompt has the time of its checkpoint, which is stored after the answer's write", async () => {
    const times = (await messagesOf("langgraph")).map(({ timeNs }) => Number(timeNs));
    expect(times[0]).toBeLessThanOrEqual(times[1] ?? 0);
  });

  test("removed messages and abandoned branches stay in their places, and an edit replaces its message", async () => {
    expect(await outline("langgraph-edited")).toEqual([
      "removed: Hello",
      "Answer 1",
      "branch: Sell the fern",
      "branch: Answer 3",
      "Keep the fern",
      "It stays",
    ]);
  });

  test.each(["", "-msgpack", "-delta"])("python%s reads like the other forms", async (form) => {
    expect(await outline(`langgraph-python${form}`)).toEqual([
      "removed: Water the plants",
      "Answer 4",
      "Ask the botanist",
      "botanist: Ferns like shade",
      "Thanks",
      "Answer 7",
    ]);
  });

  test("the tail of a thread says that its beginning is missing", async () => {
    const { entries, reported } = readRecording("langgraph-python");
    const { messages, lacksBeginning } = await conversationOf(entries.slice(-4));
    expect(lacksBeginning).toBe(true);
    expect(messages.flatMap(linesOf).slice(-2)).toEqual(reported.slice(-2));
  });
});

test.each(["", "-python"])("a popped item of OpenAI Agents%s is marked", async (sdk) => {
  expect(await outline(`openai-agents${sdk}`)).toEqual([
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
  async (kind) => {
    expect(await outline(`openai-agents-${kind}`)).toEqual([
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
])("%s marks undone turns and subagents", async (name, marks) => {
  expect((await outline(name)).filter((line) => line.includes(": ")).join()).toMatch(marks);
});

test.each(["adk", "pydantic-ai"])("an image of %s has its bytes in standard base64", async (name) => {
  const files = (await messagesOf(name)).flatMap(({ parts }) => parts.filter((part) => part.kind === "file"));
  expect(files.map(({ base64 }) => base64)).toEqual([btoa("GIF89a\xff\xff\xfe")]);
});
