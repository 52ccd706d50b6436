/** A report that takes kept parts over equals one that counts all rows, and reads few of them. */

import { create } from "@bufbuild/protobuf";
import { afterEach, expect, setSystemTime, spyOn, test } from "bun:test";
import { ClaimLog } from "../../src/answers/scan/claim-log.ts";
import { ScanPool } from "../../src/answers/scan/scan-pool.ts";
import type { ScanCall } from "../../src/answers/scan/scan.ts";
import { KeptParts } from "../../src/answers/usage/kept-parts.ts";
import { getUsageReport, type UsageRequest } from "../../src/answers/usage/report.ts";
import { limits } from "../../src/core/limits.ts";
import { dayMs } from "../../src/core/time-text.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { GetUsageReportRequestSchema, type UsageReport } from "../../src/gen/converge/ledger/v1/usage_pb.ts";
import { anonymous } from "../../src/record/access/caller.ts";
import { Pass } from "../../src/record/access/pass.ts";
import { ReservedContexts } from "../../src/record/access/reserved-contexts.ts";
import { Prices } from "../../src/readers/prices/prices.ts";
import { type CatalogWorld, catalogWorld } from "../catalog/catalog-world.ts";
import { eraseAll } from "../catalog/chats.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { appendBatch } from "../support/ledger-world.ts";
import { sized, sizedLimitMs } from "../support/sized.ts";
import { ageCaches } from "../support/upkeep.ts";
import { withValues } from "../support/with-values.ts";
import { ChangingMonth, monthModels } from "./changing-month.ts";
import { reportOf } from "./reporting.ts";
import { send } from "./told-calls.ts";

afterEach(() => {
  setSystemTime();
});

interface Setting {
  readonly world: CatalogWorld;
  readonly month: ChangingMonth;
  readonly random: SeededRandom;
  readonly kept: KeptParts;
}

function settingOf(seed: number): Setting {
  const world = catalogWorld();
  const random = new SeededRandom(seed);
  const month = new ChangingMonth(world, random);
  setSystemTime(month.nowMs);
  return { world, month, random, kept: world.call().pool.usageParts ?? expect.unreachable() };
}

function pass(month: ChangingMonth, ms: number): void {
  month.nowMs += ms;
  setSystemTime(month.nowMs);
}

function freshReport(
  { clock }: CatalogWorld,
  call: ScanCall,
  request: Partial<UsageRequest>,
): Promise<UsageReport> {
  return reportOf([{ ...call, pool: new ScanPool(clock) }], request);
}

/** Checks the report, and returns the number of rows that it has read for its counts. */
async function rowsRead(
  world: CatalogWorld,
  request: Partial<UsageRequest>,
  call = world.call(),
): Promise<number> {
  const fresh = await freshReport(world, call, request);
  const store = world.catalogStore;
  const readRows = store.rows.bind(store);
  let count = 0;
  using _ = spyOn(store, "rows").mockImplementation(async (query) => {
    const page = await readRows(query);
    if (!query.withLines) count += page.rows.length;
    return page;
  });
  expect(await reportOf([call], request)).toEqual(fresh);
  return count;
}

async function answer(
  { ledger }: CatalogWorld,
  contextId: string,
  timeMs: number,
  user: string,
  inputTokens: number,
): Promise<void> {
  const usage = { prompt_tokens: inputTokens, completion_tokens: 1 };
  const record = { role: "assistant", content: "Done.", model: "gpt-4o", usage, user_id: user };
  const payload = encodeUtf8(JSON.stringify(record));
  await appendBatch(ledger, contextId, [
    { key: "message", payload, metadata: [["time", new Date(timeMs).toISOString()]] },
  ]);
}

function randomQuestion({ month, random }: Setting): Partial<UsageRequest> {
  const filters: Partial<UsageRequest>[] = [
    { prefix: random.pick(["a/", "b/otel/", "a/langgraph/", "b/otel/traces/"]) },
    { labels: ["environment=production"] },
    { compareBy: "environment" },
    { agent: "shop" },
    { user: "user-3" },
  ];
  return {
    during: month.period(),
    timeZone: random.pick(["", "Europe/Berlin", "Asia/Kathmandu"]),
    ...(random.chance(0.5) && random.pick(filters)),
  };
}

