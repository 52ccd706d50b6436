import { describe, expect, test } from "bun:test";
import type { Conversation, ConversationPort } from "../../src/readers/conversation.ts";
import { usersOf } from "../../src/readers/conversation-users.ts";
import { RepeatedItems } from "../../src/readers/formats/otel/repeated-items.ts";
import { unpackedLimit } from "../../src/readers/formats/otel/shared-contents.ts";
import { SharedMessages } from "../../src/readers/formats/otel/shared-messages.ts";
import { sequencesOf } from "../../src/readers/formats/otel/trace-reader.ts";
import { LargeReads } from "../../src/readers/large-reads.ts";
import type { Message } from "../../src/readers/message.ts";
import { ContextReads, outlinePort, readTrace } from "../../src/readers/read-context.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { limits } from "../../src/core/limits.ts";
import { parsed } from "../../src/core/payload.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { withRepeats } from "../support/release-tier.ts";
import { withValues } from "../support/with-values.ts";
import { portOf } from "./contexts-port.ts";
import { contextsOfChat, conversationIdOf, historyForms, saidIn } from "./long-chat.ts";

const said = (role: string, text: string): Message => ({ role, parts: [{ kind: "text", text }] });

describe.each([...historyForms])("a history that is repeated as %s", (form) => {
  test.each([false, true])("counts once (in one trace: %p)", async (isOneTrace) => {
    using _ = withValues(unpackedLimit, { bytes: 0 });
    const keptBytesOf = async (turns: number): Promise<number> => {
      const chat = { name: "ferns", form, turns, isOneTrace };
      const reads = new ContextReads(portOf(contextsOfChat(chat)), "", { entries: 8 * turns });
      const conversation = await readConversation(reads, conversationIdOf(chat));
      const expected = Array.from({ length: turns }, (_each, turn) => saidIn(chat, turn)).flat();
      expect(conversation?.messages.slice(1)).toMatchObject(
        expected.map(({ role, content }) => said(role, content)),
      );
      return reads.keptBytes;
    };
    expect((await keptBytesOf(24)) / (await keptBytesOf(12))).toBeLessThan(2.3);
  });

  test("leaves no entry out of an outline, which an erasure goes by", async () => {
    const chat = { name: "ferns", form, turns: 4, isOneTrace: true };
    const contexts = contextsOfChat(chat);
    const [id = "", traceId = ""] = contexts.keys();
    const port = outlinePort(portOf(contexts));
    const { spans } = await readTrace(port, traceId);
    const sequences = spans.flatMap((span) => [span, ...span.logs]).flatMap(sequencesOf);
    expect(new Set(sequences)).toEqual(new Set(contexts.get(traceId)?.map(({ sequence }) => sequence)));
    expect(await usersOf(port, { id, source: "otel" })).toEqual(["user-of-ferns"]);
  });
});

const traced = recordingFiles().filter(({ path }) => path.includes("/otel/"));
const { sample = [], others = [] } = Object.groupBy(traced, (_, at) => (at % 6 === 0 ? "sample" : "others"));

test.each(withRepeats(sample, others))(
  "$scenario of $name is read the same when it is packed",
  async (file) => {
    const { contexts } = loadRecording(file);
    const told = async (
      port: ConversationPort,
      id: string,
      bytes: number,
    ): Promise<Partial<Conversation>> => {
      using _ = withValues(unpackedLimit, { bytes });
      const { messages = [], caveats = [], users = [] } = (await readConversation(port, id)) ?? {};
      return { caveats, users, messages: messages.map((message) => ({ ...message, alsoIn: undefined })) };
    };
    for (const id of contexts.keys())
      expect(await told(portOf(contexts), id, 0)).toEqual(await told(portOf(contexts), id, Infinity));
  },
);

test("a history is shared although its instructions change and its beginning is trimmed", () => {
  const shared = new SharedMessages();
  const history = Array.from({ length: 1000 }, (_, at) => said("user", at % 2 === 0 ? "yes" : `bed ${at}`));
  shared.chunksOf([said("system", "It is noon."), ...history]);
  const before = shared.keptBytes;
  const next = [said("system", "It is late."), ...history.slice(7)];
  expect(shared.chunksOf(next).flat()).toEqual(next);
  expect(shared.keptBytes - before).toBeLessThan(2000);
});

test("repeated items give the value of a plain reading, or none", () => {
  const items = new RepeatedItems((message) => message);
  const item = `{"text": "${"fern ".repeat(250)}", "id": 12345678901234567891}`;
  for (const text of [`[${item}, {}]`, `[[${item}],[]]`, `{"a": {"messages": [${item} ,${item}]}, "b": 1}`])
    expect(JSON.stringify(items.parsed(text))).toBe(JSON.stringify(parsed(text)));
  for (const text of [`[${item}, {"cut`, `[${item},]`, `[${item}] more`, `[${item}, 1]`, `[${item}`])
    expect(items.parsed(text)).toBeUndefined();
});

describe("large reads", () => {
  test("take turns by caller, and leave the queue when their call ends", async () => {
    const queue = new LargeReads();
    const order: string[] = [];
    const read = async (id: string, signal?: AbortSignal): Promise<void> => {
      using _ = await queue.take({ holder: { id }, signal });
      order.push(id);
    };
    const leaving = new AbortController();
    const reads = [read("busy"), read("gone", leaving.signal), read("busy"), read("busy"), read("other")];
    leaving.abort();
    await Promise.allSettled(reads);
    expect(order).toEqual(["busy", "other", "busy", "busy"]);
  });

  test("that fill the queue do not shut out another caller", async () => {
    const queue = new LargeReads();
    const read = async (id: string): Promise<void> =>
      (await queue.take({ holder: { id } }))[Symbol.dispose]();
    const reads = Array.from({ length: limits.largeReadsWaitingMax + 2 }, () => read("busy"));
    const ends = await Promise.allSettled([...reads, read("other")]);
    expect(ends.slice(-3).map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
  });
});
