import { Database } from "bun:sqlite";
import { expect, spyOn, test } from "bun:test";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, appendBatch, ledgerWorld } from "../support/ledger-world.ts";
import { workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

test("reads that queue up decompress on another thread, with the answers and errors of a plain read", async () => {
  using directory = temporaryDirectory();
  const store = await openSqliteStore({ directory: directory.path, workerUrl });
  await using _ = { [Symbol.asyncDispose]: () => store.close() };
  const { ledger } = ledgerWorld({ store: new FaultyStore(store) });
  for (const times of [300, 1, 900, 500])
    await append(ledger, "c", { payload: `text ${times}`.repeat(times) });
  await appendBatch(ledger, "c", [{ payload: "one".repeat(300) }, { payload: "two".repeat(300) }]);
  await append(ledger, "c", { payload: "last".repeat(300) });
  const log = (await store.head("c"))?.log ?? 0;
  const whole = { log, after: 0, through: 7, entriesMax: 7, bytesMax: 1e6 };
  const ranges = [whole, whole, { ...whole, newestFirst: true }, { ...whole, bytesMax: 3000 }];
  const outcomes = (mayWait: boolean): Promise<unknown[]> =>
    Promise.all(ranges.map((range) => store.read({ ...range, mayWait }).catch(String)));
  using decompress = spyOn(Bun, "zstdDecompress");
  expect(await outcomes(true)).toEqual(await outcomes(false));
  expect(decompress).toHaveBeenCalledTimes(3);

  using db = new Database(dataPaths(directory.path).ledger);
  db.run("UPDATE heap SET wires = substr(wires, 1, length(wires) - 2) WHERE log = ? AND last = 3", [log]);
  const damaged = await outcomes(false);
  expect(damaged[1]).toContain("entries 3 to 3");
  expect(await outcomes(true)).toEqual(damaged);
});
