import { expect, test } from "bun:test";
import { verdictOf } from "../../scripts/bench/line.ts";
import { tokensOf } from "../../scripts/bench/rows/catalog/questions.ts";
import { Crowd } from "../../scripts/bench/rows/live/crowd.ts";
import { growthLine } from "../../scripts/bench/rows/live/growth.ts";
import { LedgerTarget } from "../../scripts/bench/rows/live/ledger-target.ts";
import { liveLines } from "../../scripts/bench/rows/live/lines.ts";
import { liveOptionsOf } from "../../scripts/bench/rows/live/options.ts";
import { askConsole, askSidebar, askTranscript } from "../../scripts/bench/rows/live/questions.ts";
import { RunningChat } from "../../scripts/bench/rows/live/running-chat.ts";
import type { Delivery, Listing, Target } from "../../scripts/bench/rows/live/target.ts";
import { consolePauseMs, watchedTalk } from "../../scripts/bench/rows/live/watched-talk.ts";
import type { Ledger } from "../../scripts/bench/peers/ledger.ts";

class ScriptedTarget implements Target {
  readonly pid = 0;
  readonly deliveries: Delivery[] = [];
  listing: Listing = { rows: [], isExact: true };
  readonly deliver = (delivery: Delivery): Promise<void> =>
    Promise.resolve(void this.deliveries.push(delivery));
  readonly listOf = (): Promise<Listing> => Promise.resolve(this.listing);
  readonly poll = this.listOf;
  readonly catchUp = (): Promise<void> => Promise.resolve();
}

function rowOf({ name, sentSteps }: RunningChat): Listing["rows"][number] {
  return { name, tokens: sentSteps.reduce((sum, step) => sum + tokensOf(step), 0) };
}

test("a running chat sends each step by itself, and the root span last", async () => {
  const target = new ScriptedTarget();
  const chat = new RunningChat(target, 0, "both");
  await chat.sendStep();
  expect([target.deliveries[0]?.appends.length, target.deliveries[0]?.spans, chat.certainSteps]).toEqual([
    3,
    [],
    0,
  ]);
  await chat.finishTurn();
  expect(target.deliveries).toHaveLength(chat.certainSteps);
  expect(target.deliveries.at(-1)?.spans.at(-1)).toMatchObject({ attributes: { "session.id": chat.name } });
  expect(chat.turns).toBeCloseTo(1);
});

test("a crowd sends the same steps however its time is divided", async () => {
  const textsAfter = async (durationsMs: readonly number[]): Promise<string[]> => {
    const crowd = new Crowd(new ScriptedTarget(), { chats: 300, turnsMax: 1 });
    for (const durationMs of durationsMs) await crowd.talk(durationMs);
    return crowd.chats.flatMap(({ sentSteps }) => sentSteps.map(({ text }) => text));
  };
  const [whole, divided] = await Promise.all([textsAfter([600]), textsAfter([100, 200, 300])]);
  expect(whole.length).toBeGreaterThan(2);
  expect(divided).toEqual(whole);
});

test("a chat that has ended gives its place to a new one, and its turns still count", async () => {
  const crowd = new Crowd(new ScriptedTarget(), { chats: 2, turnsMax: 1, chatsEnd: true });
  await crowd.sendHistories();
  const [first, second] = crowd.chats as [RunningChat, RunningChat];
  await crowd.talk(1);
  const [successor, other] = crowd.chats as [RunningChat, RunningChat];
  expect([crowd.endedChats, other]).toEqual([1, second]);
  expect(successor.user).not.toBe(first.user);
  expect(successor.certainSteps).toBeGreaterThan(0);
  expect(crowd.turns).toBeCloseTo(3);
});

