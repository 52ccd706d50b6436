import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "bun:test";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { append, workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

test("openSqliteStore() notices that its file was deleted, and does not begin an empty one in its place", async () => {
  using directory = temporaryDirectory();
  const store = await openSqliteStore({ directory: directory.path, workerUrl });
  await append(store, "c", 1);
  for (const name of ["ledger.db", "ledger.db-wal", "ledger.db-shm", "ledger.lock"]) {
    rmSync(join(directory.path, name), { force: true });
  }
  // Operators read it, in the log and in /readyz: none of the program's text is in it.
  expect((await store.crashed).message).toMatch(
    /^The writer of the store ended: \S+ledger\.db was deleted or replaced while it was open; restore it from a backup.*$/,
  );
  await store.abort();

  const again = openSqliteStore({ directory: directory.path, workerUrl, expectExisting: true });
  expect(await again.catch((error: unknown) => error)).toMatchObject({ kind: "damaged" });
});
