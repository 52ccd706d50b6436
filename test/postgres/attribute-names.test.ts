import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { chatsBelow, ownNames, turnOf } from "../attributes/own-spans.ts";
import { send } from "../console/recorded-traces.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { patienceMs } from "../support/until.ts";
import { describePostgres } from "./with-postgres.ts";

describePostgres("own attribute names on one database", (database) => {
  test(
    "apply at every server and its reading threads once they are acknowledged, and in a copy",
    async () => {
      using folder = temporaryDirectory();
      const url = await database().newDatabase();
      const key = ["--key-file", `${folder.path}/key`];
      const flags = ["--store", url, ...key, "--reading-threads", "1"];
      await using one = await startServerProcess({ flags });
      await using two = await startServerProcess({ flags });
      const [a, b] = [createLedgerClient({ url: one.url }), createLedgerClient({ url: two.url })];
      const turn = { customer: "u-1", chat: "7", question: "First?" };
      await send(two.url, turnOf("shop", turn));
      expect(await chatsBelow(b, "otel/")).toHaveLength(1);

      await a.attributes.set("shop", { ...ownNames, conversation: "app.chat" });
      await send(two.url, turnOf("shop", { ...turn, question: "Second?" }));
      expect(await chatsBelow(b, "otel/")).toEqual(["shop/7 u-1: Second?", "trace u-1: First?"]);
      await a.attributes.regroup("shop");
      const regrouped = ["shop/7 u-1: First? Second?"];
      expect(await chatsBelow(b, "otel/")).toEqual(regrouped);

      for (const server of [one, two]) server.signal("SIGTERM");
      await Promise.all([one.exited, two.exited]);
      const data = `${folder.path}/copy`;
      expect(await runExecutable(["copy", "--from", url, "--to", data, ...key])).toMatchObject({ code: 0 });
      await using copy = await startServerProcess({ data });
      expect(await chatsBelow(createLedgerClient({ url: copy.url }), "otel/")).toEqual(regrouped);
    },
    4 * patienceMs,
  );
});
