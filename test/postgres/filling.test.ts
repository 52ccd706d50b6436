/**
 * A database that `restore` or `copy` fills: in a later generation, and across a failover.
 *
 * @module
 */

import { describe, expect, test } from "bun:test";
import { emptyRoot } from "../../src/core/merkle/tree-profile.ts";
import { openTarget, type Target } from "../../src/record/copy/places.ts";
import { nodeLogId } from "../../src/record/ledger/store-port.ts";
import { workerUrl } from "../store/sample-rows.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { hasher } from "../support/ledger-world.ts";
import { lacksPostgres } from "../support/postgres-server.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { lacksPgBouncer, startPgBouncer } from "./pgbouncer.ts";
import { startPair, untilReplicated } from "./standby-pair.ts";
import { describePostgres } from "./with-postgres.ts";

async function beginFilling(url: string): Promise<Target> {
  const target = await openTarget(url, { env: {}, passwordFile: undefined, workerUrl });
  await target.begin(new Uint8Array(16).fill(7), []);
  return target;
}

async function signIn({ store }: Target, generation: number): Promise<void> {
  const signed = [{ contextId: nodeLogId, generation, size: 0, root: emptyRoot(hasher) }];
  await store.commit({ rows: [], heads: [], signed });
}

async function succeed(...args: string[]): Promise<string> {
  const ended = await runExecutable(args);
  expect(ended).toMatchObject({ code: 0, stderr: expect.not.stringContaining("failed over") });
  return ended.stdout;
}

describePostgres("filling a database", (database) => {
  test("erases in each generation that it has copied, also after a restart of the database", async () => {
    await using target = await beginFilling(await database().newDatabase());
    for (const generation of [2000, 3000, 4000]) {
      await signIn(target, generation);
      await target.store.erase([]);
    }
    await database().stop("fast");
    await database().start();
    await target.store.erase([]);
    await target.finish();
    expect(await target.isUnfinished()).toBe(false);
  });

  test("restore and copy repeat an erasure of a ledger in a later generation", async () => {
    using folder = temporaryDirectory();
    const [data, backup, removals] = [`${folder.path}/data`, `${folder.path}/backup`, `${folder.path}/gone`];
    const [restored, copied] = [await database().newDatabase(), await database().newDatabase()];
    const key = ["--key-file", `${data}/node.key`];
    {
      await using server = await startServerProcess({ data });
      for (const word of ["secret", "quince"])
        await succeed("append", "notes", "k", word, "--url", server.url);
    }
    await succeed("copy", "--from", data, "--to", copied, "--keep-source");
    await succeed("keygen", "--restored", "--data", data);
    {
      await using server = await startServerProcess({ data });
      await succeed("backup", backup, "--url", server.url);
      await succeed("erase", "notes@1", "--yes", "--url", server.url);
      await Bun.write(removals, await succeed("removals", "--url", server.url));
    }
    await succeed("restore", backup, "--store", restored, ...key, "--removals-from", removals);
    await succeed("copy", "--from", data, "--to", copied);
    for (const url of [restored, copied]) {
      await using server = await startServerProcess({ flags: ["--store", url, ...key] });
      const stored = await succeed("dump", "--prefix", "notes", "--url", server.url);
      expect(stored.match(/secret|quince/g)).toEqual(["quince"]);
    }
  });
});

describe.skipIf(lacksPostgres)("filling a database that fails over (needs postgresql)", () => {
  test.each([
    ["a commit", (target: Target) => signIn(target, 2000)],
    ["an erasure", (target: Target) => target.store.erase([])],
  ])("does not finish without %s, and finishes at the next attempt", async (_, write) => {
    await using pair = await startPair();
    await using target = await beginFilling(pair.url);
    await untilReplicated(pair);
    await pair.standby.set("primary_conninfo", "");
    await write(target);
    await pair.primary.stop();
    await pair.standby.promote();
    const refusals = [target.finish(), target.store.erase([])].map((call) => call.catch(String));
    for (const refusal of await Promise.all(refusals))
      expect(refusal).toMatch(/failed over.*run the command again/);
    expect(await pair.standby.sql("SELECT is_copying FROM ledger.ledger", pair.url)).toEqual([[true]]);

    await using again = await beginFilling(pair.url);
    await write(again);
    await again.finish();
    expect(await again.isUnfinished()).toBe(false);
  });

  test("names the failover if the standby lacks even the beginning", async () => {
    await using pair = await startPair();
    await untilReplicated(pair);
    await pair.standby.set("primary_conninfo", "");
    await using target = await beginFilling(pair.url);
    await pair.primary.stop();
    await pair.standby.promote();
    expect(await target.requireIntact().catch(String)).toContain("failed over");
  });

  test.skipIf(lacksPgBouncer)(
    "does not finish if a pooler hides the failover (needs pgbouncer)",
    async () => {
      await using pair = await startPair();
      await using pooler = await startPgBouncer(await pair.primary.newDatabase());
      await using target = await beginFilling(pooler.url);
      await untilReplicated(pair);
      await pair.standby.promote();
      await target.store.erase([]);
      await pooler.leadTo(pair.standby.port);
      expect(await target.finish().catch(String)).toContain("failed over");
    },
  );

  test("goes on if the standby was synchronous", async () => {
    await using pair = await startPair();
    await pair.primary.set("synchronous_standby_names", "*");
    await using target = await beginFilling(pair.url);
    await signIn(target, 2000);
    await pair.primary.stop();
    await pair.standby.promote();
    await target.store.erase([]);
    await target.finish();
    expect(await target.isUnfinished()).toBe(false);
  });
});
