/** The input of an answer, and the download of flagged answers, through every interface. */

import { afterAll, expect, test } from "bun:test";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import {
  createLedgerClient,
  type FlaggedAnswer,
  type FlaggedAnswersOptions,
  readFailure,
} from "../../../src/client/index.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { callTool } from "../../support/mcp-call.ts";
import { cli, traceContext } from "../erasing.ts";
import {
  answersOf,
  badRelease,
  expectBadInput,
  said,
  talk,
  traceCalls,
  type TracedCall,
} from "./traced-calls.ts";

const server = await startInProcessServer(
  new URL("../../../src/server/store-writer.ts", import.meta.url),
  {},
);
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });
await client.prices.set("gpt-4.1", { input: 2.5, output: 15 });
const bad = await traceCalls(url, "bad", badRelease());
const badAnswer = `${traceContext("bad 2")}@2`;

const failureOf = (call: Promise<unknown>) => call.then(String, readFailure);
const download = (options: FlaggedAnswersOptions) => Array.fromAsync(client.flaggedAnswers(options));

test("show --input names the causes first", async () => {
  const { out } = await cli(url, ["show", badAnswer, "--input"]);
  const [summary, difference, unsent] = out.replaceAll(/otel\/traces\/\w+/g, "T").split("\n\n");
  expect(summary?.split("\n")).toEqual([
    "gpt-4.1 · temperature 1.3 · at most 80 tokens · cut at the token limit",
    "Instructions  changed since the last call",
    "Messages      3 of 5; the first 2 were not sent",
    "Documents     policy-2019.pdf 0.82",
    "Tools         get_order · track · refund",
    "Cost          837 in × $2.50 + 80 out × $15 a million, standard tier",
    "Changed       since T@1: instructions · temperature 0.2 → 1.3 · max_tokens (none) → 80 · release 1.4 → 1.5 · tool refund added · tool cancel removed · tool track changed",
    "Labels        release=1.5",
    "Answer        T@2",
    "Record        T@2",
  ]);
  expect(difference).toContain("    - Ask for the number.\n    + Guess the number.");
  expect(unsent).toBe("Not sent\n  user  T@1\n    My order is 4711.\n  assistant  T@1\n    Thank you.");
});

test("the client, --json and HTTP give the same", async () => {
  await expectBadInput(client, bad);
  const expected: unknown = JSON.parse(JSON.stringify(await client.input(bad)));
  expect(JSON.parse((await cli(url, ["show", bad, "--input", "--json"])).out)).toEqual(expected);
  expect(await (await fetch(`${url}/v1/inputs/${traceContext("bad 2")}?sequence=2`)).json()).toEqual(
    expected,
  );
  expect((await fetch(`${url}/v1/inputs/${bad}?index=1`)).status).toBe(400);
});

test("MCP leads from the list to the input, in bounded pages", async () => {
  interface Answer {
    readonly conversations: { id: string }[];
    readonly bad_answers: string[];
    readonly items: { kind: string; text: string }[];
    readonly next?: object;
  }
  const ask = async (name: string, given: object) =>
    JSON.parse(await callTool(server, name, given)) as Answer;
  const id = (await ask("conversations", { finish: "length", prefix: bad })).conversations[0]?.id;
  const [input] = (await ask("conversation", { id })).bad_answers;
  const answer = await ask("conversation", { id, input });
  expect(answer).toMatchObject({ answer: badAnswer, messages: "3 of 5; the first 2 were not sent" });
  expect(answer.items[0]).toEqual({
    kind: "instructions_difference",
    text: "- Ask for the number.\n+ Guess the number.",
  });

  const instructions = '"é\u0001😀\n'.repeat(9000);
  const long = await traceCalls(url, "long", [{ instructions, history: ["Hello?"], answer: "Hello." }]);
  let text = "";
  for (let next: object | undefined = { id: long, input: `${traceContext("long 0")}@1#2` }; next;) {
    const page = await ask("conversation", next);
    text += page.items.map((item) => (item.kind === "instructions" ? item.text : "")).join("");
    next = page.next;
  }
  expect(text).toBe(instructions);
});

