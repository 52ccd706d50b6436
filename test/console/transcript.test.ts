import { Database } from "bun:sqlite";
import { afterAll, expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { readOthers } from "../../console/context/other-entries.ts";
import { rowFilter, rowsOf } from "../../console/context/rows.ts";
import type { Get } from "../../console/context/stretch.ts";
import { Transcript, type TranscriptState } from "../../console/context/transcript.ts";
import { type ViewAnswer, viewReader } from "../../console/shell/view-reader.ts";
import { readFailure } from "../../src/client/failure.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { ErrorInfoSchema } from "../../src/gen/google/rpc/error_details_pb.ts";
import type { ConversationSource } from "../../src/readers/conversation.ts";
import { describePostgres } from "../postgres/with-postgres.ts";
import { withEntryTable } from "../store/entry-table.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { startServerProcess } from "../support/server-process.ts";
import { traceIdOf, turnSpan } from "./long-chat.ts";
import { otlpRequestsOf, send } from "./recorded-traces.ts";
import { startWithTokens } from "./signed-in.ts";

const server = await startWithTokens();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin } = server;
const tokenFor = async (...scopes: string[]): Promise<string> =>
  (await admin.access.issue("t", scopes)).token;
const token = await tokenFor("read:*", "append:*");
const { signal } = new AbortController();
const bound = { entries: 3, bytes: 5e5 };

const said = (content: string, key = "messages") => ({ key, payload: { role: "user", content } });
const wordsOf = (state: TranscriptState | undefined): string =>
  (state?.messages ?? [])
    .flatMap(({ parts }) => parts.map((part) => (part.kind === "text" ? part.text.split(".")[0] : "")))
    .join();
const sentItems = ({ pieces }: ViewAnswer): number => pieces.filter(({ item }) => item !== "").length;

async function sendTurn(conversation: string, turn: number, prefix: string): Promise<void> {
  const headers = {
    authorization: `Bearer ${token}`,
    "content-type": "application/json",
    "ledger-prefix": prefix,
  };
  const body = JSON.stringify(otlpRequestsOf([turnSpan(conversation, turn)]).traces);
  expect((await fetch(`${url}/v1/traces`, { method: "POST", headers, body })).ok).toBe(true);
}

/** Follows a conversation by a clock of its own, and asks the servers in turn. */
function follow(
  contextId: string,
  source: ConversationSource,
  how: { urls?: string[]; token?: string; key?: string; tookMs?: number } = { token },
) {
  const { urls = [url], key = "", tookMs = 0, ...rest } = how;
  const answers: ViewAnswer[] = [];
  let nowMs = 0;
  const client = createLedgerClient({ url: urls, ...rest });
  const transcript = new Transcript({
    contextId,
    source,
    async read(question) {
      const read = viewReader({ url: urls[answers.length % urls.length] ?? "", ...rest, onRetry() {} });
      const answer = await read(contextId, { ...question, key }, signal);
      answers.push(answer);
      return { ...answer, tookMs };
    },
    get: (range) => client.get(contextId, range),
    bound,
    nowMs: () => nowMs,
  });
  const after = async (ms: number): Promise<TranscriptState> => {
    nowMs += ms;
    await transcript.update();
    return transcript.state.value as TranscriptState;
  };
  return { answers, after };
}

test("a quiet conversation is checked once a second and not read; a streaming one is checked with each call", async () => {
  await admin.append("quiet", said("a"));
  const { answers, after } = follow("quiet", "plain");
  const first = await after(0);
  for (let call = 0; call < 10; call += 1) expect(await after(200)).toBe(first);
  expect(answers.map(({ unchanged }) => unchanged)).toEqual([false, true, true]);
  await admin.append("quiet", said("b"));
  expect(wordsOf(await after(1000))).toBe("a,b");
  await admin.append("quiet", said("c"));
  const last = await after(200);
  expect(wordsOf(last)).toBe("a,b,c");
  expect(await after(10_000)).toBe(last);
  expect(answers.slice(3).map(sentItems)).toEqual([3, 3, 0]);
});

test("after a slow reading the page rests as long, and 20 times as long without a change", async () => {
  await admin.append("slow", said("a"));
  const { answers, after } = follow("slow", "plain", { token, tookMs: 20_000 });
  await after(0);
  for (const ms of [19_999, 1, 379_000, 1000]) await after(ms);
  expect(answers.map(({ unchanged }) => unchanged)).toEqual([false, true, true, false]);
});

