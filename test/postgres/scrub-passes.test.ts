import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { scrape } from "../support/scrape.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { describePostgres, openAt } from "./with-postgres.ts";

describePostgres("the scrub on PostgreSQL", (database) => {
  test("stores the beginning, the place and the end of a pass", async () => {
    await using opened = await openAt(await database().newDatabase());
    const passes = opened.postgres.scrubPasses;
    const someMs = expect.any(Number) as number;
    expect(await passes.last()).toEqual({
      beganMsAgo: undefined,
      verifiedThrough: undefined,
      endedMsAgo: undefined,
    });
    await passes.begin();
    expect(await passes.last()).toEqual({ beganMsAgo: someMs, verifiedThrough: "", endedMsAgo: undefined });
    await passes.advance("chats/ü");
    expect((await passes.last()).verifiedThrough).toBe("chats/ü");
    await passes.end({ counts: true });
    expect(await passes.last()).toEqual({
      beganMsAgo: someMs,
      verifiedThrough: undefined,
      endedMsAgo: someMs,
    });
  });

  test("rests across a restart, unless it is given a rate", async () => {
    using folder = temporaryDirectory();
    const flags = ["--store", await database().newDatabase(), "--key-file", `${folder.path}/key`];
    {
      await using filled = await startServerProcess({ flags: [...flags, "--scrub-rate", "0"] });
      const entries = Array.from({ length: 20 }, () => ({ key: "k", payload: "hello" }));
      await createLedgerClient({ url: filled.url }).appendBatch("c", entries);
    }
    const passesAtFirstAge = async (...more: string[]): Promise<number> => {
      await using server: ServerProcess = await startServerProcess({ flags: [...flags, ...more] });
      await until("it knows of a pass", async () =>
        /^converge_ledger_scrub_last_pass_age_seconds \d/m.test(
          await (await fetch(`${server.url}/metrics`)).text(),
        ),
      );
      return (await scrape(server.url)).value("converge_ledger_scrub_passes_total");
    };
    expect([
      await passesAtFirstAge(),
      await passesAtFirstAge(),
      await passesAtFirstAge("--scrub-rate", "1000"),
    ]).toEqual([1, 0, 1]);
  });
});
