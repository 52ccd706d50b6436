import { afterEach, describe, expect, spyOn, test } from "bun:test";
import { KeptReaders } from "../../src/readers/kept-readers.ts";
import { readRow } from "../../src/indexes/catalog/read-row.ts";
import type { ListedRow } from "../../src/readers/rows/row.ts";
import { MessageLog } from "../../src/readers/formats/plain/message-log.ts";
import type { ReadingCall } from "../../src/readers/ledger-port.ts";
import { encodeEntry } from "../../src/core/entry-wire.ts";
import { erasureKey, erasureRecord } from "../../src/core/erasure.ts";
import { ampleMemoryBytes, divideMemory, shares } from "../../src/core/memory-shares.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import type { StoredEntry } from "../../src/record/ledger/store-port.ts";
import { contextsOfChat, conversationIdOf, type LongChat } from "../conversations/long-chat.ts";
import { append, appendBatch, decoded, entriesOf, factsOf, ledgerWorld } from "../support/ledger-world.ts";
import { callOn, storeEntries } from "./entries-call.ts";

type Reads = ReadingCall["ledger"];

afterEach(() => divideMemory(ampleMemoryBytes));

/** Each question names a user of its own. */
async function storeChat(ledger: Ledger, turns: number, answerBytes = 10, id = "chat"): Promise<void> {
  const messages = Array.from({ length: turns }, (_, turn) => [
    { role: "user", content: `Question ${turn}`, user_id: `user-${turn}` },
    {
      role: "assistant",
      content: `${turn}`.padEnd(answerBytes, " fern"),
      usage: { input_tokens: 3, output_tokens: 1 },
    },
  ]).flat();
  await appendBatch(
    ledger,
    id,
    messages.map((message) => ({ payload: JSON.stringify(message) })),
  );
}

async function rowOf(ledger: Reads, id = "chat", readers?: KeptReaders): Promise<ListedRow> {
  return (await readRow(callOn(ledger, { readers }), id)).row;
}

async function bytesRead(ledger: Reads, id: string, readers: KeptReaders): Promise<number> {
  let total = 0;
  await readRow(callOn(ledger, { readers, onRead: (bytes) => void (total += bytes) }), id);
  return total;
}

function withWire(ledger: Ledger, sequence: number, wireOf: (entry: StoredEntry) => Uint8Array): Reads {
  return {
    list: (range) => ledger.list(range),
    async get(request) {
      const page = await ledger.get(request);
      const entries = page.entries.map((entry) =>
        entry.sequence === sequence ? { ...entry, wire: wireOf(entry) } : entry,
      );
      return { ...page, entries };
    },
  };
}

/** Returns the ledger as it is when the erasure of the first entries is recorded, and not carried out. */
async function erasing(ledger: Ledger, to: number): Promise<Reads> {
  await append(ledger, "chat", { key: erasureKey });
  const record = erasureRecord({
    from: 1,
    to,
    lastAtNs: 1n,
    isWhole: false,
    erasedAtNs: 1n,
    by: "",
    reason: "",
  });
  const { head } = await ledger.describe("chat");
  return withWire(ledger, head.latest, (entry) => encodeEntry({ ...decoded(entry), ...record }));
}

async function lastChangeOf(ledger: Ledger): Promise<bigint> {
  return (await entriesOf(ledger, "chat")).at(-1)?.appendedAtNs ?? 0n;
}

