/** Conversations whose values `put` has split. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { LedgerStore } from "../../../src/adapters/langgraph/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { partListType, splitValue } from "../../../src/client/split-value.ts";
import { shares } from "../../../src/core/memory-shares.ts";
import { allRecordings } from "../../console/recording.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { casesOfTier } from "../../support/release-tier.ts";
import { patienceMs } from "../../support/until.ts";
import { cli, traceContext } from "../erasing.ts";
import { erasedBy } from "../erasure-events.ts";
import { sendSpan } from "../expiring-traces.ts";

setDefaultTimeout(4 * patienceMs);
const worker = new URL("../../../src/server/store-writer.ts", import.meta.url);
// The tests lower limits, which only this thread sees.
const server = await startInProcessServer(worker, { readingThreads: "0" });
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const photo = {
  type: "file",
  mediaType: "image/jpeg",
  url: `data:image/jpeg;base64,${"A".repeat(4_300_000)}`,
};
const question = { role: "user", parts: [photo, { type: "text", text: "What is this rash?" }] };
const answer = { role: "assistant", content: "Eczema.", usage: { input_tokens: 9, output_tokens: 2 } };

async function idsOf(user: string, prefix: string): Promise<string[]> {
  return (await client.conversations({ user, prefix })).conversations.map(({ id }) => id);
}

async function isErased(id: string): Promise<boolean> {
  const entries = await Array.fromAsync(client.get(id));
  return entries.slice(0, -1).every(({ erased }) => erased !== undefined);
}

function withWholeValuesBytes(wholeValuesBytes: number): Disposable {
  const before = { ...shares };
  Object.assign(shares, { wholeValuesBytes });
  return { [Symbol.dispose]: () => Object.assign(shares, before) };
}

test.each([
  ["message", { ...question, userId: "ann" }, {}],
  ["list", { messages: [question, answer], userId: "ann" }, {}],
  ["array", [question, answer], { userId: "ann" }],
  ["numbers", { messages: [answer], readings: new Array(2_200_000).fill(0), userId: "ann" }, {}],
])(
  "a chat whose only value is a split %s is listed, and erased with its user",
  async (name, value, metadata) => {
    const [prefix, id] = [`${name}/`, `${name}/1`];
    await client.put(id, "messages", value, { metadata });
    expect(await idsOf("ann", prefix)).toEqual([id]);
    expect((await client.conversation(id)).messages).not.toEqual([]);
    expect(await client.eraseUser("ann", { prefix })).toMatchObject({ complete: true });
    expect(await isErased(id)).toBe(true);
  },
);

test.each(["conversation", "user"])("split values and spans go with their %s", async (subject) => {
  const [prefix, user] = [subject === "user" ? "clinic/" : "surgery/", `gil-${subject}`];
  await client.put(`${prefix}chats/1`, "messages", { messages: [question, answer], userId: user });
  await sendSpan(server.url, { trace: subject, chat: "2", user, word: "x".repeat(2_200_000) }, prefix);
  const ids = [`${prefix}chats/1`, `${prefix}shop/2`];
  expect((await idsOf(user, prefix)).toSorted()).toEqual(ids);
  for (const args of subject === "user" ? [[user, "--prefix", prefix]] : ids.map((id) => [id]))
    expect(await cli(server.url, ["erase", `--${subject}`, ...args])).toMatchObject({ code: 0 });
  for (const id of [...ids, `${prefix}traces/${traceContext(subject).slice(-32)}`])
    expect(await isErased(id)).toBe(true);
});

test("a split file, and split JSON without messages, are no conversations", async () => {
  await client.put("files/1", "photo", new Uint8Array(4_300_000).fill(0xff), { metadata: { userId: "bo" } });
  await client.put("files/2", "report", { userId: "bo", photo });
  expect(await client.conversations({ user: "bo" })).toMatchObject({ conversations: [], gaps: [] });
  await client.append("files/2", "message", { ...answer, userId: "bo" });
  expect(await idsOf("bo", "files/")).toEqual(["files/2"]);
});

test("an interrupted put is in no list of chats, but is erased with the user that it names", async () => {
  const value = { key: "messages", payload: { userId: "cy", messages: [question] } };
  const entries = await Array.fromAsync(splitValue(value));
  await client.appendBatch("interrupted/1", entries.slice(0, 2));
  expect((await client.conversations({ prefix: "interrupted/" })).conversations).toEqual([]);
  await client.eraseUser("someone else", { prefix: "interrupted/" });
  expect(await isErased("interrupted/1")).toBe(false);
  await client.eraseUser("cy", { prefix: "interrupted/" });
  expect(await isErased("interrupted/1")).toBe(true);
});

async function interruptPut(contextId: string, payload: object): Promise<void> {
  const entries = await Array.fromAsync(splitValue({ key: "interrupted", payload }));
  await client.appendBatch(contextId, entries.slice(0, 2));
}

test("a chat whose interrupted put has not reached its user makes the erasure incomplete", async () => {
  await interruptPut("cut/1", { messages: [question], userId: "fay" });
  await interruptPut("cut/file", { photo });
  await client.put("cut/2", "messages", { messages: [question] });
  const request = { user: "fay", prefix: "cut/" };
  expect((await erasedBy(client, request)).gaps).toEqual([
    expect.stringContaining("erase --from 1 --to 2 cut/1"),
  ]);
  await client.erase("cut/1", { from: 1, to: 2 });
  expect(await erasedBy(client, request)).toMatchObject({ complete: true });
});

test.each([
  ["guessed", []],
  ["declared", ["profiles[{user}]"]],
])("so does an interrupted put in a %s namespace of a store", async (name, namespaces) => {
  const prefix = `${name}/langgraph-store/`;
  const store = new LedgerStore({ client, prefix });
  await store.put(["profiles"], "42", { name: "Fay" }, false);
  await store.put(["profiles"], "43", photo, false);
  for (const id of [`${prefix}profiles/`, `${prefix}users/43/`, "globex/langgraph-store/profiles/"])
    await interruptPut(id, photo);
  const request = { user: "42", prefix: `${name}/`, namespaces };
  for (const _ of ["first", "repeated"])
    expect(await erasedBy(client, request)).toMatchObject({
      complete: false,
      gaps: [expect.stringContaining(`erase --from 8 --to 9 ${prefix}profiles/`)],
    });
  await client.erase(`${prefix}profiles/`, { from: 8, to: 9 });
  expect(await erasedBy(client, request)).toMatchObject({ complete: true });
  expect([await store.get(["profiles"], "42"), (await store.get(["profiles"], "43"))?.value]).toEqual([
    null,
    photo,
  ]);
});

test("a chat is listed once its put has ended, also with other entries between the parts", async () => {
  const value = { key: "messages", payload: { messages: [question], userId: "di" } };
  const entries = await Array.fromAsync(splitValue(value));
  await client.appendBatch("running/1", [...entries.slice(0, 2), { key: "opened", payload: {} }]);
  expect(await idsOf("di", "running/")).toEqual([]);
  await client.appendBatch("running/1", entries.slice(2));
  expect(await idsOf("di", "running/")).toEqual(["running/1"]);
});

test("a value beyond the memory is shortened, and keeps its words, tokens and user", async () => {
  using _ = withWholeValuesBytes(2 ** 20);
  await client.put("large/1", "messages", { messages: [question, answer], userId: "ed" });
  const shown = JSON.stringify(await client.conversation("large/1"), (_, each: unknown) =>
    typeof each === "bigint" ? Number(each) : each,
  );
  for (const text of ["What is this rash?", "Eczema.", "only the beginnings of its long texts"])
    expect(shown).toContain(text);
  expect(shown.length).toBeLessThan(2 ** 17);
  expect(await client.eraseUser("ed", { prefix: "large/" })).toMatchObject({ complete: true });
  expect(await isErased("large/1")).toBe(true);
});

test("a user's erasure is incomplete beside a chat whose user could not be read", async () => {
  using _ = withWholeValuesBytes(2 ** 20);
  const members = Object.fromEntries(Array.from({ length: 400_000 }, (_, at) => [`name${at}`, 0]));
  await client.put("wide/1", "messages", { messages: [answer], ...members, userId: "flo" });
  expect(await client.eraseUser("flo", { prefix: "wide/" }).catch(String)).toContain("wide/1");
});

// The others name entries by their sequences, which the parts would move.
const recordings = casesOfTier(
  allRecordings().filter(({ name }) => !/compacted|pruned/.test(name)),
  ({ name }) => ["claude", "langgraph", "plain-imported"].includes(name),
);

test.each(recordings.map((recording) => [recording.name, recording] as const))(
  "%s is read the same if all its values are split",
  async (name, { entries }) => {
    const [whole, split] = [`whole/${name}`, `split/${name}`];
    const values = entries.map(({ key, payload, metadata }) => ({
      key,
      payload,
      metadata: Object.fromEntries(
        Object.entries(metadata).filter(([field]) => !field.startsWith("converge-ledger/")),
      ),
    }));
    await client.putBatch(whole, values);
    await client.putBatch(
      split,
      values.flatMap(({ key, payload, metadata }, at) => {
        const partsKey = `parts:${at}`;
        const parts = [payload.subarray(0, 5), payload.subarray(5)];
        const list = { bytes: payload.length, parts: 2, partsKey, type: metadata["content-type"] };
        return [
          ...parts.map((part, index) => ({
            key: partsKey,
            payload: part,
            metadata: { part: `${index + 1}` },
          })),
          { key, payload: list, metadata: { ...metadata, "content-type": partListType } },
        ];
      }),
    );
    const read = async (id: string): Promise<unknown> => {
      const { messages, source, user } = await client.conversation(id);
      return [source, user, messages.map(({ role, parts }) => [role, parts.length])];
    };
    expect(await read(split)).toEqual(await read(whole));
  },
);
