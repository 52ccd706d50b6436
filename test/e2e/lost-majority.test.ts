/** Two of three executables lose their disks for good: the third goes on with what it has, and the two get copies of it. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { rmSync } from "node:fs";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { fetchClient } from "../support/fetch-client.ts";
import { freePort } from "../support/free-port.ts";
import { Journal } from "../support/journal.ts";
import { scrape } from "../support/scrape.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

setDefaultTimeout(6 * patienceMs);

test("contexts go on with the copies that are left, once the others are known to be lost", async () => {
  using folder = temporaryDirectory();
  const places = new Map<string, string>();
  const start = async (name: string, ...more: readonly string[]): Promise<ServerProcess> => {
    const address = places.get(name) ?? `127.0.0.1:${await freePort()}`;
    places.set(name, address);
    const gossip = ["--gossip", address, "--gossip-timing", "local"];
    const flags = ["--node-name", name, ...gossip, ...more];
    return await startServerProcess({ data: `${folder.path}/${name}`, flags });
  };
  await using a = await start("a");
  const join = ["--join", places.get("a") ?? ""];
  const journal = new Journal();
  const client = fetchClient(a.url);
  const appendToAll = async (): Promise<void> => {
    for (let context = 0; context < 20; context += 1) {
      const before = journal.acknowledgedCount;
      const isOver = (): boolean => journal.acknowledgedCount > before;
      await journal.appendThroughFailures(client, `context ${context}`, isOver);
    }
  };
  {
    await using b = await start("b", ...join);
    await using c = await start("c", ...join);
    await appendToAll();
    // The other two make a majority without it.
    await until("the first node has every entry", async () => {
      return (await scrape(a.url)).value("converge_ledger_entries") >= journal.acknowledgedCount;
    });
    await b.kill();
    await c.kill();
  }
  for (const name of ["b", "c"]) rmSync(`${folder.path}/${name}`, { recursive: true });

  // Whoever comes with the name and the address of one that is dead, and without its disk, takes its place.
  await using bAgain = await start("b", ...join);
  await using cAgain = await start("c", ...join);
  await appendToAll();
  for (const server of [a, bAgain, cAgain])
    await journal.verify(fetchClient(server.url), { fromBeginning: true });
  expect(journal.contexts).toHaveLength(20);
});