describe("a conversation above the limit of the server", () => {
  test("has the same row if its texts are long", async () => {
    const { ledger } = ledgerWorld();
    await storeChat(ledger, 10, 50_000);
    const whole = await rowOf(ledger);
    Object.assign(shares, { conversationBytes: 50_000 });
    expect(await rowOf(ledger)).toEqual(whole);
    Object.assign(shares, { conversationBytes: 10_000 });
    const brief = await rowOf(ledger);
    expect({ ...brief, line: whole.line, notices: whole.notices }).toEqual(whole);
    expect(brief.notices).toEqual([expect.stringContaining("by the ends of long texts")]);
    expect(brief.line.summary.problem).toContain("by the ends of long texts");
  });

  test("may have as many short messages as a whole reading takes", async () => {
    const { ledger } = ledgerWorld();
    await storeChat(ledger, 100);
    const whole = await rowOf(ledger);
    // The smallest server has about 168 bytes for each of 100,000 entries.
    Object.assign(shares, { conversationBytes: 200 * 168 });
    expect(await rowOf(ledger)).toEqual(whole);
  });

  test("has a gap with all users and the last change if its messages are too many", async () => {
    const { ledger } = ledgerWorld();
    await storeChat(ledger, 100);
    const { users, steps } = await rowOf(ledger);
    Object.assign(shares, { conversationBytes: 5000 });
    const row = await rowOf(ledger);
    expect(row).toMatchObject({ gap: { cause: "too-large" }, source: "plain", users });
    expect(row.steps).toEqual(steps.slice(0, row.steps.length));
    expect(row.line.summary).toMatchObject({
      firstQuestion: "Question 0",
      updatedAtNs: await lastChangeOf(ledger),
    });
  });

  test.each([false, true])(
    "has all members if its spans are too many (in one trace: %p)",
    async (isOneTrace) => {
      const { ledger } = ledgerWorld();
      const chat: LongChat = { name: "long", form: "json", turns: 20, isOneTrace };
      await storeEntries(ledger, contextsOfChat(chat));
      const { id, users, members } = await rowOf(ledger, conversationIdOf(chat));
      Object.assign(shares, { conversationBytes: 5000 });
      expect(await rowOf(ledger, id)).toMatchObject({
        gap: { cause: "too-large" },
        source: "otel",
        users,
        members,
      });
      expect((await rowOf(ledger, members.at(-1))).kind).toBe("part");
    },
  );
});

describe("a fault", () => {
  test.each([1, 4, 80])("of entry %d leaves the other steps", async (sequence) => {
    const { ledger } = ledgerWorld();
    await storeChat(ledger, 40);
    const row = await rowOf(withWire(ledger, sequence, () => Uint8Array.of(0xff)));
    expect(row).toMatchObject({ kind: "conversation", source: "plain", gap: { cause: "damaged" } });
    expect(row.steps).toHaveLength(79);
    expect(row.users).toContain("user-39");
  });

  test.each([
    [1, "conversation"],
    [20, "part"],
  ] as const)("among %d other entries gives a %s", async (length, kind) => {
    const { ledger } = ledgerWorld();
    await appendBatch(
      ledger,
      "chat",
      Array.from({ length }, () => ({})),
    );
    expect((await rowOf(withWire(ledger, 1, () => Uint8Array.of(0xff)))).kind).toBe(kind);
  });

  test("of a reader leaves the source, the users and the last change", async () => {
    const { ledger } = ledgerWorld();
    await storeChat(ledger, 1);
    using _ = spyOn(MessageLog.prototype, "messages").mockImplementationOnce(() => {
      throw new RangeError("too deep");
    });
    expect(await rowOf(ledger)).toMatchObject({
      gap: { cause: "undecodable" },
      source: "plain",
      users: ["user-0"],
      line: { summary: { updatedAtNs: await lastChangeOf(ledger) } },
    });
  });

  test("of the store, a node or the call is no gap", async () => {
    const { ledger } = ledgerWorld();
    await append(ledger, "chat", {
      key: "line:user",
      payload: '{"type":"user","message":{"content":"Hello"}}',
    });
    const sound: Reads = { get: (request) => ledger.get(request), list: (range) => ledger.list(range) };
    const fail = (): Promise<never> => Promise.reject(new Error("the connection is lost"));
    expect((await rowOf(sound)).listed).toEqual(["chat/subagents%2F"]);
    for (const call of [
      callOn({ ...sound, get: fail }),
      callOn({ ...sound, list: fail }),
      callOn(sound, { pause: fail }),
    ])
      expect(await factsOf(readRow(call, "chat"))).toMatchObject({ code: "INTERNAL" });
    const list: Reads["list"] = () => Promise.resolve({ contexts: [], more: false, unanswered: ["b"] });
    expect(await factsOf(rowOf({ ...sound, list }))).toMatchObject({ reason: "SCAN_INCOMPLETE" });
  });
});

