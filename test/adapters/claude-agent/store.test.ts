import { afterAll, describe, expect, test } from "bun:test";
import * as sdk from "@anthropic-ai/claude-agent-sdk";
import { runSessionStoreConformance } from "@anthropic-ai/claude-agent-sdk/testing";
import { LedgerSessionStore } from "../../../src/adapters/claude-agent/index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startServerProcess } from "../../support/server-process.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });

const newPrefix = () => `${crypto.randomUUID()}/`;
const newStore = (prefix = newPrefix(), client = ledger) =>
  new LedgerSessionStore({
    client,
    prefix,
    foldSessionSummary: sdk.foldSessionSummary,
  }) satisfies sdk.SessionStore;
const dir = "/garden";
const sessionId = crypto.randomUUID();
const key = { projectKey: "-garden", sessionId };

function conversation(length: number): sdk.SessionStoreEntry[] {
  const uuids = Array.from({ length }, () => crypto.randomUUID());
  return uuids.map((uuid, at) => {
    const type = at % 2 === 0 ? "user" : "assistant";
    const message = { role: type, content: `message ${at}` };
    return {
      type,
      uuid,
      parentUuid: uuids[at - 1] ?? null,
      sessionId,
      timestamp: new Date(at).toISOString(),
      message,
    };
  });
}

test("an agent that outlives its session stores nothing, and a new conversation can have the id", async () => {
  const store = newStore();
  const [lines, subagent] = [conversation(4), { ...key, subpath: "subagents/agent-a1" }];
  await store.append(key, lines.slice(0, 2));
  await ledger.erase(await store.contextOf(key), "all");
  await store.append(key, lines.slice(2));
  await store.append(key, [{ type: "last-prompt", lastPrompt: "message 0" }]);
  await store.append(subagent, conversation(2));
  expect([await store.load(key), await store.load(subagent)]).toEqual([null, null]);
  const again = conversation(3).map((line, at) => (at === 0 ? { ...line, type: "attachment" } : line));
  for (const line of again) await store.append(key, [line]);
  expect(await store.load(key)).toEqual(again);
});

test("lines that a deletion overtakes are erased", async () => {
  const [prefix, lines] = [newPrefix(), conversation(4)];
  await newStore(prefix).append(key, lines.slice(0, 2));
  const putBatch: typeof ledger.putBatch = async (...given) => {
    await newStore(prefix).delete(key);
    return await ledger.putBatch(...given);
  };
  await newStore(prefix, { ...ledger, putBatch }).append(key, lines.slice(2));
  expect(await newStore(prefix).load(key)).toBeNull();
});

describe("the SDK's conformance tests", () => runSessionStoreConformance(() => newStore(), { test }));

test.each(["with", "without"])("the SDK's session functions work %s summaries", async (mode) => {
  const sessionStore = mode === "with" ? newStore() : new LedgerSessionStore({ url: server.url });
  const options = { sessionStore, dir };
  const subagent = { ...key, subpath: "subagents/agent-a1" };
  await sessionStore.append(key, conversation(40));
  await sessionStore.append(subagent, conversation(2));
  await sdk.renameSession(sessionId, "Ferns", options);
  await sdk.tagSession(sessionId, "green", options);
  expect(await sdk.listSessions(options)).toMatchObject([
    { sessionId, customTitle: "Ferns", tag: "green", firstPrompt: "message 0" },
  ]);
  expect(await sdk.listSubagents(sessionId, options)).toEqual(["a1"]);
  expect(await sdk.getSubagentMessages(sessionId, "a1", options)).toHaveLength(2);
  const fork = await sdk.forkSession(sessionId, options);
  await sdk.deleteSession(sessionId, options);
  expect(await sdk.listSessions(options)).toMatchObject([{ sessionId: fork.sessionId }]);
  expect(await sdk.getSessionMessages(fork.sessionId, options)).toHaveLength(40);
  for (const erased of [key, subagent]) {
    const entries = await Array.fromAsync(ledger.get(await sessionStore.contextOf(erased)));
    expect(entries.filter((entry) => !entry.erased)).toMatchObject([{ key: "converge-ledger/erasure" }]);
  }
});

