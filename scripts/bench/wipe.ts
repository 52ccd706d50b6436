/** Times wiping and compacting a ledger file beside one appender: `bun scripts/bench/wipe.ts [MEGABYTES]`. Prints rows of a table. */

import { Database } from "bun:sqlite";
import { dataPaths } from "../../src/store/data-directory.ts";
import { openSqliteStore } from "../../src/store/sqlite-store.ts";
import { append, sampleTombstone, workerUrl } from "../../test/store/sample-rows.ts";
import { temporaryDirectory } from "../../test/store/temporary-directory.ts";

const rowsPerMegabyte = 2200;
using directory = temporaryDirectory();
const options = { directory: directory.path, workerUrl };
let store = await openSqliteStore(options);
for (let i = 0; i < Number(process.argv[2] ?? 100); i += 1)
  await append(store, `c${i % 4}`, rowsPerMegabyte, { wireBytes: 330 });
const { log, latest } = await append(store, "c0", 1);

await timed("first wipe after a start", () => store.wipe());
await erase(1, 100);
await timed("wipe after 100 entries", () => store.wipe());
await erase(101, latest);
await timed("wipe after a quarter of all entries", () => store.wipe());
await store.close();
{
  using db = new Database(dataPaths(directory.path).ledger);
  db.run("UPDATE erasure_state SET has_remnants = 1");
}
store = await openSqliteStore(options);
await timed("first wipe of a file from before step 6", () => store.wipe());
await timed("compact", () => store.compact());
await store.close();

async function erase(first: number, last: number): Promise<void> {
  for (let from = first; from <= last; from += 1000) {
    const length = Math.min(1000, last - from + 1);
    await store.erase([
      { log, tombstones: Array.from({ length }, (_, i) => sampleTombstone(log, from + i)) },
    ]);
  }
}

async function timed(name: string, work: () => Promise<unknown>): Promise<void> {
  const megabytes = Math.round(Bun.file(dataPaths(directory.path).ledger).size / 1e6);
  const startMs = performance.now();
  const working = work().then(() => performance.now() - startMs);
  let longestMs = 0;
  while (Bun.peek.status(working) === "pending") {
    const beforeMs = performance.now();
    await append(store, "beside", 1);
    longestMs = Math.max(longestMs, performance.now() - beforeMs);
  }
  console.log(
    `| ${name} | ${megabytes} MB | ${Math.round(await working)} ms | longest commit ${Math.round(longestMs)} ms |`,
  );
}
