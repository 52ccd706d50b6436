/** The rule that joins a stored and a traced conversation, and the messages of the joined chat. */

import { describe, expect, test } from "bun:test";
import { nameOf } from "../../src/adapters/names.ts";
import { RelatedRows } from "../../src/indexes/catalog/related-rows.ts";
import { readableTranscript } from "../../src/client/conversations.ts";
import type { PlacedMessage } from "../../src/readers/conversation.ts";
import { stopped } from "../../src/readers/formats/ai-sdk/facts.ts";
import { jsonOf } from "../../src/readers/message.ts";
import { streamConversation } from "../../src/answers/transcript/stream-conversation.ts";
import { responsesOf } from "../../src/readers/transcript.ts";
import { chatNameOf } from "../../src/readers/twins/chat-name.ts";
import { readHalves, stepsOfHalves } from "../../src/readers/twins/chat.ts";
import { joinedMessages, markedStepsOf } from "../../src/readers/twins/joined-messages.ts";
import { type Namesake, relativesAmong } from "../../src/readers/twins/relatives.ts";
import { joinedSteps } from "../../src/readers/twins/step-pairs.ts";
import { alignedByTime } from "../../src/readers/twins/time-alignment.ts";
import { hashMark, segmentStartOf } from "../../src/core/trace-contexts.ts";
import type { RunLog } from "../../scripts/trace-recorders/refunds/stand-in.ts";
import { catalogWorld } from "../catalog/catalog-world.ts";
import { appendEntries } from "../catalog/fresh-reading.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { append } from "../support/ledger-world.ts";
import { portOf } from "./contexts-port.ts";

const tracedId = "otel/shop/chat-7";

describe.each(recordingFiles("twins"))("$name", (file) => {
  const { head, contexts } = loadRecording<{ log: RunLog }>(file);
  const ids = [head.context, tracedId];
  const { turns, modelCalls, toolCalls } = head.log;

  test("has each message once, and the sums of the model's log", async () => {
    const halves = await readHalves(portOf(contexts), ids, {});
    expect(relativesAmong(stepsOfHalves(halves)).get(tracedId)).toEqual({
      twins: [head.context],
      doubtful: [],
    });
    const { messages, ...summary } = readableTranscript([...(responsesOf(halves) ?? [])]);
    const inputTokens = modelCalls.reduce((sum, { input }) => sum + input, 0);
    const totals = { turns: turns.length, toolCalls: toolCalls.length, failures: 2, inputTokens };
    expect(summary).toMatchObject({ id: head.context, user: "user-42", ...totals });
    const parts = messages.flatMap((message) => message.parts);
    expect({
      turns: messages.filter(({ role }) => role === "user").length,
      toolCalls: parts.filter(({ result }) => result?.durationMs !== undefined).length,
      failures: parts.filter(({ failed }) => failed).length,
      inputTokens: messages.reduce((sum, message) => sum + message.inputTokens, 0),
    }).toEqual(totals);
    const said = turns.flatMap(({ question, answer }) => [question, answer ?? []].flat());
    const texts = messages.flatMap(({ agent, parts: [first] }) => (agent === "" ? (first?.text ?? []) : []));
    expect(texts.filter((text) => said.includes(text))).toEqual(said);
  });

  test.each([0, 1, 2, 4])("is joined if only turn %i is traced", async (turn) => {
    const pointers = contexts.get(tracedId)?.filter(({ key }) => key === "trace") ?? [];
    const halves = await readHalves(
      portOf(new Map(contexts).set(tracedId, pointers.slice(turn, turn + 1))),
      ids,
      {},
    );
    expect(relativesAmong(stepsOfHalves(halves)).get(tracedId)?.twins).toEqual([head.context]);
    const [alone, joined] = [halves.slice(0, 1), halves].map(
      (some) => responsesOf(some)?.next().value?.summary,
    );
    expect(joined?.turns).toBe(alone?.turns);
  });
});

type Said = string | Partial<PlacedMessage>;

/** The user and the model take turns. */
function half(id: string, said: readonly Said[], ...users: string[]): Namesake {
  const source = id.includes("/shop/") ? "otel" : "plain";
  const messages = said.map((each, at): PlacedMessage => {
    const place = { contextId: id, sequence: BigInt(at + 1), role: at % 2 === 0 ? "user" : "assistant" };
    return typeof each === "string"
      ? { ...place, parts: [{ kind: "text", text: each }] }
      : { ...place, parts: [], ...each };
  });
  return { id, source, users, steps: markedStepsOf({ source, messages }) };
}