test("stored text cannot act on a terminal, or pass for a line of the summary", async () => {
  const evil = "\u001b[2J\nTools         none";
  const attributes = {
    "gen_ai.request.model": evil,
    "gen_ai.tool.definitions": JSON.stringify([{ name: evil, description: evil }]),
  };
  const id = await traceCalls(url, "evil", [
    { instructions: evil, history: [evil], answer: evil, attributes },
  ]);
  const { out } = await cli(url, ["show", id, "--input"]);
  expect(out).not.toContain("\u001b");
  expect(out).not.toMatch(/^Tools +none/m);
});

test("a message that is no answer is refused with the address of the next", async () => {
  const retrieval = { context: traceContext("bad 2"), sequence: 1 };
  expect(await failureOf(client.input(retrieval))).toMatchObject({
    reason: "NOT_AN_ANSWER",
    remedy: expect.stringContaining(badAnswer),
  });
  expect(await failureOf(client.input({ ...retrieval, sequence: 9 }))).toMatchObject({
    reason: "MESSAGE_NOT_FOUND",
  });
});

test.each<[string, Partial<TracedCall>, string]>([
  [
    "linked",
    { attributes: { "input.value": '{"model":"m","input":"?","previous_response_id":"resp_1"}' } },
    "provider holds",
  ],
  [
    "cut",
    {
      attributes: {
        "gen_ai.input.messages": JSON.stringify([
          said("user", "Which order was it?"),
          said("user", "More"),
        ]).slice(0, -9),
      },
    },
    "incomplete",
  ],
  ["lone", { history: [], attributes: { "input.value": "Which order was it?" } }, "one text"],
])("a %s request claims no unsent messages", async (name, last, unknown) => {
  const calls = [
    { history: talk.slice(0, 1), answer: "Thank you." },
    { history: talk.slice(4), answer: "None.", ...last },
  ];
  const id = await traceCalls(url, name, calls);
  const { history } = await client.input(
    { context: traceContext(`${name} 1`), sequence: 1 },
    { conversation: id },
  );
  expect(history).toMatchObject({ unsentCount: 0, unknown: expect.stringContaining(unknown) });
});

test("tools that are not recorded are neither none nor removed", async () => {
  const [first] = badRelease();
  const id = await traceCalls(url, "untold", [
    first as TracedCall,
    { history: talk.slice(0, 3), answer: "A little." },
  ]);
  expect(await client.input(id)).toMatchObject({ toolsKnown: false, changes: { removedTools: [] } });
  expect((await cli(url, ["show", id, "--input"])).out).toContain("Tools         not recorded\n");
});

test("an answer that only the next span has gets the input of its own call", async () => {
  const id = await traceCalls(url, "borrowed", [
    { instructions: "First.", history: talk.slice(0, 1) },
    { instructions: "Second.", history: talk.slice(0, 3), answer: "A little." },
  ]);
  const inputs = await Array.fromAsync(await answersOf(client, id), (answer) => client.input(answer));
  expect(inputs.map(({ instructions }) => instructions)).toEqual(["First.", "Second."]);
});

test("the second call of a turn has the change that came with the first", async () => {
  const call = { role: "assistant", parts: [{ type: "tool_call", id: "c1", name: "track", arguments: {} }] };
  const result = { role: "tool", parts: [{ type: "tool_call_response", id: "c1", response: "late" }] };
  const history = [
    said("system", "New."),
    said("user", "My order is 4711."),
    said("assistant", "Thank you."),
    said("user", "Is it late?"),
  ];
  const id = await traceCalls(url, "two-calls", [
    { instructions: "Old.", history: talk.slice(0, 1), answer: "Thank you." },
    {
      instructions: "New.",
      history: talk.slice(0, 3),
      attributes: { "gen_ai.output.messages": JSON.stringify([call]) },
    },
    {
      history: [],
      answer: "A little.",
      attributes: { "gen_ai.input.messages": JSON.stringify([...history, call, result]) },
    },
  ]);
  expect((await client.input(id)).changes).toMatchObject({
    sinceEarlierTurn: true,
    instructions: [
      { kind: "removed", text: "Old." },
      { kind: "added", text: "New." },
    ],
  });
  await client.addFeedback(id, { thumb: "down" });
  expect((await download({ prefix: id }))[0]?.input?.messages.slice(-2)).toEqual([
    {
      role: "assistant",
      content: null,
      tool_calls: [{ id: "c1", type: "function", function: { name: "track", arguments: "{}" } }],
    },
    { role: "tool", tool_call_id: "c1", content: "late" },
  ]);
});