test.each([
  ["the current row", ["current"], true, "fulfilled"],
  ["an earlier row that is called stale", ["earlier"], false, "fulfilled"],
  ["an earlier row that is called exact", ["earlier"], true, "rejected"],
  ["tokens that the chat never had", ["wrong"], false, "rejected"],
  ["a row twice", ["current", "current"], true, "rejected"],
  ["no row", [], true, "rejected"],
] as const)("the sidebar and the console judge a list with %s", async (_, names, isExact, status) => {
  const target = new ScriptedTarget();
  const crowd = new Crowd(target, { chats: 1, turnsMax: 2 });
  const [chat] = crowd.chats as [RunningChat];
  await crowd.sendHistories();
  const earlier = rowOf(chat);
  await chat.sendTurn();
  const rows = { earlier, current: rowOf(chat), wrong: { ...earlier, tokens: earlier.tokens + 1 } };
  target.listing = { rows: names.map((name) => rows[name]), isExact };
  expect(await Promise.allSettled([askSidebar(target, chat), askConsole(crowd)])).toMatchObject([
    { status },
    { status },
  ]);
});

test("askTranscript() refuses missing, repeated and misplaced texts", async () => {
  const chat = new RunningChat(new ScriptedTarget(), 0, "thread");
  await chat.sendTurn();
  const texts = [0, -1].map((at) => chat.sentSteps.at(at)?.text ?? "");
  const answers = [texts, texts.slice(0, 1), [...texts, ...texts], texts.toReversed()];
  const outcomes = await Promise.allSettled(
    answers.map((answer) => askTranscript({ textsOf: () => Promise.resolve(answer) }, chat)),
  );
  expect(outcomes.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "rejected", "rejected"]);
});

test("a wrong answer ends a long talk", async () => {
  const crowd = new Crowd(new ScriptedTarget(), { chats: 3, turnsMax: 1 });
  expect(await watchedTalk(crowd, 3_600_000).catch(String)).toContain("list");
});

test("an export is repeated after a 503, and fails after a 400", async () => {
  const statuses = [503, 503, 200];
  await using server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    fetch: () => new Response("", { status: statuses.shift() ?? 400, headers: { "retry-after": "0" } }),
  });
  const target = new LedgerTarget({ url: server.url.origin } as Ledger);
  const chat = new RunningChat(target, 0, "traced");
  await chat.sendHistory(1);
  expect(await chat.sendTurn().catch(String)).toContain("Cannot export spans: 400");
  expect(target.refusals).toEqual({ exports: 2, appends: 0, questions: 0 });
});

test("consolePauseMs() rests longer after a slow poll", () => {
  expect([0, 200, 201, 30_000].map(consolePauseMs)).toEqual([2000, 2000, 4000, 60_000]);
});

test.each([
  ["a level after a rise", [0, 50, 100, 100, 100, 400, 100, 100], "ok"],
  ["a steady rise", [10, 20, 30, 40, 50, 60, 70, 80], "MISSED"],
  ["a rise below the floor", [0, 0, 0, 1, 2, 4, 6, 8], "ok"],
] as const)("growthLine() judges %s", (what, samples, verdict) => {
  expect(verdictOf(growthLine({ what, unit: "", samples, floor: 10, growthMax: 1.5 }))).toBe(verdict);
});

test("growthLine() compares thirds on request", () => {
  const samples = [1, 2, 3, 40, 50, 60, 700, 800, 900];
  expect(growthLine({ what: "x", unit: "", samples, floor: 0, growthMax: 1, part: "third" })).toMatchObject({
    what: "x in the last third",
    ours: { value: 800 },
    against: { value: 50 },
  });
});

test("liveLines() scores a ratio only if it has both sides", () => {
  const lines = liveLines([
    ["ledger", { liveList: 12, quietList: 4, livePoll: 10, liveTurn: 30, consoleDownload: 0.5 }],
    ["older", { livePoll: 20 }],
  ]);
  expect(lines.map((line) => [line.bar?.score.value, verdictOf(line)])).toEqual([
    [3, "ok"],
    [0.5, "MISSED"],
    [undefined, "-"],
    [0.5, "aim"],
  ]);
});

test.each([
  ["live-chats", "0"],
  ["live-seconds", "10m"],
  ["live-turns", ""],
])("liveOptionsOf() refuses --%s %p", (name, value) => {
  expect(liveOptionsOf({ [name]: value })).toContain(`--${name} is "${value}"`);
});
