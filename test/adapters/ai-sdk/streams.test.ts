import { afterAll, expect, test } from "bun:test";
import { cp } from "node:fs/promises";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { doneEvent, textOf } from "../../../src/adapters/ai-sdk/chunks.ts";
import { createResumableStreamContext } from "../../../src/adapters/ai-sdk/index.ts";
import { StreamLog } from "../../../src/adapters/ai-sdk/stream-log.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { firstToken } from "../../access/guarded-server.ts";
import { codeBlocks } from "../../docs/code-blocks.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { linkPackages } from "../../support/linked-packages.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { holdTimers } from "../../support/held-timers.ts";
import { until } from "../../support/until.ts";

const server = await startServerProcess({ flags: ["--auth", "always", "--limit", "streams/full entries=2"] });
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const admin = createLedgerClient({
  url,
  token: await firstToken(server),
});
const tokenFor = async (...rights: string[]) =>
  (
    await admin.access.issue(
      rights.join("-"),
      rights.map((right) => `${right}:streams/*`),
    )
  ).token;
const token = await tokenFor("read", "append", "erase");
const ledger = createLedgerClient({ url, token });
const streams = createResumableStreamContext({ url, token });

const start = textOf({ type: "start", messageId: "answer" });
const interrupted = textOf({ type: "error", errorText: "The answer was interrupted." }) + doneEvent;
const delta = (text: string) => textOf({ type: "text-delta", id: "text", delta: text });
const all = async (stream: ReadableStream<string> | null | undefined) =>
  (await Array.fromAsync(stream ?? [])).join("");
const resumed = async (id: string) =>
  await (await streams.resumeResponse(id, { lastMessageId: "question" })).text();
const withoutComments = (text: string) => text.replaceAll(/^:\n\n/gm, "");
const stored = async (id: string) =>
  (await Array.fromAsync(ledger.get(`streams/${id}`, { key: "chunks" }))).map((entry) => entry.text());

function streamOf(texts: readonly string[]): ReadableStream<string> {
  const left = texts.values();
  return new ReadableStream({
    pull(controller) {
      const next = left.next();
      if (next.done) controller.close();
      else controller.enqueue(next.value);
    },
  });
}

/** Begins an answer, and waits until its first event is stored. `freeze` holds its writes back until the result is called. */
async function begin(id: string, silenceMs = 60_000) {
  const { readable, writable } = new TransformStream<string, string>();
  const [writer, generation, errors] = [writable.getWriter(), new AbortController(), [] as unknown[]];
  let thawed = Promise.resolve();
  const client: LedgerClient = { ...ledger, put: (...given) => thawed.then(() => ledger.put(...given)) };
  const own = createResumableStreamContext({ client, silenceMs, onError: (error) => errors.push(error) });
  const ended = own.record(id, generation)({ stream: readable });
  await writer.write(start);
  await until("the start is stored", async () => (await stored(id)).join().includes("answer"));
  const freeze = () => {
    const { promise, resolve } = Promise.withResolvers<void>();
    thawed = promise;
    return resolve;
  };
  return { writer, signal: generation.signal, errors, ended, freeze };
}

test("the calls of resumable-stream tell a missing, a running and an ended stream apart", async () => {
  expect([await streams.hasExistingStream("a"), await streams.resumeExistingStream("a")]).toEqual([
    null,
    undefined,
  ]);
  const { writer } = await begin("a");
  expect(await streams.hasExistingStream("a")).toBe(true);
  const rest = await streams.resumeExistingStream("a", start.length + 2);
  await writer.write("a fern");
  await writer.close();
  expect(await all(rest)).toBe("fern");
  expect([await streams.hasExistingStream("a"), await streams.resumeExistingStream("a")]).toEqual([
    "DONE",
    null,
  ]);
  expect(await streams.resumableStream("a", () => streamOf([]))).toBeNull();
});

test("of several callers of resumableStream one produces", async () => {
  const { readable, writable } = new TransformStream<string, string>();
  const copies = await Promise.all([1, 2, 3].map(() => streams.resumableStream("race", () => readable)));
  await streamOf(["once"]).pipeTo(writable);
  expect(await Promise.all(copies.map(all))).toEqual(["once", "once", "once"]);
});

test("many events and large ones are stored as few entries of JSON", async () => {
  const texts = [...Array.from({ length: 5000 }, (_, at) => delta(`${at}`)), delta("x".repeat(5_000_000))];
  expect(await all(await streams.createNewResumableStream("many", () => streamOf(texts)))).toBe(
    texts.join(""),
  );
  const batches = await stored("many");
  expect(batches.length).toBeLessThan(100);
  expect(batches[0]).toStartWith('[{"type":"text-delta"');
});

