/** When the background job reads, and what it reports. */

import { expect, spyOn, test } from "bun:test";
import { CatalogJob, type CatalogJobParts } from "../../src/indexes/catalog/catalog-job.ts";
import type { CatalogParts } from "../../src/indexes/catalog/catalog-parts.ts";
import {
  crowdFrom,
  idleMs,
  inCrowd,
  liveShare,
  overheadMs,
  pauseMs,
  QuietMarks,
  quietMs,
  sharedRestMsMax,
  unreadMsMax,
} from "../../src/indexes/catalog/quiet-marks.ts";
import type { ReadCost } from "../../src/indexes/catalog/refresher.ts";
import { contextsOfChat, conversationIdOf } from "../conversations/long-chat.ts";
import { gauge } from "../../src/core/memory-gauge.ts";
import { refused } from "../../src/core/reasons.ts";
import { delay } from "../../src/system/tasks/delay.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { say } from "./chats.ts";
import { storeEntries } from "./entries-call.ts";
import { decodedBy } from "./shown-chats.ts";

interface Running extends AsyncDisposable {
  readonly job: CatalogJob;
  readonly notices: Map<string, string>;
  readonly wait: (seconds: number) => Promise<void>;
}

function start(
  { catalog, ledger, store, clock }: CatalogWorld,
  parts: Partial<CatalogJobParts> = {},
): Running {
  const notices = new Map<string, string>();
  const job = new CatalogJob(catalog, {
    onChange: (listener) => ledger.onChange(listener),
    hasOthers: false,
    isOnDuty: () => true,
    entries: async () => (await store.order()).end,
    notices: {
      raise: (name, { detail }) => notices.set(name, detail),
      clear: (name) => notices.delete(name),
    },
    cpuMs: () => 0,
    cores: 2,
    ...parts,
  });
  const running = job.start();
  const wait = async (seconds: number): Promise<void> => {
    for (let left = seconds; left > 0; left -= 1) {
      await clock.advance(1000);
      for (let turns = 0; turns < 50; turns += 1) await nextTurn();
    }
  };
  return { job, notices, wait, [Symbol.asyncDispose]: () => running.stop() };
}

test("in a busy ledger a conversation is read soon after its turn, also one that never pauses", async () => {
  const world = catalogWorld();
  await using running = start(world);
  await say(world.ledger, "old", "hello");
  await running.wait(4);
  await say(world.ledger, "quiet", "hello");
  const goOn = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second += 1) {
      await say(world.ledger, "busy", "more");
      await running.wait(1);
    }
  };
  await goOn(pauseMs / 1000 + 2);
  expect(world.reads).toEqual(["old", "quiet"]);
  await goOn(unreadMsMax / 1000);
  expect([...new Set(world.reads)]).toEqual(["old", "quiet", "busy"]);
  await running.wait(3);
  expect([world.catalogStore.tables.marks.size, world.clock.pending]).toEqual([0, 0]);
});

test("in a crowd a turn is read once, a few seconds after its last step", async () => {
  const world = catalogWorld();
  using refresh = spyOn(world.catalog.refresher, "refresh");
  using write = spyOn(world.catalogStore, "write");
  await using running = start(world);
  await say(world.ledger, "old", "hello");
  await running.wait(4);
  const talkers = Array.from({ length: crowdFrom }, (_, at) => `talker-${at}`);
  const goOn = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second += 1) {
      for (const id of talkers) await say(world.ledger, id, "more");
      await running.wait(1);
    }
  };
  const readingsOf = (id: string): number => refresh.mock.calls.filter(([ids]) => ids.includes(id)).length;
  write.mockClear();
  for (let step = 0; step < 4; step += 1) {
    await say(world.ledger, "chat", "a step");
    await goOn(2);
  }
  expect([readingsOf("chat"), write.mock.calls.length]).toEqual([0, 3]);
  await goOn((2 * inCrowd.pauseMs) / 1000 - 1);
  expect(readingsOf("chat")).toBe(1);
  await goOn((2 * inCrowd.pauseMs) / 1000);
  expect([readingsOf("chat"), readingsOf("talker-0")]).toEqual([1, 1]);
  await running.wait(3);
  expect([world.catalogStore.tables.marks.size, world.clock.pending]).toEqual([0, 0]);
});

test("a turn that goes on in a new trace is no pause of its chat", async () => {
  const world = catalogWorld();
  await using running = start(world);
  await say(world.ledger, "old", "hello");
  await running.wait(4);
  await say(world.ledger, "chat", "a pointer");
  const goOn = async (seconds: number, activeIds: readonly string[]): Promise<void> => {
    for (let second = 0; second < seconds; second += 1) {
      await say(world.ledger, "busy", "more");
      world.clock.after(pauseMs / 2, () => activeIds.forEach((id) => running.job.noteActivity(id)));
      await running.wait(1);
    }
  };
  await goOn(pauseMs / 1000 + 2, ["chat"]);
  expect(world.reads).not.toContain("chat");
  await goOn(1, []);
  expect(world.reads).toContain("chat");
});

