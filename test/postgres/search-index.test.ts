import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { decodeManifest } from "../../src/indexes/derived/manifest.ts";
import { Header } from "../../src/indexes/search/segments/format/header.ts";
import { send } from "../console/recorded-traces.ts";
import { PhotoChat } from "../conversations/photo-chats.ts";
import { caughtUp, segmentsWithWord, storedRows } from "../derived/stored-words.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { hasher } from "../support/ledger-world.ts";
import { startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { describePostgres } from "./with-postgres.ts";

describePostgres("the search index of two servers", (database) => {
  test("has the entries of both, and loses those that a server with --index none erases", async () => {
    using folder = temporaryDirectory();
    const url = await database().newDatabase();
    const flags = ["--store", url, "--key-file", `${folder.path}/key`];
    await using one = await startServerProcess({ flags });
    const a = createLedgerClient({ url: one.url });
    await a.append("c", "k", "zanzibar");
    await caughtUp(one.url, 1);
    await using two = await startServerProcess({ flags: [...flags, "--index", "none"] });
    const b = createLedgerClient({ url: two.url });
    await b.append("c", "k", "harmless");
    await caughtUp(two.url, 2);
    const holders = async (word: string): Promise<number> => {
      const [[manifest] = []] = await database().sql(
        "SELECT manifest FROM ledger.index_state WHERE name = 'search'",
        url,
      );
      const rows = storedRows(
        await database().sql("SELECT segment, number, bytes FROM ledger.index_row", url),
      );
      const seed = decodeManifest(manifest as Uint8Array, hasher)?.seed ?? 0;
      return (await segmentsWithWord(rows, [seed], word)).length;
    };
    expect(await holders("zanzibar")).toBe(1);

    expect((await b.erase("c", 1)).pending).toEqual([]);
    expect([await holders("zanzibar"), await holders("harmless")]).toEqual([0, 1]);
    await a.append("c", "k", "harmless too");
    for (const client of [a, b]) {
      const { hits, complete } = await client.search("zanzibar harmless");
      expect([complete, hits.length]).toEqual([true, 2]);
    }
    await caughtUp(one.url, 2);
  });

  test("has no deltas until a shared value keeps older servers out, and erases their bases", async () => {
    using folder = temporaryDirectory();
    const url = await database().newDatabase();
    await using server = await startServerProcess({
      flags: ["--store", url, "--key-file", `${folder.path}/key`],
    });
    const client = createLedgerClient({ url: server.url });
    const text = Array.from({ length: 2000 }, (_, word) => word).join(" ");
    const appendVersions = (contextId: string): Promise<unknown> =>
      client.appendBatch(
        contextId,
        [`${text} zanzibar`, `${text} more words`].map((payload) => ({ key: "k", payload })),
      );
    const deltas = async (): Promise<number> =>
      (await database().sql("SELECT bytes FROM ledger.index_row WHERE number = 0", url))
        .map(([bytes]) => Header.parse(bytes as Uint8Array)?.deltas.count ?? 0)
        .reduce((sum, count) => sum + count, 0);
    await appendVersions("before");
    await caughtUp(server.url, 2);
    expect(await deltas()).toBe(0);

    await send(server.url, new PhotoChat("owner").next("photo"));
    await appendVersions("after");
    await until("the second version is a delta", async () => (await deltas()) === 1);
    await client.erase("after", 1);
    const found = async (word: string): Promise<string[]> =>
      (await client.search(word, { context: "after" })).hits.map(({ entry }) => String(entry.sequence));
    expect([await deltas(), await found("zanzibar"), await found("1999")]).toEqual([0, [], ["2"]]);
  });
});
