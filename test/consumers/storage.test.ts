/** The table in the file, and the bounds of rows and series. */

import { expect, test } from "bun:test";
import { LagSurvey } from "../../src/record/consumers/consumer-lag.ts";
import { ConsumerStore } from "../../src/record/consumers/consumer-store.ts";
import type { ConsumerChange, ConsumerRow } from "../../src/core/consumer.ts";
import { limits } from "../../src/core/limits.ts";
import { sqliteConsumers } from "../../src/record/store/sqlite-consumers.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { outcome } from "../access/guarded-server.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { workerUrl } from "./consumer-server.ts";
import { expectTableContract, memoryTable, rowOf } from "./table-contract.ts";

test("the file keeps the contract, and saves do not make it grow", async () => {
  using directory = temporaryDirectory();
  await using held = new AsyncDisposableStack();
  const store = held.adopt(await openSqliteStore({ directory: directory.path, workerUrl }), (open) =>
    open.close(),
  );
  const commit = async (...consumers: ConsumerChange[]): Promise<void> => {
    await store.commit({ rows: [], heads: [], consumers });
  };
  await expectTableContract(sqliteConsumers(store, commit));
  const pages = (): Promise<unknown> =>
    store.query("count pages", "SELECT page_count FROM pragma_page_count");
  const before = await pages();
  for (let time = 1n; time <= 1000n; time += 1n)
    await commit({ kind: "put", row: rowOf("busy", time, `${time}`.repeat(20)) });
  expect(await pages()).toEqual(before);
});

function rowsOf(count: number): Map<string, ConsumerRow> {
  const names = Array.from({ length: count }, (_, index) => `c${String(index).padStart(5, "0")}`);
  return new Map(names.map((name) => [name, rowOf(name, 1n, name.slice(1))]));
}

const input = { prefix: "é/", key: "", cursor: "" };

test("concurrent creations do not pass the limit of the ledger, and existing consumers go on", async () => {
  const store = new ConsumerStore(memoryTable(rowsOf(limits.consumersMax - 1)), { nowNs: () => 5n });
  const saves = ["x", "y", "c00001"].map((name) => outcome(store.save({ ...input, name }, "")));
  expect(await Promise.all(saves)).toEqual(["OK", "CONSUMERS_TOO_MANY", "OK"]);
});

test("a save and a deletion count although the clock has gone back", async () => {
  let nowNs = 100n;
  const store = new ConsumerStore(memoryTable(), { nowNs: () => (nowNs -= 10n) });
  for (const cursor of ["first", "second"]) await store.save({ ...input, name: "a", cursor }, "");
  expect((await store.get("a")).cursor).toBe("second");
  await store.delete("a");
  expect(await outcome(store.get("a"))).toBe("CONSUMER_NOT_FOUND");
});

test("surveys share the work, and name only the consumers that lag most", async () => {
  let measured = 0;
  const clock = { nowNs: () => 3_000_000_000n, monotonicMs: () => measured };
  const lag = async ({ cursor }: { readonly cursor: string }) => {
    measured += 1;
    return { entries: Number(cursor), isLowerBound: false, oldestAtNs: 1_000_000_000n };
  };
  const survey = new LagSurvey({
    store: new ConsumerStore(memoryTable(rowsOf(600)), clock),
    ledger: { lag },
    clock,
  });
  await survey.read();
  expect(measured).toBe(250);
  await survey.read();
  const { consumers, lags } = await survey.read();
  expect([consumers, lags.length]).toEqual([600, limits.consumerSeriesMax]);
  expect(lags[0]).toEqual(["c00599", { entries: 599, isLowerBound: false, seconds: 2 }]);
});