test("an ended answer is replayed only to a page that lacks it", async () => {
  await streams.record("late")({ stream: streamOf([start, doneEvent]) });
  expect(await resumed("late")).toBe(start + doneEvent);
  for (const lastMessageId of ["answer", null])
    expect((await streams.resumeResponse("late", { lastMessageId })).status).toBe(204);
  await streams.record("late")({ stream: streamOf([textOf({ type: "start" }), doneEvent]) });
  expect(await resumed("late")).toBe("");
});

test.each([
  ["stopped", (id: string) => streams.stopStream(id)],
  ["replaced", (id: string) => streams.record(id)({ stream: streamOf([]) })],
  ["deleted", (id: string) => streams.deleteStreams(id)],
])("a stream that is %s ends for its readers and its producer", async (reason, end) => {
  const { writer, ended, signal, errors } = await begin(reason);
  const reader = (await streams.resumeExistingStream(reason))?.getReader();
  expect((await reader?.read())?.value).toBe(start);
  await end(reason);
  await writer.write(delta("late"));
  await ended;
  expect((await reader?.read())?.value).toBe(textOf({ type: "abort", reason }) + doneEvent);
  expect([signal.aborted, errors, await streams.stopStream(reason)]).toEqual([true, [], false]);
  expect((await stored(reason)).length === 0).toBe(reason === "deleted");
  expect(await all(await streams.createNewResumableStream(reason, () => streamOf(["next"])))).toBe("next");
});

/** A client whose first append is late, like a retry after an outage. */
function withLateStart(): ReturnType<typeof createResumableStreamContext> {
  let delayMs = 300;
  const append = async (...given: Parameters<LedgerClient["append"]>) => {
    const late = Bun.sleep(delayMs);
    delayMs = 0;
    await late;
    return await ledger.append(...given);
  };
  return createResumableStreamContext({ client: { ...ledger, append } as LedgerClient });
}

test("the newest answer wins although the start of an older one is late", async () => {
  const [own, generation] = [withLateStart(), new AbortController()];
  const { readable, writable } = new TransformStream<string, string>();
  const older = own.record("order")({ stream: streamOf([start, delta("old")]) });
  const newer = own.record("order", generation)({ stream: readable });
  await older;
  await streamOf([start, delta("new")]).pipeTo(writable);
  await newer;
  expect([generation.signal.aborted, await resumed("order")]).toEqual([false, start + delta("new")]);
});

test.each([
  ["deleteStreams", false],
  ["stopStream", true],
  ["hasExistingStream", true],
] as const)("%s finds a stream whose start is not stored yet", async (call, result) => {
  const [own, generation] = [withLateStart(), new AbortController()];
  const { readable, writable } = new TransformStream<string, string>();
  const ended = own.record(call, generation)({ stream: readable });
  expect((await own[call](call)) === true).toBe(result);
  await streamOf([start])
    .pipeTo(writable)
    .catch(() => {});
  await ended;
  expect(generation.signal.aborted).toBe(call !== "hasExistingStream");
  expect((await stored(call)).length === 0).toBe(call === "deleteStreams");
});

test("an entry that only has the key of an erasure deletes nothing", async () => {
  const { writer, ended, signal } = await begin("posing");
  await ledger.append("streams/posing", "converge-ledger/erasure", { from: 1, to: 2 });
  await writer.write(delta("1"));
  await writer.close();
  await ended;
  expect([signal.aborted, await resumed("posing")]).toEqual([false, start + delta("1")]);
});

test("readers get what came before an error, but not its text", async () => {
  const { writer, ended, errors } = await begin("failing");
  await writer.write(delta("1"));
  await writer.abort(new Error("private"));
  await ended;
  expect(errors).toEqual([new Error("private")]);
  expect(await resumed("failing")).toBe(
    start + delta("1") + textOf({ type: "error", errorText: "The answer failed." }) + doneEvent,
  );
});

test("at a quota the source is still read to its end", async () => {
  const { writer, ended, errors, signal } = await begin("full");
  await writer.write(delta("1"));
  await until("the refusal is reported", () => errors.length === 1);
  await writer.write(delta("2"));
  await writer.close();
  await ended;
  expect(signal.aborted).toBe(false);
});

