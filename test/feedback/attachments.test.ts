/** The erasure of one message takes its feedback and its long output. */

import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { outputKey, toolOutputKey } from "../../src/readers/formats/claude/tool-output.ts";
import { refused } from "../../src/core/reasons.ts";
import { LocalErasures } from "../../src/record/erasure/local-erasures.ts";
import { feedbackKey } from "../../src/readers/feedback/contexts.ts";
import { ScanPool } from "../../src/answers/scan/scan-pool.ts";
import { startWithTokens } from "../console/signed-in.ts";
import { cli, type Ran, store, traceContext, turnOf } from "../conversations/erasing.ts";
import { patienceMs } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startWithTokens();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin } = server;

const tokenWith = async (...scopes: string[]): Promise<string> =>
  (await admin.access.issue("tenant", scopes)).token;
const clientWith = async (...scopes: string[]): Promise<LedgerClient> =>
  createLedgerClient({ url, token: await tokenWith(...scopes) });
const run = async (args: string[], scopes = ["read:*", "erase:*"]): Promise<Ran> =>
  cli(url, args, { env: { CONVERGE_LEDGER_TOKEN: await tokenWith(...scopes) } });
const question = { role: "user", content: "Where is my parcel?" };
const answer = { role: "assistant", content: "In Leeds." };

async function note(id: string, sequence: number | bigint, text: string, context = id): Promise<void> {
  await admin.addFeedback(id, { message: { context, sequence }, note: text });
}

/** Returns one member of each entry with a key. */
async function stored(contextId: string, key: string, member: string): Promise<unknown[]> {
  const entries = await Array.fromAsync(admin.get(contextId, { key }));
  return entries.map((entry) => entry.json<Record<string, unknown>>()[member]);
}

const notesOf = (id: string): Promise<unknown[]> => stored(`${id}/@feedback`, feedbackKey, "note");

async function storeNotedChat(id: string): Promise<void> {
  for (const [at, message] of [question, answer, question].entries()) {
    await admin.append(id, "message", message);
    await note(id, at + 1, `on ${at + 1}`);
  }
}

test("the command takes the notes on its message, and none on an equal one", async () => {
  await storeNotedChat("chats/1");
  expect(await run(["erase", "chats/1@1"])).toEqual({
    code: 0,
    out: expect.stringMatching(
      /^erased its feedback in entry 1 of chats\/1\/@feedback; .*\nerased entry 1 of/,
    ),
    err: "",
  });
  expect(await notesOf("chats/1")).toEqual(["on 2", "on 3"]);
});

test("the scope to erase the conversation is enough", async () => {
  await storeNotedChat("chats/2");
  expect((await run(["erase", "chats/2@2"], ["erase:chats/2"])).code).toBe(0);
  expect(await notesOf("chats/2")).toEqual(["on 1", "on 3"]);
});

test("a repetition is incomplete until the erasure of the notes is confirmed too", async () => {
  await storeNotedChat("chats/behind");
  const erase = (): Promise<Ran> => run(["erase", "chats/behind@2"], ["erase:chats/behind"]);
  {
    using _ = spyOn(LocalErasures.prototype, "confirm").mockImplementation(({ contextId }) =>
      Promise.resolve(contextId === "chats/behind" ? [] : [{ node: "", why: "its copy is behind" }]),
    );
    expect((await erase()).code).toBe(1);
    expect(await erase()).toMatchObject({ code: 1, err: expect.stringContaining("an earlier attempt") });
  }
  expect((await erase()).code).toBe(0);
});

test("a range leaves the notes, and a later erasure of the entry takes them", async () => {
  await storeNotedChat("chats/3");
  await admin.erase("chats/3", 2);
  expect(await notesOf("chats/3")).toHaveLength(3);
  await admin.eraseValue("chats/3", 2);
  expect(await notesOf("chats/3")).toEqual(["on 1", "on 3"]);
});

test("a split message loses its notes, which the answer names", async () => {
  const { sequence } = await admin.put("chats/4", "message", { ...question, photo: "A".repeat(4_300_000) });
  await note("chats/4", sequence, "blurred");
  expect(await admin.eraseValue("chats/4", sequence)).toMatchObject({
    attachments: [{ kind: "feedback", contextId: "chats/4/@feedback", whyStays: "" }],
  });
  expect(await notesOf("chats/4")).toEqual([]);
});

