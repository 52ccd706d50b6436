/** Servers that share the reading of one catalog. */

import { expect, spyOn, test } from "bun:test";
import { CatalogJob } from "../../src/indexes/catalog/catalog-job.ts";
import { ownMarks } from "../../src/indexes/catalog/shared-marks.ts";
import { type Share, wholeShare } from "../../src/system/tasks/share.ts";
import { contextsOfChat } from "../conversations/long-chat.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { ledgerWorld } from "../support/ledger-world.ts";
import { until } from "../support/until.ts";
import { type CatalogWorld, catalogWorld } from "./catalog-world.ts";
import { say } from "./chats.ts";
import { storeEntries } from "./entries-call.ts";
import { freshRows, rowsIn, viewOf } from "./fresh-reading.ts";

const shareOf = (isMine: Share["isMine"]): Share => ({ ...wholeShare, isMine });
const isOfSecond = (id: string): boolean => id.endsWith("-second");

/** The first marks the changes, and has all traces in its share. */
function twoServers(firstShare: Share = shareOf((id) => !isOfSecond(id))): [CatalogWorld, CatalogWorld] {
  const ledger = ledgerWorld();
  const first = catalogWorld(ledger, undefined, { share: firstShare });
  return [first, catalogWorld(ledger, first.catalogStore, { share: shareOf(isOfSecond) })];
}

function startJob({ catalog, ledger, store }: CatalogWorld, isOnDuty: boolean): AsyncDisposable {
  const running = new CatalogJob(catalog, {
    onChange: (listener) => ledger.onChange(listener),
    hasOthers: true,
    isOnDuty: () => isOnDuty,
    entries: async () => (await store.order()).end,
    notices: { raise() {}, clear() {} },
    cpuMs: () => 0,
    cores: 2,
  }).start();
  return { [Symbol.asyncDispose]: () => running.stop() };
}

async function passSeconds({ clock }: CatalogWorld, seconds: number): Promise<void> {
  for (let left = seconds; left > 0; left -= 1) {
    await clock.advance(1000);
    for (let turns = 0; turns < 50; turns += 1) await nextTurn();
  }
}

function untilStored(world: CatalogWorld, id: string): Promise<boolean> {
  const isStored = (): boolean => world.catalogStore.tables.rows.has(id);
  return until(`${id} has a row`, () => passSeconds(world, 1).then(isStored));
}

async function storeChat({ ledger }: CatalogWorld, name: string): Promise<string[]> {
  const contexts = contextsOfChat({ name, form: "json", turns: 2 });
  await storeEntries(ledger, contexts);
  return [...contexts.keys()];
}

test("each server reads the chats of its share, with their traces", async () => {
  const [first, second] = twoServers();
  const [ofFirst, ofSecond] = [await storeChat(first, "a-first"), await storeChat(first, "a-second")];
  await using jobs = new AsyncDisposableStack();
  jobs.use(startJob(first, true));
  await untilStored(first, "otel/garden/a-first");
  await passSeconds(first, 60);
  jobs.use(startJob(second, false));
  await untilStored(first, "otel/garden/a-second");
  expect([new Set(first.reads), new Set(second.reads)]).toEqual([new Set(ofFirst), new Set(ofSecond)]);
  expect(first.catalogStore.tables.marks.size).toBe(0);
  expect(await rowsIn(await viewOf(first.call()))).toEqual(await freshRows(first.call()));
});

test("a trace without a chat waits only for chats that were marked no later", async () => {
  const [first] = twoServers();
  const [, trace] = contextsOfChat({ name: "gone", form: "json", turns: 1 });
  const [traceId, entries] = trace ?? expect.unreachable();
  await storeEntries(first.ledger, new Map([[traceId, entries]]));
  await first.catalog.writer.follow();
  await say(first.ledger, "a-second", "hello");
  await using _ = startJob(first, true);
  await untilStored(first, traceId);
  expect([...first.catalogStore.tables.marks.keys()]).toEqual(["a-second"]);
});

test("a server that is not on duty takes over the marking and the chats of another", async () => {
  let isAlone = false;
  const [first, second] = twoServers(shareOf(() => isAlone));
  await say(first.ledger, "before", "hello");
  await second.catalog.writer.follow();
  await say(first.ledger, "after", "hello");
  await using _ = startJob(first, false);
  await passSeconds(first, 15);
  expect(first.reads).toEqual([]);
  isAlone = true;
  for (const id of ["before", "after"]) await untilStored(first, id);
});

test("a question begins a backlog with its server's share, and then reads the rest", async () => {
  const [, second] = twoServers();
  const ids = Array.from({ length: 80 }, (_, at) => `chats/${at}-${at % 2 === 0 ? "first" : "second"}`);
  for (const id of ids) await say(second.ledger, id, "hello");
  expect(await rowsIn(await viewOf(second.call()))).toHaveLength(ids.length);
  expect([...new Set(second.reads)].map(isOfSecond)).toEqual(ids.map((_, at) => at < ids.length / 2));
});

test("the marks are listed once while all traces wait for another server", async () => {
  const share = shareOf((id) => !isOfSecond(id));
  const [first] = twoServers(share);
  await storeChat(first, "a-second");
  await first.catalog.writer.follow();
  using marks = spyOn(first.catalogStore, "marks");
  expect((await Array.fromAsync(ownMarks(first.catalogStore, share))).flat()).toEqual([]);
  expect(marks).toHaveBeenCalledTimes(1);
});
