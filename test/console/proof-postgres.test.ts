import { expect, test } from "bun:test";
import { type CheckpointMemory, checkWindow, type LogSource } from "../../console/proof/check-window.ts";
import { pageHasher } from "../../console/proof/hasher.ts";
import { keysIn } from "../../console/proof/keys.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { erasureKey } from "../../src/core/erasure.ts";
import { hex } from "../../src/core/hex.ts";
import { describePostgres } from "../postgres/with-postgres.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startServerProcess } from "../support/server-process.ts";
import { patienceMs } from "../support/until.ts";

describePostgres("proofs from two servers in turn", (database) => {
  test(
    "match while both append and erase",
    async () => {
      using folder = temporaryDirectory();
      const flags = ["--store", await database().newDatabase(), "--key-file", `${folder.path}/key`];
      await using one = await startServerProcess({ flags });
      await using two = await startServerProcess({ flags });
      let turn = 0;
      const url = (): string => ((turn += 1) % 2 === 0 ? one : two).url;
      const any = (): ReturnType<typeof createLedgerClient> => createLedgerClient({ url: url() });
      const source: LogSource = {
        checkpoint: async () => (await any().integrity.checkpoint({ contextId: "c" })).checkpoint,
        tile: async (path) => await (await fetch(`${url()}/tlog/contexts/${path}`)).bytes(),
        erasures: (after, limit) => any().get("c", { key: erasureKey, after, limit }),
      };
      let known: ReturnType<CheckpointMemory["all"]> = [];
      const memory: CheckpointMemory = {
        all: () => known,
        keep: (kept) => (known = [{ ...kept, root: hex(kept.root) }]),
      };
      const hasher = await pageHasher();
      const parts = { contextId: "c", keys: keysIn(one.stdout(), hasher), source, memory, hasher };
      const kinds = new Set<string>();
      const check = async (): Promise<void> =>
        await checkWindow(await any().last("c", { limit: 200 }), {
          ...parts,
          settle: (_, { kind }) => kinds.add(kind),
        });
      const batch = Array.from({ length: 30 }, () => ({ key: "facts", payload: "hello" }));
      await any().appendBatch("c", batch);
      for (let round = 1; round <= 25; round += 1)
        await Promise.all([any().appendBatch("c", batch), any().erase("c", round), check()]);
      await any().erase("c", "all");
      await check();
      expect(kinds).toEqual(new Set(["signed", "erased"]));
    },
    4 * patienceMs,
  );
});
