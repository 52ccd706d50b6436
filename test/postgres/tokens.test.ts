import { test } from "bun:test";
import { expectOneAdminToken, tokenFile } from "../access/admin-token.ts";
import { expectSharedTokens } from "../access/several-servers.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { describePostgres } from "./with-postgres.ts";

describePostgres("tokens", (database) => {
  test("hold on all servers of a database, which start at once", async () => {
    using folder = temporaryDirectory();
    await using held = new AsyncDisposableStack();
    const store = ["--store", await database().newDatabase(), "--key-file", `${folder.path}/key`];
    await runExecutable(["keygen", ...store]);
    const flags = [...store, "--auth", "always"];
    await expectSharedTokens(
      await Promise.all([1, 2].map(async () => held.use(await startServerProcess({ flags })))),
    );
  });

  test("three servers that start at once with --admin-token-file have one token", async () => {
    using folder = temporaryDirectory();
    await using held = new AsyncDisposableStack();
    const store = ["--store", await database().newDatabase(), "--key-file", `${folder.path}/key`];
    await runExecutable(["keygen", ...store]);
    const token = tokenFile(folder.path);
    const start = async () => held.use(await startServerProcess({ flags: [...store, ...token.flags] }));
    await expectOneAdminToken(await Promise.all([start(), start(), start()]), token, start);
  });
});