test("a producer sends heartbeats; once it is silent one caller continues, and its late chunks are ignored", async () => {
  using silence = holdTimers(200);
  const { writer, freeze, ended, signal } = await begin("silent", 200);
  await until("a heartbeat is stored", async () => (await stored("silent")).includes("[]"));
  expect(await streams.continueStream("silent", () => streamOf([]))).toBe(false);
  const thaw = freeze();
  silence.release();
  writer.write(delta("late")).catch(() => {});
  const readOnly = createResumableStreamContext({ url, token: await tokenFor("read") });
  for (const reader of [readOnly, streams, streams])
    expect(await all(await reader.resumeExistingStream("silent"))).toBe(start + interrupted);
  const given: unknown[] = [];
  const makeRest = async (chunks: unknown) => {
    given.push(chunks);
    thaw();
    await ended;
    return streamOf([delta("rest")]);
  };
  await Promise.all([1, 2, 3].map(() => streams.continueStream("silent", makeRest)));
  await until("it is finished", async () => (await streams.hasExistingStream("silent")) === "DONE");
  expect(withoutComments(await resumed("silent"))).toBe(start + delta("rest"));
  expect([given, signal.aborted]).toEqual([[[{ type: "start", messageId: "answer" }]], true]);
});

test("a continuation that throws at once fails its stream, and not the process", async () => {
  const log = new StreamLog(ledger, "streams/throwing");
  await log.change(await log.start(60_000), "interrupted");
  const errors: unknown[] = [];
  let ended: unknown;
  const own = createResumableStreamContext({
    client: ledger,
    onError: (error) => errors.push(error),
    waitUntil(promise) {
      ended = promise;
    },
  });
  expect(await own.continueStream("throwing", () => Promise.reject(new Error("no model")))).toBe(true);
  await ended;
  expect([errors, (await log.current())?.state]).toEqual([[new Error("no model")], "failed"]);
});

test("flushMs gathers the events of that time in one entry", async () => {
  const { readable, writable } = new TransformStream<string, string>();
  const slow = createResumableStreamContext({ url, token, flushMs: 600_000, silenceMs: 3_600_000 });
  const ended = slow.record("gathered")({ stream: readable });
  const writer = writable.getWriter();
  for (const text of [start, delta("one"), delta("two")]) {
    await writer.write(text);
    await Bun.sleep(100);
  }
  await Promise.all([writer.close(), ended]);
  expect(await stored("gathered")).toEqual([expect.stringMatching(/answer.*one.*two/)]);
});

test("mistakes are refused by name", async () => {
  const messages = [{ id: "a", role: "assistant", content: "text" }] as never;
  expect(() => streams.record("a", undefined, { messages })).toThrow("give UI messages");
  expect(() => createResumableStreamContext({ url, silenceMs: 5 })).toThrow("silenceMs is 5");
  expect(() => createResumableStreamContext({ url, flushMs: 7501 })).toThrow(
    "flushMs is 7501: give a whole number from 1 to 7500",
  );
  expect(() => createResumableStreamContext({ url, ...{ keyPrefix: "a" } })).toThrow("give prefix");
  await expect(streams.resumeResponse("")).rejects.toThrow("id is empty");
  await expect(streams.resumeExistingStream("a", -1)).rejects.toThrow("skipCharacters is -1");
});

test.skipIf(Bun.which("node") === null)("the example runs (needs node)", async () => {
  using folder = temporaryDirectory();
  await linkPackages(folder.path);
  await cp(`${projectRoot}/examples/ai-sdk.mjs`, `${folder.path}/ai-sdk.mjs`);
  const env = { PATH: process.env["PATH"], LEDGER_URL: url, CONVERGE_LEDGER_TOKEN: token };
  expect(await Bun.$`node ai-sdk.mjs`.cwd(folder.path).env(env).text()).toEndWith(
    "after the reload: Ferns like shade, damp soil and a little patience.\n",
  );
});

test("the guide's routes stream an answer, and replay it after a reload", async () => {
  using folder = temporaryDirectory();
  await linkPackages(folder.path);
  const [block] = codeBlocks(await Bun.file(`${projectRoot}/docs/reference/ai-sdk-streams.md`).text());
  const routes = block?.text.replace('{ url: "http://localhost:8080" }', JSON.stringify({ url, token }));
  const model = JSON.stringify(`${projectRoot}/examples/chat/scripted-model.mjs`);
  await Bun.write(`${folder.path}/routes.mjs`, `import { scriptedModel as model } from ${model};\n${routes}`);
  type Route = (request: Request) => Promise<Response>;
  const { POST, GET } = (await import(`${folder.path}/routes.mjs`)) as { POST: Route; GET: Route };

  const messages = [{ id: "question", role: "user", parts: [{ type: "text", text: "Hello" }] }];
  const body = JSON.stringify({ id: "of the guide", messages });
  const answer = await (
    await POST(new Request("http://localhost/api/chat", { method: "POST", body }))
  ).text();
  expect(answer).toContain('"type":"text-delta"');
  const reload = new Request("http://localhost/api/chat/of%20the%20guide/stream?last=question&parts=1");
  await until("the answer is stored", async () => (await (await GET(reload)).text()) === answer);
});