/** Returns `A = B` for twins and `A ? B` for doubtful relatives, and checks that neither side nor order matters. */
function relations(...halves: Namesake[]): string[] {
  const relatives = relativesAmong(halves);
  expect(relativesAmong(halves.toReversed())).toEqual(relatives);
  for (const [id, own] of relatives)
    for (const kind of ["twins", "doubtful"] as const)
      for (const other of own[kind]) expect(relatives.get(other)?.[kind]).toContain(id);
  return [...relatives]
    .filter(([id]) => !id.includes("/shop/"))
    .flatMap(([id, { twins, doubtful }]) => [
      ...twins.map((other) => `${id} = ${other}`),
      ...doubtful.map((other) => `${id} ? ${other}`),
    ]);
}

const calling = (id: string): Said => ({
  parts: [{ kind: "call", id, name: "find", arguments: jsonOf({}) }],
});
const greeting = ["hi", "Hello! How can I help you today?"];
const ferret = ["My ferret limps.", "Come at nine."];
const parrot = ["My parrot sneezes.", "Keep it warm for a week."];
const uniqueCall = calling("call_x7Kq2LmP9aZ4");

test.each<[string, Said[], Said[], string | undefined]>([
  ["one turn", ferret, ferret, "="],
  ["a question in flight", ferret.slice(0, 1), ferret, "="],
  ["late tracing with a turn in flight", [...greeting, ...ferret], [...ferret, ...parrot], "="],
  ["a provider's id", ["Find it", uniqueCall], ["Question: find it", uniqueCall], "="],
  ["only the name", ferret, parrot, undefined],
  ["a greeting", [...greeting, ...ferret], [...greeting, ...parrot], undefined],
  ["a counter", ["Find my ferret", calling("call_1")], ["Find my parrot", calling("call_1")], undefined],
  ["a question with another answer", ferret, ["My ferret limps.", "We are closed."], undefined],
  ["nothing to compare", ferret, ["(not recorded)", { tokens: { input: 9, output: 2 } }], "?"],
])("halves that share %s", (_, stored, traced, sign) => {
  expect(relations(half("chats/1", stored), half("otel/shop/1", traced))).toEqual(
    sign === undefined ? [] : [`chats/1 ${sign} otel/shop/1`],
  );
});

test.each<[string, string[], string]>([
  ["chats/Qm3kT8xw1LpZ7aVe", ["u1"], "="],
  ["chats/u1/1", ["u1"], "="],
  ["chats/1", ["u1"], "?"],
  ["chats/Qm3kT8xw1LpZ7aVe", [], "?"],
])(
  "a shared time joins %s of the users %j with its traces only if both are named alike",
  (id, users, sign) => {
    const said: Said[] = [{ timeNs: 1_800_000_000_000_000_000n, parts: [{ kind: "text", text: "hi" }] }];
    const traced = `otel/shop/${id.split("/").at(-1)}`;
    expect(
      relations({ ...half(id, said, ...users), source: "ai-sdk" }, half(traced, said, ...users)),
    ).toEqual([`${id} ${sign} ${traced}`]);
  },
);

test.each([0, 18, 38])(
  "a stopped answer that is regenerated is one chat, if its list was saved after %d ms",
  (savedMs) => {
    const at = (ms: number, role: string, text: string): Said => ({
      role,
      timeNs: 1_800_000_000_000_000_000n + BigInt(ms * 1e6),
      parts: [{ kind: "text", text }],
    });
    const stored = [
      at(savedMs, "user", "hi"),
      at(savedMs, "assistant", "Hello, how"),
      at(44, "assistant", "Hello!"),
    ];
    const traced = [
      at(0, "user", "hi"),
      at(2, "assistant", "(not recorded)"),
      at(38, "user", "hi"),
      at(39, "assistant", "Hello!"),
    ];
    const [storedId, id] = ["chats/Qm3kT8xw1LpZ7aVe", "otel/shop/Qm3kT8xw1LpZ7aVe"];
    expect(relations(half(storedId, stored, "u1"), half(id, traced, "u1"))).toEqual([`${storedId} = ${id}`]);
  },
);