test("the job stands back in the middle of a step, and then catches up", async () => {
  const world = catalogWorld();
  let readsMax = 1;
  await using running = start(world, { standsBack: () => world.reads.length >= readsMax });
  const ids = Array.from({ length: 12 }, (_, chat) => `chat-${chat}`);
  for (const id of ids) await say(world.ledger, id, "hello");
  await running.wait(6);
  expect(world.reads.length).toBeWithin(1, 1 + world.catalog.parts.lanes);
  readsMax = Infinity;
  await running.wait(4);
  expect([world.reads.toSorted(), world.catalogStore.tables.marks.size]).toEqual([ids.toSorted(), 0]);
});

test("near the memory limit a conversation is not read while it is going on", async () => {
  const MiB = 2 ** 20;
  let usedMiB = 150;
  gauge.watch(256 * MiB, { usedBytes: () => usedMiB * MiB, collect() {}, monotonicMs: () => 0 });
  using _ = { [Symbol.dispose]: () => gauge.watch(Infinity, undefined) };
  const world = catalogWorld();
  await using running = start(world);
  const readsAfterTalk = async (): Promise<string[]> => {
    for (let second = 0; second < unreadMsMax / 1000 + 3; second += 1) {
      await say(world.ledger, "busy", "more");
      await running.wait(1);
    }
    return [...new Set(world.reads)];
  };
  await say(world.ledger, "old", "hello");
  await running.wait(4);
  expect(await readsAfterTalk()).toEqual(["old"]);
  usedMiB = 100;
  expect(await readsAfterTalk()).toEqual(["old", "busy"]);
});

test("the job decodes the spans of a traced turn once, and reads its chat from the start only at first", async () => {
  const world = catalogWorld();
  await using running = start(world);
  const chat = { name: "long", form: "json", turns: 8, sentences: 30 } as const;
  const id = conversationIdOf(chat);
  const contexts = contextsOfChat(chat);
  const pointers = contexts.get(id) ?? [];
  const turns = [...contexts].filter(([contextId]) => contextId !== id);
  const decoded: number[] = [];
  for (const [at, trace] of turns.entries()) {
    await storeEntries(world.ledger, [trace, [id, pointers.slice(at, at + 1)]]);
    decoded.push(await decodedBy(() => running.wait(4)));
  }
  // The pointers are those of this turn and the one before.
  expect(decoded.at(-1)).toBe(2 + (turns.at(-1)?.[1].length ?? 0));
  // The chat is old by its own times, so only its second reading shows that it is running.
  expect(world.catalog.refresher.counts.fromStart).toEqual({ unknown: 2, changed: 0, irregular: 0, size: 0 });
});

/** Returns the readings in ten minutes of each of the contexts, which change every second. */
async function readingsOf(
  costs: ReadonlyMap<string, ReadCost>,
  load = { isBusy: false },
  { areQuiet = false } = {},
): Promise<Map<string, number>> {
  const { catalog, ledger } = catalogWorld();
  await say(ledger, "chat", "hello");
  const snapshot = (await catalog.writer.follow()) ?? expect.unreachable();
  let second = 0;
  const quiet = new QuietMarks({ monotonicMs: () => 1000 * second });
  const counts = new Map<string, number>();
  const readAt = new Map<string, number>();
  for (; second < 600; second += 1) {
    quiet.observe({
      ...snapshot,
      version: second,
      manifest: { ...snapshot.manifest, position: `${second}` },
    });
    for (const [id, cost] of costs) {
      if (!quiet.isDue({ id, first: (readAt.get(id) ?? 0) + 1, last: areQuiet ? 0 : second + 1 }, load))
        continue;
      quiet.wasRead(id, cost);
      readAt.set(id, second);
      counts.set(id, (counts.get(id) ?? 0) + 1);
    }
  }
  return counts;
}

test("running chats share one budget, and a costly one is read less often", async () => {
  const cpuMsOf = (id: string): number => (id.endsWith("0") ? 100 : 20);
  const ids = Array.from({ length: 200 }, (_, at) => `chat-${at}`);
  const counts = await readingsOf(
    new Map(ids.map((id) => [id, { cpuMs: cpuMsOf(id) - overheadMs, isConversation: true }])),
  );
  const share = ids.reduce((sum, id) => sum + cpuMsOf(id) * (counts.get(id) ?? 0), 0) / 600_000;
  expect(share).toBeWithin(0.8 * liveShare, 1.2 * liveShare);
  expect(counts.get("chat-199")).toBeGreaterThan(3 * (counts.get("chat-190") ?? Infinity));
});