test("a message that a later list repeats keeps its note until that list goes", async () => {
  await admin.append("chats/5", "messages", [question, answer]);
  await note("chats/5", 1, "kept");
  await admin.append("chats/5", "messages", [question, answer, { role: "user", content: "Thanks" }]);
  await admin.eraseValue("chats/5", 1);
  expect(await admin.feedback("chats/5")).toMatchObject([{ note: "kept", message: { sequence: 2n } }]);
  await admin.eraseValue("chats/5", 2);
  expect(await notesOf("chats/5")).toEqual([]);
});

test("a rewritten message keeps its note when another with its first wording is erased", async () => {
  const reply = { ...answer, id: "reply" };
  const history = [{ ...question, id: "ask" }, reply];
  await admin.append("chats/edited", "messages", history);
  await note("chats/edited", 1, "kept");
  const edited = history.with(1, { ...reply, content: "In York." });
  await admin.append("chats/edited", "messages", edited);
  const again = [
    { role: "user", content: "And now?", id: "ask again" },
    { ...answer, id: "second reply" },
  ];
  await admin.append("chats/edited", "messages", [...edited, ...again]);
  await admin.eraseValue("chats/edited", 3);
  expect(await notesOf("chats/edited")).toEqual(["kept"]);
});

test("the notes go first, and a refused range costs none", async () => {
  await storeNotedChat("chats/6");
  const refusal = admin.erase("chats/6", { from: 2, to: 9 }, { attachmentsOf: 2n });
  expect(await refusal.catch(String)).toContain("attachments_of");
  expect(await notesOf("chats/6")).toHaveLength(3);
  using erase = spyOn(LocalErasures.prototype, "record");
  await admin.eraseValue("chats/6", 2);
  expect(erase.mock.calls.map(([{ contextId }]) => contextId)).toEqual(["chats/6/@feedback", "chats/6"]);
});

test("the search for notes waits for a busy server", async () => {
  await admin.append("chats/busy", "message", question);
  await note("chats/busy", 1, "quote");
  const open = Reflect.get(ScanPool.prototype, "open");
  let refusals = 2;
  using _ = spyOn(ScanPool.prototype, "open").mockImplementation(function (this: ScanPool, ...args) {
    if ((refusals -= 1) >= 0) throw refused("OVERLOADED", "the server has reached its limit of scans");
    return open.apply(this, args);
  });
  expect((await admin.eraseValue("chats/busy", 1)).attachments).toMatchObject([{ whyStays: "" }]);
  expect(await notesOf("chats/busy")).toEqual([]);
});

test("the note on a subagent's message needs the scope of its conversation", async () => {
  const [id, subagent] = ["claude/p/7", "claude/p/7/subagents%2Fagent-1"];
  await store(admin, "claude-python", id, "fern");
  await store(admin, "claude-python-subagent", subagent, "fern");
  const { sequence = 0n } =
    (await admin.conversation(id)).messages.find(({ context }) => context === subagent) ?? {};
  await note(id, sequence, "quote", subagent);
  const limited = await clientWith(`read:${subagent}`, `erase:${subagent}`);
  expect(await limited.eraseValue(subagent, sequence)).toMatchObject({
    attachments: ["feedback", "copy"].map((kind) => ({
      kind,
      contextId: "",
      whyStays: expect.stringContaining("may not erase"),
    })),
  });
  expect(await run(["erase", `${subagent}@${sequence}`], ["read:*", `erase:${subagent}`])).toMatchObject({
    code: 1,
    err: expect.stringContaining(`its feedback in entry 1 of ${id}/@feedback stays: the token may not erase`),
  });
  await admin.eraseValue(subagent, sequence);
  expect(await notesOf(id)).toEqual([]);
});

test("a traced message loses its notes, and a span the scores that name it", async () => {
  const [id, trace] = ["otel/shop/8", traceContext("noted")];
  const records = turnOf({ trace: "noted", conversation: "8", word: "moss" });
  for (const record of records) await admin.append(trace, "name" in record ? "span" : "log", record);
  await admin.append(id, "trace", { context: trace, traceId: trace.slice(-32) });
  const { message } = await admin.addFeedback(id, { note: "quote" });
  await admin.eraseValue(trace, message?.sequence ?? 0n);
  expect(await notesOf(id)).toEqual([]);
  const [span] = await Array.fromAsync(admin.get(trace, { key: "span" }));
  for (const spanId of [span?.json<{ spanId: string }>().spanId, "another"])
    await admin.append(`${trace}/@feedback`, feedbackKey, { note: spanId, spanId });
  await admin.eraseValue(trace, span?.sequence ?? 0n);
  expect(await notesOf(trace)).toEqual(["another"]);
});