test.each([2, 100])("a recorded erasure counts before it is carried out, among %d turns", async (turns) => {
  const { ledger } = ledgerWorld();
  await storeChat(ledger, turns);
  Object.assign(shares, { conversationBytes: 5000 });
  const row = await rowOf(await erasing(ledger, 2));
  expect([row.users[0], row.line.summary.firstQuestion]).toEqual(["user-1", "Question 1"]);
  expect((await rowOf(await erasing(ledger, 2 * turns + 1))).kind).toBe("part");
});

describe("kept readers", () => {
  const chatBytes = 1_500_000;

  async function warmWorld() {
    const world = ledgerWorld();
    const readers = new KeptReaders();
    await storeChat(world.ledger, 100, chatBytes / 100);
    await rowOf(world.ledger, "chat", readers);
    const isKept = async (): Promise<boolean> =>
      (await bytesRead(world.ledger, "chat", readers)) < chatBytes / 2;
    return { ...world, readers, isKept };
  }

  test("read only the new entries", async () => {
    const { ledger, readers, isKept } = await warmWorld();
    await storeChat(ledger, 1);
    expect(await isKept()).toBe(true);
    expect(await rowOf(ledger, "chat", readers)).toEqual(await rowOf(ledger));
  });

  test("read only the new trace", async () => {
    const { ledger } = ledgerWorld();
    const readers = new KeptReaders();
    const chat: LongChat = { name: "long", form: "json", turns: 30, sentences: 100 };
    const [id, contexts] = [conversationIdOf(chat), [...contextsOfChat(chat)]];
    await storeEntries(ledger, contexts.slice(0, -1));
    const cold = await bytesRead(ledger, id, readers);
    await storeEntries(ledger, contexts.slice(-1));
    expect(await bytesRead(ledger, id, readers)).toBeLessThan(cold / 5);
    expect(await rowOf(ledger, id, readers)).toEqual(await rowOf(ledger, id));
  });

  test("notice an erasure that nobody tells them of", async () => {
    const { ledger, readers } = await warmWorld();
    expect((await rowOf(await erasing(ledger, 2), "chat", readers)).users[0]).toBe("user-1");
  });

  test.each([1, 100, 101])("notice a history of %d turns in the place of theirs", async (turns) => {
    const { readers } = await warmWorld();
    const { ledger } = ledgerWorld();
    await storeChat(ledger, turns);
    expect(await rowOf(ledger, "chat", readers)).toEqual(await rowOf(ledger));
  });

  test("count the objects of short messages", async () => {
    const { ledger } = ledgerWorld();
    const readers = new KeptReaders();
    await storeChat(ledger, 1, chatBytes);
    await storeChat(ledger, 200);
    Object.assign(shares, { smallReadBytes: 100_000, keptReadersBytes: 100_000 });
    await rowOf(ledger, "chat", readers);
    expect((await readers.borrow("chat", { mayWait: true })).readers).toBeUndefined();
  });

  test("leave when they are forgotten or crowded out", async () => {
    const { ledger, readers, isKept } = await warmWorld();
    readers.forget(["another"]);
    expect(await isKept()).toBe(true);
    readers.forget(["chat"]);
    expect(await isKept()).toBe(false);
    const running = rowOf(ledger, "chat", readers);
    readers.clear();
    await running;
    expect(await isKept()).toBe(false);
    Object.assign(shares, { keptReadersBytes: 1.5 * chatBytes });
    await storeChat(ledger, 100, chatBytes / 100, "another");
    await rowOf(ledger, "another", readers);
    expect(await isKept()).toBe(false);
  });
});
