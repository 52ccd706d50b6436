import { setDefaultTimeout, test } from "bun:test";
import { expectSeparateAppends, startLimited } from "../rpc/append-many-checks.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { patienceMs } from "../support/until.ts";
import { describePostgres } from "./with-postgres.ts";

setDefaultTimeout(2 * patienceMs);

describePostgres("servers on one database", (database) => {
  test("apply scopes and totals to each append of an AppendMany", async () => {
    using folder = temporaryDirectory();
    const store = { store: await database().newDatabase(), keyFile: `${folder.path}/key` };
    await using first = await startLimited(store);
    await using second = await startLimited(store);
    await expectSeparateAppends(first, second);
  });
});