test("a log of requests has them, and a saved chat has none", async () => {
  const messages = [
    { role: "system", content: "Be brief." },
    { role: "user", content: "Is it ripe?" },
  ];
  const answer = { role: "assistant", content: "Not yet." };
  await client.append("logs/apart", "request", { model: "m", temperature: 0, messages });
  await client.append("logs/apart", "response", { model: "m", choices: [{ message: answer }] });
  await client.append("logs/together", "call", {
    model: "m",
    temperature: 0,
    messages,
    choices: [{ message: answer }],
  });
  for (const id of ["logs/apart", "logs/together"])
    expect(await client.input(id)).toMatchObject({
      instructions: "Be brief.",
      messages: [{ role: "user" }],
      parameters: [{ name: "temperature", value: "0" }],
      record: { sequence: 1n },
    });
  await client.append("logs/saved", "chat", {
    model: "m",
    messages: [...messages, answer, messages[1], answer],
  });
  expect(await client.input({ context: "logs/saved", sequence: 1 })).toMatchObject({
    missing: { kind: "not-stored", remedy: expect.stringContaining("OpenTelemetry") },
    messages: [],
    answer: { index: 4 },
    caveats: [expect.stringContaining("give the index 2")],
  });
});

test("an erased trace gives nothing, also not as the call before", async () => {
  const id = await traceCalls(url, "erased", badRelease());
  await expectBadInput(client, id);
  for (const at of [0, 1]) await client.erase(traceContext(`erased ${at}`), 1n);
  expect(JSON.stringify(await client.input(id))).not.toMatch(/4711|Ask for the number/);
  const place = { context: traceContext("erased 0"), sequence: 1 };
  expect(await failureOf(client.input(place, { conversation: id }))).toMatchObject({
    message: expect.stringContaining("is erased"),
  });
});

test("an answer whose tool has failed is a bad answer", async () => {
  const id = "cancelled/chat";
  for (const message of [
    { role: "user", content: "Cancel it." },
    { role: "assistant", content: [{ type: "tool_use", id: "1", name: "cancel", input: { order: 9999 } }] },
    {
      role: "user",
      content: [{ type: "tool_result", tool_use_id: "1", is_error: true, content: "no order" }],
    },
    { role: "assistant", content: "I cannot find it." },
  ])
    await client.append(id, "message", message);
  expect(JSON.parse(await callTool(server, "conversation", { id }))).toMatchObject({
    bad_answers: [`${id}@2`],
  });
});

test("a bad answer is named with its index if its entry has a later one", async () => {
  const id = "snapshots/chat";
  await client.append(id, "chat", [
    { role: "assistant", content: "Welcome, stranger." },
    { role: "user", content: "Who?" },
    { role: "assistant", content: "You." },
  ]);
  await client.addFeedback(id, { message: { context: id, sequence: 1, index: 0 }, thumb: "down" });
  expect(JSON.parse(await callTool(server, "conversation", { id }))).toMatchObject({
    bad_answers: [`${id}@1#0`],
  });
  expect(await download({ prefix: id })).toMatchObject([{ link: expect.stringMatching(/&index=0$/) }]);
});

test("the download of a figure in Usage has the answers that it counts", async () => {
  const failing = (model: string): TracedCall => ({
    history: [`And ${model}?`],
    attributes: { "gen_ai.request.model": model },
    span: { status: { code: 2, message: "overloaded" } },
  });
  const id = await traceCalls(url, "figure", [...badRelease().slice(0, 2), failing("a"), failing("b")]);
  expect(await download({ prefix: id, model: "b", error: "overloaded" })).toMatchObject([
    { input: { model: "b" } },
  ]);
  for (const message of (await answersOf(client, id)).slice(0, 2))
    await client.addFeedback(id, { message, thumb: "down" });
  const during = `${new Date(1_798_000_001_000).toISOString()}..`;
  expect(await download({ prefix: id, label: "release=1.4", feedback: "down", during })).toMatchObject([
    { answer: { content: "A little." } },
  ]);
});

