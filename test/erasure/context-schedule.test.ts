import { expect, spyOn, test } from "bun:test";
import { progressContextId } from "../../src/core/own-contexts.ts";
import { ContextSchedule, type Due } from "../../src/record/erasure/context-schedule.ts";
import { changedIds } from "../../src/record/ledger/changed-contexts.ts";
import type { StoredContext } from "../../src/record/ledger/store-port.ts";
import { savedSchedules } from "../../src/server/saved-schedules.ts";
import { outcomeOf } from "../support/ledger-clock.ts";
import { append, hasher, ledgerWorld } from "../support/ledger-world.ts";
import { until } from "../support/until.ts";
import { never } from "./erasing.ts";

const size = 50_000;
const spec = { name: "job", prefix: "", bucketMs: 1000, roundMs: 3_600_000 };
const contexts = Array.from({ length: size }, (_, log): StoredContext => {
  const head = {
    log,
    latest: 1,
    lamport: 1n,
    appendedAtNs: BigInt(log) * 1_000_000n,
    bytes: 1,
    createdAtNs: 0n,
  };
  return { contextId: String(log), head };
});

/** A store that seems to have many contexts, one for each millisecond, and a ledger for the saved states. */
function largeWorld() {
  const { store, clock } = ledgerWorld();
  spyOn(store, "order").mockResolvedValue({ id: Uint8Array.of(1), end: size });
  spyOn(store, "list").mockImplementation(async ({ startAfter, limit }) => {
    const first = startAfter === "" ? 0 : Number(startAfter) + 1;
    return contexts.slice(first, first + limit);
  });
  spyOn(store, "lastChanged").mockImplementation(async ({ before, limit }) => {
    const end = Number((before?.appendedAtNs ?? 0n) / 1_000_000n);
    return contexts.slice(Math.max(0, end - limit), end).toReversed();
  });
  const { ledger } = ledgerWorld();
  const pausing = { rounds: 0 };
  const start = (name = spec.name): ContextSchedule =>
    new ContextSchedule({ store, clock, hasher, pausing }, { ...spec, name }, savedSchedules(ledger, store));
  return { clock, ledger, pausing, start };
}

async function examined(schedule: ContextSchedule, dueOf: (context: StoredContext) => Due): Promise<number> {
  let count = 0;
  await schedule.round(async (page) => {
    count += page.length;
    return page.map(dueOf);
  }, never);
  return count;
}

test("after a restart only the buckets that are due are examined", async () => {
  const { clock, ledger, start } = largeWorld();
  const dueNs = clock.wallNs + 1n;
  const dueOf = ({ contextId }: StoredContext): Due =>
    ["1500", "2500", "7000"].includes(contextId) ? dueNs : "never";
  expect(await examined(start(), dueOf)).toBe(size);
  const restarted = start();
  expect(await examined(restarted, dueOf)).toBe(0);
  clock.wallNs = dueNs;
  expect([await examined(restarted, () => "handled"), await examined(restarted, dueOf)]).toEqual([3000, 0]);
  expect((await ledger.describe(progressContextId)).head.latest).toBe(1);
  expect(await examined(start("other rules"), dueOf)).toBe(size);
});

test("a long round without work pauses, twice as long beside another, and a stop ends the pause", async () => {
  const { clock, pausing, start } = largeWorld();
  pausing.rounds = 1;
  const stop = new AbortController();
  let pages = 0;
  const round = start().round(async (page) => {
    pages += 1;
    await clock.advance(5);
    return page.map(() => "never");
  }, stop.signal);
  await until("it pauses", () => clock.pending === 1);
  await clock.advance(1499);
  expect(pages).toBe(79);
  stop.abort();
  expect([await outcomeOf(round), clock.pending, pausing.rounds]).toEqual([undefined, 0, 1]);
});

test("a mark does not count in another history of the same order, or beyond the limit", async () => {
  const [one, other] = [ledgerWorld(), ledgerWorld()];
  await append(one.ledger, "a");
  const range = { prefix: "", since: "", limit: 2 };
  const { mark: since } = await changedIds({ ...one, hasher }, range);
  for (const id of ["b", "c"]) for (const { ledger } of [one, other]) await append(ledger, id);
  spyOn(other.store, "order").mockResolvedValue({ ...(await one.store.order()), end: 2 });
  const found = [
    await changedIds({ ...one, hasher }, { ...range, since }),
    await changedIds({ ...one, hasher }, { ...range, since, limit: 1 }),
    await changedIds({ ...other, hasher }, { ...range, since }),
  ];
  expect(found.map(({ contextIds }) => contextIds)).toEqual([new Set(["b", "c"]), undefined, undefined]);
});