test("an overloaded server is asked ever more rarely, and not by a hidden page", async () => {
  await admin.append("busy", said("a"));
  const overloaded = new ConnectError("busy", Code.Unavailable, undefined, [
    { desc: ErrorInfoSchema, value: { domain: "converge-ledger", reason: "OVERLOADED" } },
  ]);
  const events: string[] = [];
  const delays: number[] = [];
  const hidden = [true, true, false];
  const read = viewReader({
    url,
    token,
    interceptors: [
      (next) => (request) => {
        events.push("call");
        return delays.length < 2 ? Promise.reject(overloaded) : next(request);
      },
    ],
    onRetry: (_, delayMs) => void delays.push(delayMs),
    isHidden() {
      const isHidden = hidden.shift() ?? false;
      if (isHidden) events.push("hidden");
      return isHidden;
    },
  });
  expect((await read("busy", { sourceOnly: true }, signal)).summary?.source).toBe("plain");
  expect(events).toEqual(["call", "hidden", "hidden", "call", "call"]);
  expect(delays[1]).toBeGreaterThanOrEqual(1000);
});

test("each time that the context becomes shorter counts as a reset", async () => {
  const lengths = [3, 2, 4, 1];
  for (const length of lengths)
    await admin.appendBatch(
      `restored/${length}`,
      Array.from({ length }, () => said("a")),
    );
  const read = viewReader({ url, token, onRetry() {} });
  let length = 0;
  const transcript = new Transcript({
    contextId: "restored",
    source: "plain",
    read: (question) => read(`restored/${length}`, question, signal),
    get: (range) => admin.get(`restored/${length}`, range),
    bound,
    nowMs: () => 0,
  });
  const resets: unknown[] = [];
  for (length of lengths) {
    await transcript.update(true);
    resets.push(transcript.state.value?.resets);
  }
  expect(resets).toEqual([0, 1, 1, 2]);
});

test("a late trace and an erasure change earlier messages, and the result is that of a fresh page", async () => {
  for (const turn of [1, 3, 4]) await sendTurn("c", turn, "late/");
  const { after } = follow("late/shop/c", "otel");
  await after(0);
  await sendTurn("c", 2, "late/");
  expect(await after(1000)).toEqual(await follow("late/shop/c", "otel").after(0));
  await admin.erase(`late/traces/${traceIdOf(4)}`, 1);
  const state = await after(1000);
  expect(state).toEqual(await follow("late/shop/c", "otel").after(0));
  expect([state.erased, wordsOf(state).includes("3"), wordsOf(state).includes("4")]).toEqual([
    1,
    true,
    false,
  ]);
});

test("an erased conversation has no messages, and is not read again with each check", async () => {
  await sendTurn("c", 1, "gone/");
  await admin.append("gone/stored", said("a"));
  for (const [id, source] of [
    ["gone/shop/c", "otel"],
    ["gone/stored", "plain"],
  ] as const) {
    const { answers, after } = follow(id, source);
    expect(wordsOf(await after(0))).not.toBe("");
    await admin.eraseConversation(id, { reason: "on request" });
    expect(await after(1000)).toMatchObject({ messages: [], summary: undefined });
    await after(1000);
    expect(answers.at(-1)?.unchanged).toBe(true);
  }
});

test("a limited token gets no word of a withheld trace, and no size of it", async () => {
  for (const turn of [1, 2]) await sendTurn("c", turn, "ours/");
  const limited = await tokenFor("read:ours/shop/*", `read:ours/traces/${traceIdOf(1)}`);
  const { answers, after } = follow("ours/shop/c", "otel", { token: limited });
  const state = await after(0);
  expect([wordsOf(state), state.members.filter(({ isWithheld }) => isWithheld).length]).toEqual([
    "Question 1,Answer 1",
    1,
  ]);
  await after(1000);
  expect(answers.at(-1)?.unchanged).toBe(true);
  const read = viewReader({ url, token: limited, onRetry() {} });
  const lastEntries = [{ contextId: `ours/traces/${traceIdOf(2)}`, sequence: 1n }];
  expect((await read("ours/shop/c", { source: "otel", lastEntries }, signal)).unchanged).toBe(false);
  const refusal = await read("quiet", { source: "plain" }, signal).then(() => {}, readFailure);
  expect(refusal?.code).toBe("PERMISSION_DENIED");
});