test.each(Array.from({ length: sized(2, 30) }, (_, seed) => seed))(
  "a repeated report equals a fresh one after random changes, seed %d",
  async (seed) => {
    const setting = settingOf(seed);
    const { world, month, random } = setting;
    const { ledger, clock, catalogStore } = world;
    const prices = new Prices(ledger, clock);
    const operator = new Pass(anonymous, { ledger, reserved: new ReservedContexts(ledger) });
    // A second server has the same rows, hears of no erasure, and has room for only some parts.
    const other = catalogWorld(world, catalogStore);

    other.call().pool.usageParts = new KeptParts(seed % 2 === 0 ? 300_000 : undefined);
    await month.fill(sized(24, 50), 35);
    for (let forks = 0; forks < 4; forks += 1) await month.fork();
    const questions = [{ during: "14d" }, randomQuestion(setting), randomQuestion(setting)];
    const scopes = [[], [], ["a/*"], ["b/otel/shop/*", "b/langgraph/*", "a/*"]];
    const asked = questions.map((request, at) => ({
      request,
      patterns: at === 0 ? [] : random.pick(scopes),
    }));
    const changes = [
      () => month.begin(),
      () => month.goOn(),
      () => month.goOn(),
      () => month.goOn(true),
      () => month.goOn(true),
      () => month.fork(),
      () => month.fork(),
      () => month.erase(),
      () =>
        prices.set(operator, { model: random.pick(monthModels), input: 1e6 * random.fraction(), output: 7 }),
    ];
    for (let round = 0; round < sized(5, 12); round += 1) {
      for (let left = random.below(sized(5, 3)); left > 0; left -= 1) await random.pick(changes)();
      pass(month, random.pick([1, 70_000, 3_600_000, dayMs / 3]));
      // It shares parts with the first.
      const further = { request: { during: month.period() }, patterns: random.pick(scopes) };
      for (const { request, patterns } of [...asked, further]) {
        const call = { ...world.call(...patterns), prices };
        const fresh = await freshReport(world, call, request);
        const rowsPerCall = random.pick([7, limits.countEntriesMax]);
        expect(await reportOf([call], request, rowsPerCall)).toEqual(fresh);
        expect(await reportOf([{ ...other.call(...patterns), prices }], request)).toEqual(fresh);
      }
    }
  },
  sizedLimitMs(120_000),
);

test("the second report on a rolling period reads only the chats near a change", async () => {
  const { world, month } = settingOf(1);
  await month.fill(150, 58, ["thread", "traced", "coding", "imported"]);
  pass(month, dayMs);
  const request = { during: "30d", timeZone: "Europe/Berlin" };
  expect(await rowsRead(world, request)).toBeGreaterThanOrEqual(150);
  pass(month, 1234);
  expect(await rowsRead(world, request)).toBe(0);
  for (let chats = 0; chats < 3; chats += 1) await month.begin(month.nowMs, "imported");
  pass(month, 90_000);
  expect(await rowsRead(world, request)).toBeWithin(3, 15);
  expect(await rowsRead(world, { ...request, during: "28d" })).toBeLessThan(15);
});

test("a chat that goes on while the report looks for changes counts once", async () => {
  const { world, month } = settingOf(2);
  await month.fill(40, 20, ["imported"]);
  await reportOf([world.call()], { during: "30d" });
  const store = world.catalogStore;
  const rowsEnding = store.rowsEnding.bind(store);
  using _ = spyOn(store, "rowsEnding").mockImplementationOnce(async (query) => {
    await month.goOn();
    await freshReport(world, world.call(), {});
    return await rowsEnding(query);
  });
  const report = await reportOf([world.call()], { during: "30d" });
  expect(report.totals?.outcomes?.turns).toBe(41);
  expect(report).toEqual(await freshReport(world, world.call(), { during: "30d" }));
});

test("a fork with an earlier id takes the shared calls from a kept part", async () => {
  const { world, month } = settingOf(7);
  await month.fill(12, 20, ["coding"]);
  using repeat = spyOn(ClaimLog.prototype, "repeat");
  for (let forks = 0; forks < 6; forks += 1) {
    await rowsRead(world, { during: "30d" });
    await month.fork();
  }
  expect(repeat.mock.results.map(({ value }) => value)).toContain(false);
});