test("chats that are quiet between their turns get twice that budget", async () => {
  const costs = Array.from(
    { length: 400 },
    (_, at) => [`chat-${at}`, { cpuMs: 50 - overheadMs, isConversation: true }] as const,
  );
  const counts = await readingsOf(new Map(costs), undefined, { areQuiet: true });
  // The first two readings of each come before all are known to be going on.
  const share = counts.values().reduce((sum, count) => sum + 50 * (count - 2), 0) / 600_000;
  expect(share).toBeWithin(1.5 * liveShare, 2.5 * liveShare);
});

test("a crowd of costly chats exceeds the budget, so that its rows do not get ever older", async () => {
  const costs = Array.from(
    { length: 400 },
    (_, at) => [`chat-${at}`, { cpuMs: at === 399 ? 6000 : 200, isConversation: true }] as const,
  );
  const counts = await readingsOf(new Map(costs));
  // The first reading is due at once, and the second before the chat is known to be going on.
  expect(counts.get("chat-398")).toBe(1 + 600_000 / sharedRestMsMax);
  expect(counts.get("chat-399")).toBe(2);
});

test("no trace is read early, a part seldom, and a chat seldom beside many appends", async () => {
  const costs = new Map([
    ["chat", { cpuMs: 1, isConversation: true }],
    ["part", { cpuMs: 1, isConversation: false }],
    [`otel/traces/${"a".repeat(32)}`, { cpuMs: 1, isConversation: true }],
  ]);
  expect(Object.fromEntries(await readingsOf(costs))).toEqual({ chat: 99, part: 600_000 / quietMs });
  expect(Object.fromEntries(await readingsOf(costs, { isBusy: true }))).toEqual({ chat: 19, part: 19 });
});

test("the job measures a burst of appends during a rest, before it works", async () => {
  const world = catalogWorld();
  await say(world.ledger, "chat", "hello");
  const startMs = world.clock.monotonicMs();
  const dutyAtMs: number[] = [];
  await using running = start(world, {
    entries: async () => 7 * (world.clock.monotonicMs() - startMs),
    isOnDuty: () => dutyAtMs.push(world.clock.monotonicMs() - startMs) > 0,
  });
  await running.wait(3);
  expect(dutyAtMs[0]).toBeGreaterThanOrEqual(idleMs + 200);
});

test("after a burst the job soon ends its rest, and the time of marking counts as silence", async () => {
  const world = catalogWorld();
  const { clock, catalogStore } = world;
  const [startMs, burstMs] = [clock.monotonicMs() + 5000, 1500];
  const sinceMs = (): number => Math.max(0, clock.monotonicMs() - startMs);
  const write = catalogStore.write.bind(catalogStore);
  using _ = spyOn(catalogStore, "write").mockImplementation(async (edit) => {
    if (edit.marks?.length) await delay(clock, 400);
    return await write(edit);
  });
  await say(world.ledger, "old", "hello");
  await using running = start(world, {
    entries: async () => 10 * Math.min(burstMs, sinceMs()),
    cpuMs: () => Math.min(burstMs, sinceMs()),
  });
  await running.wait(5);
  await say(world.ledger, "chat", "hello");
  while (!world.reads.includes("chat")) {
    await clock.advance(50);
    for (let turns = 0; turns < 10; turns += 1) await nextTurn();
  }
  expect(sinceMs()).toBeWithin(burstMs, burstMs + idleMs);
});

test("the first build shows its progress", async () => {
  const world = catalogWorld();
  await Promise.all(Array.from({ length: 1100 }, (_, at) => append(world.ledger, `notes/${at}`)));
  await using running = start(world);
  expect(await running.job.progress.measure()).toEqual({ state: "catching-up", lag: 1100, percent: 0 });
  while (running.job.progress.reading?.lag !== 0) await running.wait(1);
  await running.wait(2);
  expect(world.logged).toEqual([
    expect.stringContaining("catching up"),
    expect.stringContaining("has caught up"),
  ]);
  expect(world.catalogStore.tables.rows.size).toBe(0);
});

test("a context that cannot be read holds up no other, and is reported until it can", async () => {
  const inner = ledgerWorld();
  let isFailing = true;
  const ledger: CatalogParts["ledger"] = {
    list: (range) => inner.ledger.list(range),
    async get(request) {
      if (isFailing && request.contextId === "a") throw refused("STORAGE_RESTARTING", "not now");
      return await inner.ledger.get(request);
    },
  };
  const world = catalogWorld(inner, undefined, { ledger });
  for (const id of ["a", "b"]) await say(world.ledger, id, "hello");
  await using running = start(world);
  await running.wait(10);
  expect([...world.catalogStore.tables.rows.keys()]).toEqual(["b"]);
  expect([...running.notices.values()]).toEqual([expect.stringContaining("not now")]);
  isFailing = false;
  await running.wait(20);
  expect([world.catalogStore.tables.rows.size, running.notices.size]).toEqual([2, 0]);
});

