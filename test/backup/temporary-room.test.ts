/** Shared values pass through temporary files, for which a container may have little room or none. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { photoNamed } from "../store/repeating-rows.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { canMount, mountTmpfs } from "../store/tmpfs.ts";
import { startServerProcess } from "../support/server-process.ts";
import { patienceMs } from "../support/until.ts";
import { contentsOf, succeeds } from "./backup-world.ts";

setDefaultTimeout(6 * patienceMs);

test.skipIf(!canMount)("a restore needs no room under TMPDIR", async () => {
  using folder = temporaryDirectory();
  using tiny = mountTmpfs(256) ?? expect.unreachable();
  const [place, data] = [`${folder.path}/place`, `${folder.path}/restored`];
  await using server = await startServerProcess();
  const client = createLedgerClient({ url: server.url });
  for (const turn of [0, 1])
    for (let chat = 0; chat < 16; chat += 1)
      await client.append(`trace-${turn}-${chat}`, "span", photoNamed(`${chat}`, 1_000_000));
  await succeeds(["backup", place, "--url", server.url], { TMPDIR: tiny.path });
  await succeeds(["restore", place, "--data", data], { TMPDIR: tiny.path });
  await using restored = await startServerProcess({ data });
  expect(await contentsOf(restored.url)).toEqual(await contentsOf(server.url));
});