/** Stores a line as the hook does, and returns its sequence. */
async function storeResult(
  id: string,
  call: string,
  pieces: readonly string[],
  padding = "",
): Promise<bigint> {
  const message = {
    role: "user",
    content: [{ type: "tool_result", content: `Preview${padding}`, tool_use_id: call }],
  };
  const { sequence } = await admin.put(id, "line:user", { type: "user", message });
  for (const [at, text] of pieces.entries()) {
    const piece = { toolUseId: call, file: "log.txt", piece: at + 1, pieces: pieces.length, text };
    await admin.append(id, toolOutputKey, piece, { idempotencyKey: outputKey(sequence, at + 1) });
  }
  return sequence;
}

const outputsOf = (id: string): Promise<unknown[]> => stored(id, toolOutputKey, "text");

test("a line takes its long output and no other, also once it is erased", async () => {
  const id = "claude/p/9";
  const lines: bigint[] = [];
  for (const call of ["a", "b", "c"]) lines.push(await storeResult(id, call, [`${call}1`, `${call}2`]));
  expect((await run(["erase", `${id}@${lines[0]}`])).out).toStartWith(
    "erased its long output in entries 2 to 3",
  );
  await admin.erase(id, lines[1] ?? 0n);
  expect(await outputsOf(id)).toEqual(["b1", "b2", "c1", "c2"]);
  await admin.eraseValue(id, lines[1] ?? 0n);
  expect(await outputsOf(id)).toEqual(["c1", "c2"]);
});

test("an output stays until the last line with its result goes", async () => {
  const id = "claude/p/10";
  const first = await storeResult(id, "a", ["a1"]);
  const second = await storeResult(id, "a", [], ".".repeat(4_300_000));
  expect((await run(["erase", `${id}@${first}`])).err).toContain(
    `stays: entry ${second} has the same result`,
  );
  expect(await outputsOf(id)).toEqual(["a1"]);
  await admin.eraseValue(id, second);
  expect(await outputsOf(id)).toEqual([]);
});

test("who may not read cannot leave the parts of a large value behind", async () => {
  const { sequence } = await admin.put("files/large", "k", "a".repeat(4_300_000));
  const blind = await clientWith("erase:files/large");
  const stored = async (): Promise<number> =>
    (await Array.fromAsync(admin.get("files/large"))).filter(({ key }) => /^(?:k$|parts:)/.test(key)).length;
  await expect(blind.erase("files/large", sequence)).rejects.toThrow("whose parts would stay");
  expect(await run(["erase", `files/large@${sequence}`], ["erase:files/large"])).toMatchObject({
    code: 1,
    err: expect.stringContaining("erase the range from 1 to 5"),
  });
  expect(await stored()).toBe(6);
  await blind.erase("files/large", { from: 1, to: 5 });
  await blind.erase("files/large", sequence);
  expect(await stored()).toBe(0);
  await expect(blind.erase("files/other", 1)).rejects.toThrow("erase:files/other");
});

test("the titles that quote a message go with it, and other titles stay", async () => {
  const id = "chats/titled";
  await admin.append(id, "message", { role: "user", content: "My ferret has a rash since Monday." });
  await admin.append(id, "message", { role: "assistant", content: "A rash since Monday is harmless." });
  const titles = [
    "Ferret care",
    "My ferret has a ra…",
    "A rash since Monday",
    "Re: My ferret has a rash since Monday",
  ];
  for (const title of titles) await admin.setTitle(id, title);
  expect((await run(["erase", `${id}@1`], [`erase:${id}`])).code).toBe(0);
  expect(await stored(`${id}/@feedback`, feedbackKey, "title")).toEqual([titles[0], titles[2]]);
});

test("a title goes with its message, although another message is a piece of it", async () => {
  const [id, content] = ["chats/order", "Please cancel order A12345, I live at 5 Elm Street"];
  await admin.append(id, "message", { role: "user", content });
  await admin.append(id, "message", { role: "user", content: "A12345" });
  await admin.setTitle(id, content);
  expect((await run(["erase", `${id}@1`], [`erase:${id}`])).code).toBe(0);
  expect(await stored(`${id}/@feedback`, feedbackKey, "title")).toEqual([]);
});

test("a stored title that quotes the message makes its erasure incomplete", async () => {
  const [id, head] = ["pydantic/conversations/titled", crypto.randomUUID()];
  const parts = [{ part_kind: "user-prompt", content: "My ferret has a rash since Monday." }];
  await admin.append(id, `message:${head}`, { parent: null, message: { kind: "request", parts } });
  await admin.append(id, "record", { head_id: head, title: "My ferret has a ra…" });
  const { code, out, err } = await run(["erase", `${id}@1`]);
  expect([code, out + err]).toEqual([1, expect.stringContaining(`erase --from 2 --to 2 ${id}`)]);
});
