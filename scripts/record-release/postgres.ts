/**
 * Records a ledger in PostgreSQL, as a dump.
 *
 * @module
 */

import { cpSync } from "node:fs";
import { postgresPrograms, startPostgres } from "../../test/support/postgres-server.ts";
import { outputOf } from "../steps/run.ts";
import { recordLedger } from "./ledger.ts";
import type { Release } from "./release.ts";
import { requireShared } from "./shared-values.ts";

export async function recordPostgres(release: Release, folder: string, scratch: string): Promise<void> {
  if (postgresPrograms === undefined) throw new Error("PostgreSQL is missing; run: npm run setup:peers");
  await using postgres = await startPostgres();
  const url = await postgres.newDatabase();
  const [data, keyFile] = [`${scratch}/postgres`, `${scratch}/postgres.key`];
  await release.run(["keygen", "--key-file", keyFile]);
  await recordLedger(release, { folder, data, storeFlags: ["--store", url, "--key-file", keyFile] });
  cpSync(keyFile, `${folder}/node.key`);
  const dump = await outputOf([`${postgresPrograms}/pg_dump`, "--no-owner", "--no-privileges", url]);
  requireShared(release, "The database", () => /^COPY ledger\.shared_value .*\n\\\\x/m.test(dump));
  // Older versions of PostgreSQL refuse these lines.
  await Bun.write(
    `${folder}/dump.sql`,
    dump.replaceAll(/^(\\(un)?restrict|SET transaction_timeout) .*\n/gm, ""),
  );
}