test("a context that cannot be read is also reported while a crowd talks", async () => {
  const inner = ledgerWorld();
  const ledger: CatalogParts["ledger"] = {
    list: (range) => inner.ledger.list(range),
    get: (request) =>
      request.contextId === "unreadable"
        ? Promise.reject(refused("OVERLOADED", "not now"))
        : inner.ledger.get(request),
  };
  const world = catalogWorld(inner, undefined, { ledger });
  await using running = start(world);
  await say(world.ledger, "unreadable", "hello");
  for (let second = 0; second < 30; second += 1) {
    for (let at = 0; at < crowdFrom; at += 1) await say(world.ledger, `talker-${at}`, "more");
    await running.wait(1);
  }
  expect([...running.notices.values()]).toEqual([expect.stringContaining("not now")]);
});

test("the notice of a full disk ends with the first rows, before the build does", async () => {
  const inner = ledgerWorld();
  const ledger: CatalogParts["ledger"] = {
    list: (range) => inner.ledger.list(range),
    get: (request) => (request.contextId === "slow" ? new Promise(() => {}) : inner.ledger.get(request)),
  };
  const world = catalogWorld(inner, undefined, { ledger });
  await Promise.all(Array.from({ length: 70 }, (_, at) => say(world.ledger, `chats/${at}`, "hello")));
  await say(world.ledger, "slow", "hello");
  world.catalogStore.isFull = true;
  await using running = start(world);
  await running.wait(10);
  expect([...running.notices.keys()]).toEqual(["catalog-updates"]);
  world.catalogStore.isFull = false;
  await running.wait(20);
  expect(world.catalogStore.tables.marks.has("slow")).toBe(true);
  expect(running.notices.size).toBe(0);
});

test("a server leaves the work to the one on duty, and takes over from it", async () => {
  const world = catalogWorld();
  let isOnDuty = false;
  await using running = start(world, { hasOthers: true, isOnDuty: () => isOnDuty });
  await say(world.ledger, "a", "hello");
  await running.wait(15);
  expect(world.reads).toEqual([]);
  isOnDuty = true;
  await running.wait(15);
  expect(world.reads).toEqual(["a"]);
});

test("a slow reading is not repeated soon", async () => {
  const { catalog, ledger, clock } = catalogWorld();
  await say(ledger, "large", "hello");
  const snapshot = (await catalog.writer.follow()) ?? expect.unreachable();
  const quiet = new QuietMarks(clock);
  quiet.wasRead("large", { cpuMs: 1000, isConversation: true });
  const due: boolean[] = [];
  for (const ms of [49_000, 1000]) {
    await clock.advance(ms);
    quiet.observe(snapshot);
    due.push(quiet.isDue({ id: "large", first: 1, last: 1 }));
  }
  expect(due).toEqual([false, true]);
});

test("the job marks few contexts in a transaction, until a backlog turns out to be long", async () => {
  const world = catalogWorld();
  using write = spyOn(world.catalogStore, "write");
  await using running = start(world);
  const marksOfWrites = async (contexts: number): Promise<number[]> => {
    write.mockClear();
    await Promise.all(Array.from({ length: contexts }, (_, at) => say(world.ledger, `chats/${at}`, "hello")));
    await running.wait(20);
    return write.mock.calls.flatMap(([{ marks }]) => marks?.length || []);
  };
  expect(await marksOfWrites(2600)).toEqual([...Array<number>(64).fill(32), 512, 40]);
  expect(await marksOfWrites(70)).toEqual([32, 32, 6]);
});

test("beside steady appends the job marks a backlog in short transactions", async () => {
  const world = catalogWorld();
  using write = spyOn(world.catalogStore, "write");
  await using running = start(world, { entries: async () => world.clock.monotonicMs() });
  await running.wait(3);
  await Promise.all(Array.from({ length: 2200 }, (_, at) => say(world.ledger, `chats/${at}`, "hello")));
  const marksOfWrites = (): number[] => write.mock.calls.flatMap(([{ marks }]) => marks?.length || []);
  while (marksOfWrites().length < 65) await running.wait(1);
  expect(Math.max(...marksOfWrites())).toBe(64);
});

test("a question that shares a page with the job gets a large one", async () => {
  const { catalog, ledger } = catalogWorld();
  await Promise.all(Array.from({ length: 100 }, (_, at) => append(ledger, `notes/${at}`)));
  const [asked] = await Promise.all([catalog.writer.follow(), catalog.writer.follow("small")]);
  expect(asked?.behind).toBe(0);
});