test("entries that are no messages have rows up to a bound, and a key selects messages", async () => {
  const note = { key: "notes", payload: "checked" };
  await admin.appendBatch("mixed", [said("a"), note, said("b", "other"), note, note, said("c"), note]);
  const state = await follow("mixed", "plain", { token, key: "other" }).after(0);
  const sequencesOf = (rows: ReturnType<typeof rowsOf>) =>
    rows.map(({ sources }) => Number(sources[0]?.sequence));
  expect([sequencesOf(rowsOf(state)), state.others.isCut]).toEqual([[1, 3, 4, 5, 6, 7], true]);
  expect(sequencesOf(rowsOf(state).filter(rowFilter({ key: "other", search: "" }, state)))).toEqual([3]);
});

test("an entry leaves when its erasure is recorded, and its tombstone comes later", async () => {
  let stored = create(EntrySchema, { sequence: 1n, payload: Uint8Array.of(1) });
  const get: Get = async function* () {
    yield await Promise.resolve(stored);
  };
  const read = (kind: "foreign" | "erased", held = new Map()) =>
    readOthers(get, [{ kind, from: 1n, to: 1n }], held, bound);
  const held = new Map((await read("foreign")).entries);
  expect([held.size, await read("erased", held)]).toEqual([
    1,
    { entries: new Map(), erasing: 1, isCut: false },
  ]);
  stored = create(EntrySchema, { sequence: 1n, erased: { reason: "on request" } });
  expect((await read("erased", held)).entries.get(1n)?.erased?.reason).toBe("on request");
});

test("an erasure under way is not downloaded", async () => {
  let fetched = 0;
  const get: Get = async function* () {
    for (let sequence = 1000n; sequence > 0n; sequence -= 1n) {
      fetched += 1;
      yield await Promise.resolve(create(EntrySchema, { sequence, payload: Uint8Array.of(1) }));
    }
  };
  const ranges = [{ kind: "erased", from: 1n, to: 1000n }] as const;
  const { erasing, isCut } = await readOthers(get, ranges, new Map(), { ...bound, entries: 5000 });
  expect([fetched, erasing, isCut]).toEqual([1, 1000, false]);
});

test("a damaged entry is named and left out", async () => {
  await using first = await startServerProcess();
  await createLedgerClient({ url: first.url }).appendBatch("c", [said("a"), said("b"), said("c")]);
  await first.kill();
  {
    using file = new Database(`${first.data}/ledger.db`, { readwrite: true });
    withEntryTable(file, () => file.run("DELETE FROM entry WHERE sequence = 2"));
  }
  await using second = await startServerProcess({ data: first.data });
  const state = await follow("c", "plain", { urls: [second.url], key: "messages" }).after(0);
  expect([wordsOf(state), state.damaged, state.caveats]).toEqual(["a,c", [2n], []]);
  expect(state.ranges.map(({ kind, from, to }) => `${kind} ${from}-${to}`)).toEqual([
    "keyed 1-1",
    "keyed 3-3",
  ]);
});

test("a bad question is refused with its field", async () => {
  const read = viewReader({ url, token, onRetry() {} });
  const lastEntries = Array.from({ length: 101 }, () => ({ contextId: "quiet" }));
  for (const [field, question] of Object.entries({
    "view.source": { source: "constructor" },
    "view.token": { source: "plain", token: new Uint8Array(7) },
    "view.last_entries": { source: "plain", lastEntries },
  }))
    expect(await read("quiet", question, signal).then(() => {}, readFailure)).toMatchObject({
      code: "INVALID_ARGUMENT",
      field,
    });
});

describePostgres("a conversation from two servers in turn", (database) => {
  test("each sends only what the other has not", async () => {
    using folder = temporaryDirectory();
    const settings = { store: await database().newDatabase(), keyFile: `${folder.path}/key` };
    const worker = new URL("../../src/server/store-writer.ts", import.meta.url);
    await using one = await startInProcessServer(worker, settings);
    await using two = await startInProcessServer(worker, settings);
    for (const turn of [1, 2]) await send(one.url, [turnSpan("c", turn)]);
    const { answers, after } = follow("otel/shop/c", "otel", { urls: [one.url, two.url] });
    await after(0);
    await after(1000);
    await after(1000);
    await send(one.url, [turnSpan("c", 3)]);
    expect(wordsOf(await after(1000))).toEndWith("Answer 2,Question 3,Answer 3");
    // The head, the two members that have changed, and the two messages.
    expect(answers.slice(1).map(sentItems)).toEqual([0, 0, 5]);
  });
});
