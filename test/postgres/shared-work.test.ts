/** The catalog and retention on three servers, of which two fail. */

import { expect, test } from "bun:test";
import { type NodeProcess, say, startAlone } from "../cluster/catalog/node-processes.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { until } from "../support/until.ts";
import { erasedEntriesOf, takeoverPatienceMs, untilInCatalog, untilShared } from "./sharing-servers.ts";
import { describePostgres } from "./with-postgres.ts";

const rules = ["--retain-idle", "idle/*=1s", "--retain", "logs/*=1s"];
const contextsPerKind = 12;

async function idsListedBy({ client }: NodeProcess): Promise<string[]> {
  const { conversations } = await client.conversations({ limit: 1000 });
  return conversations.map(({ id }) => id).toSorted();
}

describePostgres("servers on one database", (database) => {
  /** Writes contexts that expire, and chats. Returns the chats once the jobs have erased the former, and read the latter. */
  async function untilWorkIsDone(server: NodeProcess, url: string, name: string): Promise<string[]> {
    const { client } = server;
    const idsIn = (folder: string): string[] =>
      Array.from({ length: contextsPerKind }, (_, at) => `${folder}/${name}-${at}`);
    const [chats, expiring] = [idsIn("chats"), [...idsIn("idle"), ...idsIn("logs")]];
    await Promise.all([
      ...chats.map((id) => say(server, id, "a customer")),
      ...expiring.map((id) => client.append(id, "k", "secret")),
    ]);
    const keptSql = "SELECT FROM ledger.entry WHERE key = 'k' UNION ALL SELECT FROM ledger.pending_erasure";
    const isErased = async (): Promise<boolean> =>
      (await database().sql(`SELECT 1 WHERE NOT EXISTS (${keptSql})`, url)).length > 0;
    await until("all that has expired is erased", isErased, takeoverPatienceMs);
    await untilInCatalog(database(), url, chats);
    return chats;
  }

  test(
    "share the work, and take over that of one that is killed and of one that hangs",
    async () => {
      using folder = temporaryDirectory();
      const url = await database().newDatabase();
      const flags = ["--store", url, "--key-file", `${folder.path}/key`, ...rules];
      await using killed = await startAlone({ flags });
      await using hanging = await startAlone({ flags });
      await using last = await startAlone({ flags });
      await untilShared(database(), url, { servers: 3, jobs: 4 });
      const chats: string[] = [];
      do chats.push(...(await untilWorkIsDone(last, url, `shared-${chats.length}`)));
      while ((await Promise.all([killed, hanging, last].map(erasedEntriesOf))).includes(0));

      await killed.kill();
      hanging.signal("SIGSTOP");
      chats.push(...(await untilWorkIsDone(last, url, "alone")));
      hanging.signal("SIGCONT");
      chats.push(...(await untilWorkIsDone(last, url, "again")));
      expect(await idsListedBy(last)).toEqual(chats.toSorted());
    },
    4 * takeoverPatienceMs,
  );

  test(
    "leave nothing to one that has other rules, although it does the upkeep",
    async () => {
      using folder = temporaryDirectory();
      const url = await database().newDatabase();
      const flags = ["--store", url, "--key-file", `${folder.path}/key`];
      await using other = await startAlone({
        flags: [...flags, "--retain-idle", "idle/*=1d", "--retain", "logs/*=1d"],
      });
      await using _ = await startAlone({ flags: [...flags, ...rules] });
      await untilShared(database(), url, { servers: 2, jobs: 4 });
      const chats = await untilWorkIsDone(other, url, "mixed");
      expect(await idsListedBy(other)).toEqual(chats.toSorted());
    },
    3 * takeoverPatienceMs,
  );
});