describe("a regenerated answer adds no turn", () => {
  const at = (ms: number, role: string, ...parts: PlacedMessage["parts"]): Partial<PlacedMessage> => ({
    role,
    timeNs: 1_800_000_000_000_000_000n + BigInt(ms * 1e6),
    parts,
  });
  const asks = (ms: number, text = "Is it ripe?"): Said => at(ms, "user", { kind: "text", text });
  const says = (ms: number, text: string): Said => at(ms, "assistant", { kind: "text", text });
  const fails = (ms: number): Partial<PlacedMessage> =>
    at(ms, "assistant", { kind: "notice", text: "503", isError: true });
  const stops = (ms: number): Said => at(ms, "assistant", { kind: "text", text: "It" }, stopped);

  test.each<[string, Said[], Said[], number]>([
    [
      "after a failed attempt that only the traces have",
      [asks(0), says(0, "Yes."), says(100, "Not yet.")],
      [asks(1), says(50, "Yes."), asks(101), fails(110), says(150, "Not yet.")],
      1,
    ],
    [
      "if it fails",
      [asks(0), says(0, "Yes."), fails(100)],
      [asks(1), says(50, "Yes."), asks(101), fails(110)],
      1,
    ],
    [
      "if it is stopped just after a failure",
      [asks(0), says(0, "Yes."), stops(100)],
      [asks(1), says(50, "Yes."), { ...fails(90), model: "small-1" }, asks(101), says(150, "It")],
      1,
    ],
    [
      "if its failure is nearer to that of the request before",
      [asks(0), fails(0), fails(100), asks(200, "And now?")],
      [asks(1), fails(10), fails(90), asks(101), fails(150), asks(201, "And now?")],
      2,
    ],
    [
      "but the same words, stored twice, do",
      [asks(0), says(0, "Yes."), asks(100), says(100, "Not yet.")],
      [asks(1), says(50, "Yes."), asks(101), fails(110), says(150, "Not yet.")],
      2,
    ],
  ])("%s", (_, stored, traced, turns) => {
    const steps = joinedSteps([half("chats/1", stored), half("otel/shop/1", traced)]);
    expect(steps.filter(({ kind }) => kind === "user")).toHaveLength(turns);
  });
});

test("a call that fails after a tool is shown once, although the store tells it at the call before", () => {
  const failure = { kind: "notice", text: "400", isError: true } as const;
  const call = { kind: "call", id: "call_x7Kq2LmP9aZ4", name: "find", arguments: jsonOf({}) } as const;
  const told = (contextId: string, ...answers: PlacedMessage["parts"][]): PlacedMessage[] => [
    { contextId, sequence: 1n, role: "user", parts: [{ kind: "text", text: "Is it ripe?" }] },
    ...answers.map((parts) => ({ contextId, sequence: 2n, role: "assistant", model: "small-1", parts })),
  ];
  const stored = { source: "ai-sdk", messages: told("chats/1", [call, failure]) } as const;
  const partsBeside = (...answers: PlacedMessage["parts"][]): string[] =>
    joinedMessages(stored, { source: "otel", messages: told("otel/traces/1", ...answers) }).flatMap(
      ({ contextId, parts }) => parts.map(({ kind }) => `${kind} in ${contextId}`),
    );
  expect(partsBeside([call], [failure])).toEqual([
    "text in chats/1",
    "call in chats/1",
    "notice in otel/traces/1",
  ]);
  expect(partsBeside([call])).toEqual(["text in chats/1", "call in chats/1", "notice in chats/1"]);
});

test("halves of different users are not joined", () => {
  const of = (said: Said[]): string[] =>
    relations(half("chats/1", said, "u1"), half("otel/shop/1", said, "u2"));
  expect([of(ferret), of(["Find it", uniqueCall])]).toEqual([[], ["chats/1 ? otel/shop/1"]]);
});

test("a failed span takes no stored tokens that its retry may have", () => {
  const failure: Said = { model: "small", parts: [{ kind: "notice", text: "503", isError: true }] };
  const stored = half("chats/1", ["hi", { tokens: { input: 9, output: 2 } }]);
  const retry: Said = { role: "assistant", tokens: { input: 8, output: 3 } };
  const steps = joinedSteps([stored, half("otel/shop/1", ["hi", failure, retry])]);
  expect(steps.flatMap(({ tokens }) => tokens?.input ?? [])).toEqual([8]);
});