test("a uuid is stored once, and again after another process has deleted the session", async () => {
  const prefix = newPrefix();
  const [one, other, lines] = [newStore(prefix), newStore(prefix), conversation(9)];
  for (let round = 0; round < 3; round += 1) {
    await Promise.all([one.append(key, lines.slice(0, 5)), other.append(key, lines.slice(0, 5))]);
    await one.append(key, [
      ...lines.map((line, at) => (at === 2 ? { ...line, changed: true } : line)),
      ...lines,
    ]);
    expect(await other.load(key)).toEqual(lines);
    await other.delete(key);
    expect(await one.load(key)).toBeNull();
  }
});

test("a line without a uuid is added each time, except by a retry", async () => {
  let lost = 2;
  const store = newStore(newPrefix(), {
    ...ledger,
    async putBatch(...given) {
      const receipts = await ledger.putBatch(...given);
      if (lost-- > 0) throw new Error("the answer was lost");
      return receipts;
    },
  });
  const line = { type: "tag" };
  const attempts = await Promise.allSettled([1, 2, 3].map(() => store.append(key, [line, line])));
  expect(attempts.map(({ status }) => status)).toEqual(["rejected", "rejected", "fulfilled"]);
  expect(await store.load(key)).toHaveLength(2);
  await store.append(key, [line]);
  expect(await store.load(key)).toHaveLength(3);
});

test("appends of any size keep the order of their calls", async () => {
  const store = newStore();
  const large = [{ type: "image", uuid: "u".repeat(300), data: "é".repeat(3_000_000) }];
  const batches = [large, conversation(1100), conversation(1)];
  await Promise.all([...batches, large].map((lines) => store.append(key, lines)));
  expect(await store.load(key)).toEqual(batches.flat());
});

test("odd and long ids stay apart and are listed as they were given", async () => {
  const store = newStore();
  const ids = ["a", "a/a", "a%2Fa", "..", "\n\uD800", `${"é".repeat(900)}1`, `${"é".repeat(900)}2`];
  for (const id of ids) {
    await store.append({ ...key, sessionId: id }, [{ type: id }]);
    await store.append({ ...key, sessionId: "a", subpath: id }, [{ type: id }]);
  }
  expect((await store.listSessions(key.projectKey)).map((each) => each.sessionId).toSorted()).toEqual(
    ids.toSorted(),
  );
  expect((await store.listSubkeys({ ...key, sessionId: "a" })).toSorted()).toEqual(ids.toSorted());
  await expect(store.delete({ ...key, subpath: "" })).rejects.toThrow("subpath is empty");
});

test("a summary that arrives after another process has deleted its session is erased", async () => {
  const prefix = newPrefix();
  const store = newStore(prefix, {
    ...ledger,
    async put(...given) {
      await newStore(prefix).delete(key);
      return await ledger.put(...given);
    },
  });
  await store.append(key, conversation(16));
  const entries = await Array.fromAsync(ledger.get(await store.contextOf(key)));
  expect(JSON.stringify(entries)).not.toContain("message 0");
  expect(await sdk.listSessions({ sessionStore: store, dir })).toEqual([]);
});

test("a list reads only the end of a transcript, and forgets what was erased", async () => {
  let reads = 0;
  const sessionStore = newStore(newPrefix(), {
    ...ledger,
    read(...given) {
      reads += 1;
      return ledger.read(...given);
    },
  });
  const lines = conversation(300);
  while (lines.length > 0) await sessionStore.append(key, lines.splice(0, 7));
  reads = 0;
  expect(await sdk.listSessions({ sessionStore, dir })).toMatchObject([{ firstPrompt: "message 0" }]);
  expect(reads).toBeLessThanOrEqual(16);
  await ledger.erase(await sessionStore.contextOf(key), 1);
  expect(await sdk.listSessions({ sessionStore, dir })).toMatchObject([{ firstPrompt: "message 2" }]);
});

test("a transcript with an erased line is reported, and one that was deleted and stored again is not", async () => {
  const onErased = (error: Error): never => {
    throw error;
  };
  const [store, lines] = [
    new LedgerSessionStore({ client: ledger, prefix: newPrefix(), onErased }),
    conversation(3),
  ];
  await store.append(key, lines);
  await ledger.erase(await store.contextOf(key), 2);
  await expect(store.load(key)).rejects.toThrow("incomplete, because entry 2 is erased");
  await store.delete(key);
  await store.append(key, lines);
  expect(await store.load(key)).toEqual(lines);
});

