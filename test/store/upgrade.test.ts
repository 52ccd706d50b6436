import { expect, test } from "bun:test";
import { migrations } from "../../src/record/store/migrations.ts";
import { openOfflineStore } from "../../src/record/store/offline-store.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { entriesInOrder } from "./entries-in-order.ts";
import { olderRow, writeOlderLedger } from "./older-ledger.ts";
import { openWriter } from "./open-writer.ts";
import { sampleHead, sampleSubtree, sampleTombstone, wholeLog } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const numbers = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);

test.each(migrations.slice(0, -1).map(({ version }) => version))(
  "a file of step %i gets an order, and its contexts grow, are merged and are erased",
  async (steps) => {
    using directory = temporaryDirectory();
    writeOlderLedger(directory.path, steps, [250, 2]);
    {
      using open = openWriter(directory.path, "OFF");
      const reader = new SqliteReader(open.paths.ledger);
      using _ = { [Symbol.dispose]: () => reader.close() };
      const rows = numbers(1, 270).map((sequence) => olderRow(1, sequence));
      const stored = rows.map(({ sequence, contentHash, wire }) => ({ sequence, contentHash, wire }));
      const heads = [{ contextId: "c1", from: sampleHead(1, 250), to: sampleHead(1, 270) }];
      open.commit({ rows: rows.slice(250), heads });
      expect(open.number("SELECT total(count) FROM heap")).toBe(20);
      for (const isMerged of [false, true]) {
        if (isMerged) while (open.writer.heap.step());
        expect(reader.read({ ...wholeLog, log: 1 })).toEqual(stored);
        expect(reader.read({ ...wholeLog, log: 1, key: "k0" })).toEqual(
          stored.filter(({ sequence }) => sequence % 2 === 0),
        );
        expect([...reader.findByIds(1, ["i250", "i251", "i271"]).values()]).toEqual(stored.slice(249, 251));
        expect(
          reader.lastChanged({ prefix: "", before: undefined, limit: 9 }).map(({ head }) => head),
        ).toEqual([sampleHead(1, 270), sampleHead(2, 2)]);
        expect(reader.unlogged(9)).toHaveLength(2);
        expect(reader.totals()).toEqual({ contexts: 2, entries: 272, bytes: 16 * 272 });
      }
      expect(reader.subtreeRoots(1, 1, 0, 9)).toEqual(sampleSubtree(1, 0).root);
      const inOrder = stored.map(({ sequence }) => `c1@${sequence}`).toSpliced(250, 0, "c2@1", "c2@2");
      expect(await entriesInOrder({ changes: async (range) => reader.changes(range) })).toEqual(inOrder);

      const tombstones = [250, 251].map((sequence) => sampleTombstone(1, sequence));
      open.writer.erase([{ log: 1, tombstones }]);
      Array.from(open.wipe());
      expect(
        reader.read({ ...wholeLog, log: 1, after: 248, through: 252 }).map(({ wire }) => wire.length),
      ).toEqual([16, 40, 40, 16]);
    }
    using offline = openOfflineStore(directory.path);
    expect(offline.faults()).toEqual([]);
  },
);