test.each([
  ["T/chats/1", "T/otel/shop/1"],
  ["langgraph/T/1", "otel/T/shop/1"],
  ["prod/T-chats/1", "prod/T-traces/shop/1"],
])("tenants with the same ids and words keep their own halves: %s", (stored, traced) => {
  const idsOf = (tenant: number): string[] =>
    [stored, traced].map((each) => each.replace("T", `team-${tenant}`));
  for (const said of [ferret, ["Find it", uniqueCall]]) {
    const of = (ids: readonly string[]): string[] => relations(...ids.map((id) => half(id, said)));
    for (const length of [2, 20]) {
      const tenants = Array.from({ length }, (_, at) => idsOf(at));
      expect(of(tenants.flat())).toEqual(tenants.map((ids) => ids.join(" = ")));
    }
    for (const lone of idsOf(2)) expect(of([...idsOf(1), lone])).toEqual([idsOf(1).join(" = ")]);
    const lones = [...idsOf(1).slice(0, 1), ...idsOf(2).slice(1)];
    expect(of(lones)).toEqual(said === ferret ? [] : [lones.join(" = ")]);
  }
});

test("traces that mix two chats belong to neither, and those of two services to one", () => {
  const both = [...ferret, ...parrot];
  expect(relations(half("a/1", ferret), half("b/1", parrot), half("otel/shop/1", both))).toEqual([
    "a/1 ? otel/shop/1",
    "b/1 ? otel/shop/1",
  ]);
  expect(relations(half("a/1", both), half("otel/shop/1", ferret), half("spans/shop/1", parrot))).toEqual([
    "a/1 = otel/shop/1",
    "a/1 = spans/shop/1",
  ]);
});

test("the stored tokens count if the span has none", () => {
  const answer = { responseId: "reply-1", model: "small" };
  const stored = half("chats/1", ["hi", { ...answer, tokens: { input: 9, output: 2 } }]);
  const steps = joinedSteps([stored, half("otel/shop/1", ["hi", answer])]);
  expect(steps.map(({ tokens }) => tokens?.input)).toEqual([9, undefined]);
});

test.each([10, 5000])("a sample of %i equal steps is paired by time", (length) => {
  const all = Array.from({ length }, (_, at) => ({ timeMs: 100 * at }));
  const sampled = all.filter((_, at) => at % 3 === 2).map(({ timeMs }) => ({ timeMs: timeMs + 7 }));
  expect(alignedByTime(all, sampled).map(([one, other]) => other.timeMs - one.timeMs)).toEqual(
    sampled.map(() => 7),
  );
});

test("an id has one name, however it is escaped or cut", async () => {
  const ids = [
    "a b",
    "a%20b",
    "a/b:c@d*",
    "50%",
    "über",
    ".",
    "語".repeat(40),
    "🦜".repeat(99),
    `x${"/".repeat(99)}`,
  ];
  const names = new Set<string>();
  for (const id of [...ids, "y".repeat(256), "y".repeat(257)]) {
    const name = chatNameOf(`langgraph/${await nameOf(id)}`);
    expect(chatNameOf(`otel/shop/${segmentStartOf(id)?.replace(hashMark, hashMark + "0".repeat(64))}`)).toBe(
      name,
    );
    names.add(name);
  }
  expect(names.size).toBe(ids.length + 2);
});

test("any member gives the one chat, with and without the catalog, as far as the caller may read", async () => {
  const world = catalogWorld();
  const { head, contexts } = loadRecording({ scenario: "twins", name: "adk" });
  for (const [id, entries] of contexts) await appendEntries(world.ledger, id, entries);
  const payload = JSON.stringify({ role: "user", content: "Is my tortoise asleep?" });
  for (let at = 0; at < 40; at += 1) await append(world.ledger, `chats/chat-${at}`, { payload });
  const shown = async (id: string, ...patterns: string[]): Promise<string[]> => {
    const call = world.call(...patterns);
    const responses = await Array.fromAsync(streamConversation(call, id));
    expect(await Array.fromAsync(streamConversation({ ...call, catalog: undefined }, id))).toEqual(responses);
    const transcript = readableTranscript(responses);
    return [transcript.id, ...transcript.twins];
  };
  for (const id of [head.context, [...contexts.keys()].at(-1) ?? ""])
    expect(await shown(id)).toEqual([head.context, tracedId]);
  expect(await shown(tracedId, "otel/*")).toEqual([tracedId]);
  expect(await shown(head.context, "adk/*")).toEqual([head.context]);
  expect(await new RelatedRows(world.call(), undefined).of(["chats/chat-7", "chats/chat-8"])).toEqual(
    new Map(),
  );
  expect(world.reads).not.toContain("chats/chat-8");
});