test("an erased line costs the SDK no other message, and a misspelt subpath deletes nothing", async () => {
  const sessionStore = new LedgerSessionStore({ client: ledger, prefix: newPrefix(), onErased() {} });
  const lines = conversation(6);
  await sessionStore.append(key, lines);
  await ledger.erase(await sessionStore.contextOf(key), { from: 3, to: 4 });
  await expect(sessionStore.delete({ ...key, subPath: "a" } as typeof key)).rejects.toThrow(
    "did you mean subpath?",
  );
  const messages = await sdk.getSessionMessages(sessionId, { sessionStore, dir });
  expect(messages.map(({ uuid }): unknown => uuid)).toEqual(lines.toSpliced(2, 2).map(({ uuid }) => uuid));
});

test("a line keeps its digits, and one that JSON cannot hold is refused", async () => {
  const store = newStore();
  await expect(store.append(key, [{ type: "user", seen: new Set() }])).rejects.toThrow("entries[0].seen is");
  const line = '{"type":"user","id":9007199254740993}';
  await ledger.append(await store.contextOf(key), "line:user", line);
  expect(JSON.stringify(await store.load(key))).toBe(`[${line}]`);
});

test("a second delete asks again about a subagent whose erasure is not confirmed", async () => {
  let isConfirmed = false;
  const store = newStore(newPrefix(), {
    ...ledger,
    async erase(contextId, ...rest) {
      const answer = await ledger.erase(contextId, ...rest);
      if (!isConfirmed && contextId.endsWith("/agent"))
        answer.pending.push({ $typeName: "converge.ledger.v1.PendingNode", node: "n-1", why: "no answer" });
      return answer;
    },
  });
  for (const each of [key, { ...key, subpath: "agent" }]) await store.append(each, conversation(1));
  for (const _ of [1, 2]) await expect(store.delete(key)).rejects.toThrow("not confirmed");
  isConfirmed = true;
  await store.delete(key);
  expect(await store.listSubkeys(key)).toEqual([]);
});

test("an entry that only has the key of an erasure costs no summary", async () => {
  const store = newStore(newPrefix(), {
    ...ledger,
    async put(contextId, ...rest) {
      await ledger.append(contextId, "converge-ledger/erasure", { from: 1, to: 16 });
      return await ledger.put(contextId, ...rest);
    },
  });
  await store.append(key, conversation(16));
  expect(await ledger.last(await store.contextOf(key), { key: "summary" })).toHaveLength(1);
});

test.each([
  ["text"],
  [[]],
  [{ through: -1, data: {} }],
  [{ through: 1.5, data: {} }],
  [{ through: 99, data: {} }],
  [{ through: 1, data: 1 }],
])("a list ignores the summary %j", async (summary) => {
  const sessionStore = newStore();
  await sessionStore.append(key, conversation(1));
  await ledger.append(await sessionStore.contextOf(key), "summary", summary);
  expect(await sdk.listSessions({ sessionStore, dir })).toMatchObject([{ firstPrompt: "message 0" }]);
});

test.each([
  ["is not JSON", "text"],
  ["is no object", "null"],
  ["has an erased part", "x".repeat(4_200_000)],
])("a line that %s is reported and skipped", async (_, broken) => {
  const [prefix, lines, errors] = [newPrefix(), conversation(1), [] as string[]];
  const sessionStore = newStore(prefix);
  const contextId = await sessionStore.contextOf(key);
  if ((await ledger.put(contextId, "line:user", broken)).sequence > 1n) await ledger.erase(contextId, 1);
  await sessionStore.append(key, lines);
  expect(await sdk.listSessions({ sessionStore, dir })).toMatchObject([{ firstPrompt: "message 0" }]);
  const onErased = ({ message }: Error): void => void errors.push(message);
  expect(await new LedgerSessionStore({ client: ledger, prefix, onErased }).load(key)).toEqual(lines);
  expect(errors).toEqual([expect.stringContaining("entry 1 is erased or unreadable")]);
});

test("a line is not skipped because a call fails", async () => {
  const store = newStore(newPrefix(), {
    ...ledger,
    read: (...given) => ({ ...ledger.read(...given), bytes: () => Promise.reject(new Error("no answer")) }),
  });
  await store.append(key, conversation(1));
  await expect(store.load(key)).rejects.toThrow("no answer");
});

test("a foreign context is not listed under the id in its metadata", async () => {
  const prefix = newPrefix();
  for (const name of ["my notes", "notes~1"])
    await ledger.append(`${prefix}garden/${name}`, "note", "text", { metadata: { name: "first" } });
  expect(await newStore(prefix).listSessions("garden")).toEqual([]);
});