test("a catalog whose versions come a second time has other stamps", async () => {
  const { world, month } = settingOf(3);
  await month.fill(20, 20, ["imported"]);
  await rowsRead(world, {});
  const before = world.catalogStore.tables;
  await month.goOn(true);
  await rowsRead(world, {});
  world.catalogStore.tables = before;
  for (let turns = 0; turns < 5; turns += 1) await month.goOn(true);
  await rowsRead(world, {});
});

test("a report with more models than it lists has the same ones as a fresh one", async () => {
  using _ = withValues(limits, { usageNamesMax: 20 });
  const { world, month } = settingOf(4);
  const latestMs = month.nowMs - 1_750_000_000_000 - dayMs;
  for (let trace = 1; trace <= limits.usageNamesMax + 5; trace += 1) {
    const call = {
      trace,
      startMs: latestMs - 6 * 3_600_000 * trace,
      model: `model-${trace}`,
      responseId: null,
    };
    await send(world.ledger, { ...call, session: `chat-${trace % 3}-${Math.floor(trace / 10)}` });
  }
  const first = await rowsRead(world, { during: "30d" });
  // Only the first has tried with parts.
  expect(await rowsRead(world, { during: "30d" })).toBe(first / 2);
});

test("the parts have room for more users than one count, so their sums are exact", async () => {
  const { world, month } = settingOf(8);
  for (let chat = 0; chat < 140; chat += 1)
    await answer(world, `chats/${chat}`, month.nowMs - (1 + chat / 5) * dayMs, `user-${chat % 100}`, chat);
  const exact = await freshReport(world, world.call(), { during: "30d" });
  using _ = withValues(limits, { usageUsersBytesMax: 16_000 });
  expect((await freshReport(world, world.call(), { during: "30d" })).notices.join()).toContain(
    "too many users",
  );
  for (let times = 0; times < 2; times += 1)
    expect(await reportOf([world.call()], { during: "30d" })).toEqual(exact);
});

test("a report keeps the chats that it has counted if it loses the catalog and finds no further one", async () => {
  const { world, month } = settingOf(9);
  for (const chat of [1, 2, 3]) await answer(world, `chats/${chat}`, month.nowMs - chat * dayMs, "user", 100);
  const request = create(GetUsageReportRequestSchema);
  const first = await getUsageReport(world.call(), request, { ...limits, countEntriesMax: 2 });
  expect(first.report).toBeUndefined();
  await eraseAll(world.ledger, "chats/3");
  const withoutCatalog = { ...world.call(), catalog: undefined };
  const { totals } = await reportOf([withoutCatalog], { pageToken: first.nextPageToken });
  expect(totals).toMatchObject({ conversations: 2, inputTokens: 200n });
});

test("parts are dropped at an erasure, also those of a count that is going on", async () => {
  const { world, month, kept } = settingOf(5);
  await month.fill(10, 20, ["imported"]);
  await reportOf([world.call()]);
  expect(kept.bytes).toBeGreaterThan(0);
  await month.erase();
  expect(kept.bytes).toBe(0);

  const store = world.catalogStore;
  const countEnding = store.countEnding.bind(store);
  using _ = spyOn(store, "countEnding").mockImplementationOnce(async (ranges) => {
    await month.erase();
    return await countEnding(ranges);
  });
  await reportOf([world.call()]);
  expect(kept.bytes).toBe(0);
});

test("parts stay within their bytes, and expire unless they are used", async () => {
  const { world, month } = settingOf(6);
  const bytesMax = 150_000;
  const kept = new KeptParts(bytesMax);
  world.call().pool.usageParts = kept;
  await month.fill(40, 20, ["imported"]);
  await rowsRead(world, { during: "30d" });
  expect(kept.bytes).toBeWithin(bytesMax / 2, bytesMax + 1);
  ageCaches(29);
  await rowsRead(world, { during: "30d" });
  ageCaches(29);
  expect(kept.bytes).toBeGreaterThan(0);
  ageCaches(2);
  expect(kept.bytes).toBe(0);
});
