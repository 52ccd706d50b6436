import { expect, test } from "bun:test";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createLedgerClient } from "../../src/client/index.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { describePostgres, openAt } from "./with-postgres.ts";

describePostgres("compressed entries in PostgreSQL", (database) => {
  test("are read whole, and are in no table's file after an erasure and compact", async () => {
    using folder = temporaryDirectory();
    const url = await database().newDatabase();
    await using server = await startServerProcess({
      flags: ["--store", url, "--key-file", `${folder.path}/key`],
    });
    const client = createLedgerClient({ url: server.url });
    // Random letters stay as they are within compressed bytes. The longer entry is also stored out of line.
    const secret = crypto.getRandomValues(Buffer.alloc(24)).toString("base64url");
    const payloads = [500, 100_000].map((repeats) => `${secret}${" and again".repeat(repeats)}`);
    for (const payload of payloads) await client.append("c", "k", payload);
    const sizesSql = "SELECT pg_column_size(wire) < length(wire) / 10 FROM ledger.entry WHERE key = 'k'";
    expect((await database().sql(sizesSql, url)).flat()).toEqual([true, true]);
    expect((await Array.fromAsync(client.get("c"))).map((entry) => entry.text())).toEqual(payloads);

    const [[path] = []] = await database().sql("SELECT pg_relation_filepath('ledger.entry')", url);
    const tables = join(database().data, dirname(String(path)));
    const isInFiles = async (): Promise<boolean> => {
      await database().sql("CHECKPOINT");
      return readdirSync(tables).some((name) =>
        readFileSync(join(tables, name)).includes(secret.slice(4, -4)),
      );
    };
    await until("the files have the secret", isInFiles);
    for (const sequence of [1, 2]) await client.erase("c", sequence);
    await using opened = await openAt(url);
    await until("the files are clean", async () => {
      await opened.store.compact();
      return !(await isInFiles());
    });
  });
});