test("the download has the answers that the list's filters select", async () => {
  const failure = {
    history: ["And now?"],
    release: "1.5",
    span: { status: { code: 2, message: "overloaded" } },
  };
  const id = await traceCalls(url, "down", [...badRelease(), failure]);
  const [first, second] = await answersOf(client, id);
  await client.addFeedback(id, { message: first, thumb: "down", note: "too short" });
  await client.addFeedback(id, { message: second, thumb: "up" });
  const flagsOf = async (filters: FlaggedAnswersOptions) =>
    (await download({ prefix: id, ...filters })).map(({ flags }) => flags.join());
  expect(await flagsOf({})).toEqual(["down,note"]);
  expect(await flagsOf({ feedback: "up" })).toEqual(["up"]);
  expect(await flagsOf({ failed: true })).toEqual(["down,note", "failed"]);
  expect(await flagsOf({ failed: true, label: "release=1.5" })).toEqual(["failed"]);
  expect(await flagsOf({ label: "release=1.5" })).toEqual([]);
  expect(await download({ prefix: id })).toMatchObject([
    {
      address: `${traceContext("down 0")}@1`,
      input: {
        model: "gpt-4.1",
        messages: [{ role: "system" }, { role: "user", content: "My order is 4711." }],
        tools: [
          { type: "function", function: { name: "get_order", parameters: { type: "object" } } },
          {},
          {},
        ],
        parameters: { temperature: 0.2 },
      },
      answer: { role: "assistant", content: "Thank you." },
      finish: "stop",
      labels: ["release=1.4"],
      feedback: [{ thumb: "down", note: "too short" }],
      link: expect.stringContaining(`${url}/console/c/otel%2Fdesk%2Fdown?view=conversation&input=`),
    },
  ]);
});

test("a download of failed and cut answers says that it reads only chats with both", async () => {
  const errorsOf = async (...filters: string[]) =>
    (await cli(url, ["conversations", bad, "--download", "--finish", "length", ...filters])).err;
  expect(await errorsOf("--failed")).toContain("download once with each filter");
  expect(await errorsOf()).not.toContain("incomplete");
});

test("a failed tool flags the answer that has called it, with the tool's error", async () => {
  const call = { id: "c1", type: "function", function: { name: "track", arguments: "{}" } };
  await client.append("tools/failed", "chat", [
    { role: "user", content: "Where is it?" },
    { role: "assistant", tool_calls: [call] },
    { role: "tool", tool_call_id: "c1", status: "error", content: "no such order" },
    { role: "assistant", content: "I cannot tell." },
  ]);
  expect(await download({ prefix: "tools/", failed: true })).toMatchObject([
    { flags: ["failed"], answer: { tool_calls: [call] }, error: "no such order" },
  ]);
});

test("the command downloads all pages, and marks inputs that were never stored", async () => {
  const ids = Array.from({ length: 105 }, (_, at) => `many/${at}`);
  // More at once would exceed the server's limit of scans, and run out of retries on a busy machine.
  for (let at = 0; at < ids.length; at += 15)
    await Promise.all(
      ids.slice(at, at + 15).map(async (id) => {
        await client.append(id, "chat", [
          { role: "user", content: "Is it ripe?" },
          { role: "assistant", content: "No." },
        ]);
        await client.addFeedback(id, {
          message: { context: id, sequence: 1, index: 0 },
          note: "on the question",
        });
      }),
    );
  await using folder = await mkdtempDisposable(`${tmpdir()}/download-`);
  const { err } = await cli(url, ["conversations", "many/", "--download", "-o", `${folder.path}/bad.jsonl`]);
  const lines = Bun.JSONL.parse(await Bun.file(`${folder.path}/bad.jsonl`).text()) as FlaggedAnswer[];
  expect(lines.map(({ conversation }) => conversation)).toEqual(ids.toSorted());
  expect(lines[0]).toMatchObject({
    input: null,
    missing: expect.stringContaining("not the requests"),
    answer: { content: "No." },
  });
  expect(err).toContain(
    "105 flagged answers, 105 without a stored input; an erasure in the ledger cannot reach",
  );
  expect((await cli(url, ["conversations", "many/", "--download", "-n", "20"])).out.split("\n")).toHaveLength(
    21,
  );
});
