import { Database } from "bun:sqlite";
import { expect, test } from "bun:test";
import { stop } from "../../scripts/record-release/release.ts";
import { startNode, untilBalanced } from "../cluster/catalog/node-processes.ts";
import { send } from "../console/recorded-traces.ts";
import { traceContextOf } from "../conversations/customer-chats.ts";
import { PhotoChat } from "../conversations/photo-chats.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { valuesInFile } from "../store/value-counts.ts";
import { runExecutable } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

test(
  "damage to a shared value names its entries, and the other nodes heal it",
  async () => {
    using folder = temporaryDirectory();
    const options = (name: string) => ({ data: `${folder.path}/${name}`, flags: ["--scrub-rate", "100000"] });
    await using a = await startNode("a", undefined, options("a"));
    await using b = await startNode("b", a, options("b"));
    await using c = await startNode("c", a, options("c"));
    await untilBalanced([a, b, c]);
    const chat = new PhotoChat("owner");
    for (const photo of ["first", "second", "third"]) {
      const spans = chat.next(photo);
      await until("the spans are taken", () => send(a.url, spans).then(() => true));
    }
    const file = `${b.data}/ledger.db`;
    const commonSql = "SELECT child FROM shared_part GROUP BY child HAVING count(*) > 1";
    const count = (sql: string): number => {
      using db = new Database(file, { readonly: true });
      return db.query(sql).values().length;
    };
    await until(
      "the node has all calls",
      () => count("SELECT DISTINCT parent FROM shared_part WHERE parent < 0") === 3,
    );
    await stop(b);
    expect([count(commonSql) > 0, valuesInFile(file).strays]).toEqual([true, 0]);
    {
      using db = new Database(file);
      // The second half of the first call's chunks are of the first photo.
      db.run(`UPDATE shared_value SET chunk = substr(chunk, 1, 500) WHERE id =
        (SELECT id FROM shared_value WHERE length(chunk) > 2000 ORDER BY id LIMIT 1 OFFSET 3)`);
    }
    const report = await runExecutable(["verify", "--data", b.data]);
    expect(report.code).toBe(1);
    for (const call of chat.calls) expect(report.stdout + report.stderr).toContain(traceContextOf(call));

    await using again = await startNode("b", a, options("b"));
    await until(
      "an entry is repaired",
      () => again.stderr().includes("a damaged entry was repaired"),
      3 * patienceMs,
    );
    await stop(again);
    expect(await runExecutable(["verify", "--data", b.data])).toMatchObject({ code: 0 });
  },
  8 * patienceMs,
);
