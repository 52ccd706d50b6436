import { expect, test } from "bun:test";
import { DatabaseError, type ReadRange } from "../../src/record/ledger/store-port.ts";
import type { Query } from "../../src/record/store/postgres/connection.ts";
import { sharedBytesMax } from "../../src/record/store/postgres/pages.ts";
import { type PostgresReads, postgresReads } from "../../src/record/store/postgres/reads.ts";
import { erasureKey } from "../../src/core/erasure.ts";
import { append, sampleTombstone, wholeLog } from "../store/sample-rows.ts";
import { describePostgres, openAt } from "./with-postgres.ts";

/** `statements` has the rows of each statement that `reads` has sent. */
function counting(query: Query): { reads: PostgresReads; statements: (readonly unknown[])[][] } {
  const statements: (readonly unknown[])[][] = [];
  const counted: Query = async <Row extends readonly unknown[]>(...statement: Parameters<Query>) => {
    const rows = await query<Row>(...statement);
    statements.push(rows);
    return rows;
  };
  return { reads: postgresReads(counted, () => 0), statements };
}

describePostgres("reads of one moment", (database) => {
  test("share a statement, and answer as they do alone", async () => {
    await using opened = await openAt(await database().newDatabase());
    const { store, postgres } = opened;
    const logs: number[] = [];
    for (let at = 0; at < 20; at += 1) {
      await append(store, `c${at}`, 3, { key: "a" });
      logs.push((await append(store, `c${at}`, 1 + (at % 3), { key: at % 2 === 0 ? erasureKey : "b" })).log);
    }
    await store.erase(logs.slice(0, 5).map((log) => ({ log, tombstones: [sampleTombstone(log, 1)] })));
    const variants: Partial<ReadRange>[] = [
      {},
      { key: "" },
      { key: "a", newestFirst: true, entriesMax: 2 },
      { after: 1, through: 4, bytesMax: 20 },
      { key: "none" },
    ];
    const { reads, statements } = counting(postgres.execute);
    const questions: (() => Promise<unknown>)[][] = [
      logs.flatMap((log) => variants.map((variant) => () => reads.read({ ...wholeLog, log, ...variant }))),
      logs.map((log, at) => () => reads.erased(at % 4 === 0 ? logs.slice(at, at + 3) : [log])),
      logs.map((log, at) => () => reads.pendingErasures({ log, sequence: 0 }, 1 + (at % 3))),
    ];
    for (const asks of questions) {
      const alone = await Array.fromAsync(asks, (ask) => ask());
      statements.length = 0;
      expect(await Promise.all(asks.map((ask) => ask()))).toEqual(alone);
      expect(statements).toHaveLength(1);
    }
  });

  test("take a bounded number of bytes in a shared statement, and the rest alone", async () => {
    await using opened = await openAt(await database().newDatabase());
    const { store, postgres } = opened;
    const ranges: ReadRange[] = [];
    for (let at = 0; at < 6; at += 1)
      ranges.push({ ...wholeLog, log: (await append(store, `c${at}`, 3, { wireBytes: 250_000 })).log });
    const { reads, statements } = counting(postgres.execute);
    const pages = await Promise.all(ranges.map((range) => reads.read(range)));
    expect(pages).toEqual(await Array.fromAsync(ranges, (range) => store.read(range)));
    const wires = statements[0]?.map((row) => (row[3] as Buffer | null)?.length ?? 0) ?? [];
    expect(wires.reduce((sum, bytes) => sum + bytes)).toBeWithin(sharedBytesMax / 2, sharedBytesMax + 1);
  });

  test("do not fail for the damage of another", async () => {
    await using opened = await openAt(await database().newDatabase());
    const { store, postgres } = opened;
    const [sound, damaged] = [await append(store, "a", 1), await append(store, "b", 1)];
    const failing: Query = (text, ...values) =>
      String(values[0]).match(/\d+/g)?.includes(String(damaged.log))
        ? Promise.reject(new DatabaseError("io", "compressed data is corrupt"))
        : postgres.execute(text, ...values);
    const { reads } = counting(failing);
    const ends = await Promise.allSettled(
      [sound, damaged].map(({ log }) => reads.read({ ...wholeLog, log })),
    );
    expect(ends).toMatchObject([{ value: [{ sequence: 1 }] }, { reason: { failure: "io" } }]);
  });
});
