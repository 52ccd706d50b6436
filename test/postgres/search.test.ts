import { setDefaultTimeout, test } from "bun:test";
import { expectChatsFound } from "../search/finding-chats.ts";
import { expectOverview, expectOverviewOfTenant } from "../search/overview/overview-checks.ts";
import {
  expectCurrentVersions,
  expectErasedEntriesGone,
  expectSearchByConversation,
  expectTenantsApart,
  expectWordsAndFilters,
} from "../search/search-checks.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { describePostgres } from "./with-postgres.ts";

setDefaultTimeout(2 * patienceMs);

const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);

describePostgres("servers on one database", (database) => {
  test("find chats by what was said before instructions, and by amounts, addresses and notes", async () => {
    using folder = temporaryDirectory();
    const store = { store: await database().newDatabase(), keyFile: `${folder.path}/key` };
    await using server = await startInProcessServer(workerUrl, store);
    await expectChatsFound(server.url);
  });

  test("find at once what another has appended, and nothing that it has erased", async () => {
    using folder = temporaryDirectory();
    const store = { store: await database().newDatabase(), keyFile: `${folder.path}/key` };
    await using first = await startInProcessServer(workerUrl, store);
    await using second = await startInProcessServer(workerUrl, store);
    await expectWordsAndFilters({ writeUrl: first.url, searchUrl: second.url });
    await expectCurrentVersions({ writeUrl: first.url, searchUrl: second.url });
    await expectErasedEntriesGone({ writeUrl: second.url, searchUrl: first.url });
    await expectTenantsApart({ writeUrl: first.url, searchUrl: second.url });
    await expectOverview({ writeUrl: first.url, searchUrl: second.url });
    await expectOverviewOfTenant({ writeUrl: first.url, searchUrl: second.url });
    await expectSearchByConversation({ writeUrl: first.url, searchUrl: second.url });
  });
});
