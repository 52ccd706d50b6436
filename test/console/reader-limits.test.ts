import { create } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import { sequencesOf } from "../../console/context/rows.ts";
import { messagesIn } from "../../src/readers/formats/plain/reader.ts";
import { formatOf, readerOf } from "../../src/readers/formats/recognise.ts";
import { turnsOf } from "../../src/readers/turns.ts";
import { weaker } from "../../console/proof/state.ts";
import { splitValue } from "../../src/client/split-value.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { conversationOf, linesOf } from "./message-lines.ts";
import { readRecording } from "./recording.ts";

type Draft = Partial<Pick<Entry, "key" | "metadata" | "payload">>;

const bytesOf = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));
const numbered = (drafts: readonly Draft[]): Entry[] =>
  drafts.map((draft, at) => ({ ...create(EntrySchema), ...draft, sequence: BigInt(at + 1) }));
const user = (content: string): object => ({ role: "user", content });
const said = (content: string): Draft => ({ payload: bytesOf(user(content)) });
const erasure = (from: number, to: number): Draft => ({
  key: "converge-ledger/erasure",
  metadata: { "converge-ledger/erases": `${from}-${to}` },
  payload: bytesOf({ from, to }),
});

test("JSON that is too deep is no message, and long numbers keep their digits", () => {
  const message = (args: string): Uint8Array =>
    new TextEncoder().encode(`{"role":"ai","tool_calls":[{"name":"pay","args":${args}}]}`);
  expect(messagesIn(message("[".repeat(600) + "]".repeat(600)))).toEqual([]);
  expect(messagesIn(message("[12345678901234567891]"))[0]?.parts).toMatchObject([
    { arguments: new TextEncoder().encode("[12345678901234567891]") },
  ]);
});

test("a split value is joined, and is unreadable without one of its parts", async () => {
  const text = "fern ".repeat(900_000);
  const entries = numbered(
    await Array.fromAsync(splitValue({ key: "user", payload: JSON.stringify(user(text)) })),
  );
  const last = BigInt(entries.length);
  expect(formatOf(entries)).toBeUndefined();
  const { messages } = conversationOf(entries, "plain");
  expect(
    messages.map(({ sequence, parts }) => [sequence, Bun.deepEquals(parts, [{ kind: "text", text }])]),
  ).toEqual([[last, true]]);
  expect(messages[0]?.alsoIn).toEqual(entries.slice(0, -1).map(({ sequence }) => sequence));
  expect(conversationOf(entries.slice(1), "plain")).toMatchObject({ messages: [], unreadable: [last] });
});

test("an erasure of added entries hides all messages until they are read again without those entries", () => {
  const entries = numbered([said("first"), said("secret"), said("third"), erasure(2, 2)]);
  const reader = readerOf("plain");
  for (const entry of entries) reader.add(entry);
  expect(reader.conversation()).toMatchObject({ isStale: true, messages: [] });
  const again = reader.restarted();
  for (const entry of entries) again.add(entry);
  expect(again.conversation()).toMatchObject({ isStale: false, erased: 1 });
  expect(again.conversation().messages.flatMap(linesOf)).toEqual(["user: first", "user: third"]);
});

test("only the ledger's own record is an erasure", () => {
  const entries = numbered([said("first"), { ...erasure(1, 1), metadata: {} }]);
  expect(conversationOf(entries)).toMatchObject({ isStale: false, foreign: [2n] });
});

test("the values of another serializer are reported", () => {
  const entries = readRecording("langgraph-python-msgpack").entries.map((entry) => ({
    ...entry,
    metadata: { ...entry.metadata, type: "msgpack+aes" },
  }));
  const { messages, unreadable } = conversationOf(entries);
  expect(messages).toEqual([]);
  expect(unreadable).toEqual(
    entries.filter(({ key }) => !key.startsWith("id:")).map(({ sequence }) => sequence),
  );
});

test("a log of requests has each message once, and a repeated prompt stays", () => {
  const answer = { role: "assistant", content: "Done" };
  const payloads = [
    { messages: [user("Again")] },
    { choices: [{ message: answer }] },
    { messages: [user("Again"), answer, user("Again")] },
  ];
  const { messages } = conversationOf(numbered(payloads.map((payload) => ({ payload: bytesOf(payload) }))));
  expect(messages.flatMap(linesOf)).toEqual(["user: Again", "assistant: Done", "user: Again"]);
});

const streamed = (...batches: readonly unknown[][]): Entry[] =>
  numbered(
    batches.map((batch) => ({
      key: "chunks",
      metadata: { producer: "p", batch: "1" },
      payload: bytesOf(batch),
    })),
  );

test("a stream of plain text keeps the chunks that begin with a colon", () => {
  const { messages } = conversationOf(streamed(["Total", ":", " 5 for", ":\n\n", "ferns"]));
  expect(messages.flatMap(linesOf)).toEqual(["assistant: Total: 5 for:\n\nferns"]);
});

test("a streamed answer is no better proven than the weakest of its entries", () => {
  const entries = streamed(["Do not"], [" cut"], [" it"]);
  const { messages } = conversationOf(entries);
  expect(messages.flatMap(sequencesOf)).toEqual([3n, 1n, 2n]);
  for (const kind of ["does not match", "unchecked", "hashed"] as const)
    expect(weaker({ kind: "signed", reason: "" }, { kind, reason: "" }).kind).toBe(kind);
});

test("an ADK event names the entry that holds its large payload", () => {
  const entries = numbered([
    { key: "large", payload: bytesOf({ content: { parts: [{ text: "long" }] } }) },
    { key: "event", metadata: { follows: "0", large: "1" } },
  ]);
  expect(conversationOf(entries).messages).toMatchObject([{ sequence: 2n, alsoIn: [1n] }]);
});

test("a result on an abandoned branch does not pass for the answer to a current call", () => {
  const call = { kind: "call", id: "c", name: "weigh", arguments: bytesOf({}) } as const;
  const result = (value: number) =>
    ({ kind: "result", callId: "c", value: bytesOf(value), isError: false }) as const;
  const [first, second] = turnsOf([
    { role: "assistant", parts: [call] },
    { role: "tool", parts: [result(1)], dropped: "branch" },
    { role: "tool", parts: [result(2)] },
  ]);
  expect([first?.answers.get(call)?.result, second?.message.dropped]).toEqual([result(2), "branch"]);
});

test("the AI SDK's tokens count also if the last step of an answer is empty", () => {
  const usage = { inputTokens: 300, outputTokens: 3 };
  const chunks = [
    { type: "start-step" },
    { type: "tool-input-available", toolCallId: "fern", toolName: "water", input: {} },
    { type: "start-step" },
    { type: "finish", messageMetadata: { totalUsage: usage } },
  ];
  const metadata = { producer: "1", batch: "1" };
  const { messages } = conversationOf(numbered([{ key: "chunks", metadata, payload: bytesOf(chunks) }]));
  expect(messages.flatMap(({ tokens }) => tokens ?? [])).toEqual([{ input: 300, output: 3 }]);
});
