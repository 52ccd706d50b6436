/** The bytes that short contexts take in the file, as the manual states them. */

import { expect, test } from "bun:test";
import { storedAmount } from "../../src/record/quotas/overhead.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { damageOf, erase } from "../erasure/erasing.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const byRetention = { by: "retention", reason: "older than 30d" };

function traceId(index: number): string {
  return `otel/traces/${Bun.CryptoHasher.hash("md5", String(index), "hex")}`;
}

test.each([
  { entries: 1, hasKeys: false, count: 320, liveMax: 720, erasedMax: 1230 },
  { entries: 1, hasKeys: true, count: 320, liveMax: 770, erasedMax: 1300 },
  { entries: 5, hasKeys: false, count: 128, liveMax: 1700, erasedMax: 1950 },
  { entries: 20, hasKeys: false, count: 64, liveMax: 5300, erasedMax: 4800 },
])("the size of a context, live and erased: %j", async ({ entries, hasKeys, count, liveMax, erasedMax }) => {
  using directory = temporaryDirectory();
  const store = await openSqliteStore({ directory: directory.path, workerUrl });
  try {
    const { ledger } = ledgerWorld({ store: new FaultyStore(store) });
    const empty = (await store.compact()).bytesAfter;
    const bytesOfEach = async (): Promise<number> => {
      await ledger.updateNodeLog();
      return ((await store.compact()).bytesAfter - empty) / count;
    };
    const ids = Array.from({ length: count }, (_, index) => traceId(index));
    for (let entry = 0; entry < entries; entry += 1)
      await Promise.all(ids.map((id) => append(ledger, id, { idempotencyKey: hasKeys ? `k${entry}` : "" })));
    const live = await bytesOfEach();
    await Promise.all(ids.map((id) => erase(ledger, id, undefined, undefined, byRetention)));
    const erased = await bytesOfEach();

    const { contexts } = await ledger.list({ prefix: "", startAfter: "", limit: 1, withErased: true });
    const [charged = 0] = contexts.map((context) => storedAmount(context).overhead);
    expect(live).toBeLessThan(liveMax);
    expect(erased).toBeLessThan(erasedMax);
    expect(charged / erased).toBeWithin(0.8, 1.2);
    expect(await damageOf(ledger, traceId(0))).toEqual([]);
    expect(await Array.fromAsync(ledger.integrity.verify({ kind: "node" }, undefined))).not.toContainEqual(
      expect.objectContaining({ kind: "damage" }),
    );
  } finally {
    await store.close();
  }
});
