/**
 * Compares the ledger with the truth at the end of the day, and then a ledger that is restored from the last backup.
 *
 * @module
 */

import { until } from "../../test/support/until.ts";
import { patienceMs } from "./applications.ts";
import { differencesOf, historyDifferences } from "./compare.ts";
import { uncertainLines } from "./expected.ts";
import { fileDifferences, wordsInDatabase, wordsInDirectory } from "./files.ts";
import { type Observation, observe } from "./observed.ts";
import { expiringPatterns } from "./script.ts";
import { clientOf, Server } from "./servers.ts";
import { newDatabase, type Stage, type Store } from "./stage.ts";
import { conversationIdOf } from "./truth.ts";

/** Returns what the ledger of the day has said. */
export async function closingChecks(stage: Stage): Promise<Observation> {
  const { crowd, journal, applications, servers, store, backups } = stage;
  const staying = crowd.chats.filter(({ person }) => !person.isForgotten);
  journal.differ(...(await applications.complaints()), ...staying.flatMap(historyDifferences));
  journal.note("waiting for the last traces to expire");
  await untilExpired(stage);
  journal.note("comparing the ledger with the truth");
  const seen = await compare(stage, { server: servers[0], store });
  // Each node has its own catalog and files.
  if (stage.onCluster) for (const server of servers.slice(1)) await compare(stage, { server, store });
  for (const chat of staying) {
    const shown = Object.values(seen.shown.get(conversationIdOf(chat))?.lines ?? {}).flat();
    const uncertain = uncertainLines(chat);
    journal.count("slow stops, which may lose their partial answer", uncertain.length);
    journal.count("  of them lost", uncertain.filter((line) => !shown.includes(line)).length);
  }
  journal.note("verifying, restoring and comparing the last backup");
  await backups.take();
  await compare(stage, await restore(stage));
  return seen;
}

/** A trace goes with its pointer, and a round of retention takes only a moment. */
async function untilExpired({ ledger, traceAgeMs, journal }: Stage): Promise<void> {
  const hasExpired = async (): Promise<boolean> => {
    for (const pattern of expiringPatterns)
      for await (const { entry } of ledger.scan({ prefix: pattern.slice(0, -1), key: "trace" }))
        if (entry.erased === undefined) return false;
    return true;
  };
  await Bun.sleep(traceAgeMs);
  await until("the traces have expired", hasExpired, patienceMs / 2, 3000).catch((error: unknown) =>
    journal.differ(String(error)),
  );
}

async function compare(
  { crowd, journal }: Stage,
  { server, store }: { server: Server; store: Store },
): Promise<Observation> {
  const { chats } = crowd;
  const ledger = clientOf([server]);
  const seen = await observe(ledger, chats);
  const words =
    store.database === undefined
      ? wordsInDirectory(server.data, chats)
      : await wordsInDatabase({ ...store.database, ledger }, chats);
  const differences = [...differencesOf(chats, seen), ...fileDifferences(chats, words)];
  journal.differ(...differences.map((text) => `${server.name}: ${text}`));
  return seen;
}

async function restore(stage: Stage): Promise<{ server: Server; store: Store }> {
  const { folder, journal, stack, backups, servers, to } = stage;
  const { database } = stage.store;
  const store = database === undefined ? stage.store : await newDatabase(database.postgres, folder);
  const server = stack.use(
    await Server.create({
      name: "restored",
      folder,
      memoryMib: stage.memoryMib,
      storeFlags: store.flags,
      journal,
    }),
  );
  await backups.verifyAndRestore(database === undefined ? ["--data", server.data] : store.flags);
  for (const running of servers) await running.stop("SIGTERM");
  await server.start({ executable: to, flags: [] });
  return { server, store };
}
