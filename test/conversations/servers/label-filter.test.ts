/** The filter `label` at whole servers: with tenants, after an erasure, in a cluster and on PostgreSQL. */

import { expect, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { clientOf, startGuarded } from "../../access/guarded-server.ts";
import { untilJoined } from "../../cluster/support/healed.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { releaseTest } from "../../support/release-tier.ts";
import { startServerProcess } from "../../support/server-process.ts";
import {
  longChat,
  spanOfTurn,
  stagingChat,
  storeLabelledChats,
  storeSpans,
} from "../../usage/labelled-chats.ts";

/** Returns what each question knows of release 1.5. */
async function answersOf(client: LedgerClient): Promise<object> {
  const label = "release=1.5";
  const { conversations } = await client.conversations({ label });
  const { labels } = await client.countConversations();
  const { totals } = await client.usage({ label });
  const { comparison } = await client.usage({ label, compareBy: "environment" });
  const { hits } = await client.search({ label, text: "toaster hot" });
  return {
    listed: conversations.map(({ id }) => id).toSorted(),
    environments: labels.find(({ name }) => name === "environment")?.values,
    tokens: totals.inputTokens,
    compared: comparison?.values.map(({ value }) => value).toSorted(),
    thumbsUp: totals.outcomes?.thumbsUp,
    found: [...new Set(hits.map(({ conversation }) => conversation ?? ""))].toSorted(),
  };
}

const both = [longChat, stagingChat];
const whole = {
  listed: both,
  environments: ["production", "staging"],
  compared: ["production", "staging"],
  tokens: 500,
  thumbsUp: 1,
  found: both,
};

async function eraseStaging(firstUrl: string, lastUrl = firstUrl): Promise<void> {
  const [first, last] = [createLedgerClient({ url: firstUrl }), createLedgerClient({ url: lastUrl })];
  await storeLabelledChats(first);
  for (const client of [first, last]) expect(await answersOf(client)).toEqual(whole);
  await (
    await fetch(`${lastUrl}/v1/conversations/${encodeURIComponent(stagingChat)}`, { method: "DELETE" })
  ).text();
  const left = {
    listed: [longChat],
    environments: ["production"],
    compared: ["production"],
    tokens: 200,
    thumbsUp: 1,
    found: [longChat],
  };
  for (const client of [first, last]) expect(await answersOf(client)).toEqual(left);
}

test("an erasure takes the labels of a chat out of every answer", async () => {
  await using server = await startServerProcess();
  await eraseStaging(server.url);
});

releaseTest("so it is at every node of a cluster", async () => {
  const flags = ["--gossip", "127.0.0.1:0", "--replicas", "1"];
  await using first = await startServerProcess({ flags });
  const seed = /gossip.* (127\.0\.0\.1:\d+)/.exec(first.stdout())?.[1] ?? "";
  await using second = await startServerProcess({ flags: [...flags, "--join", seed] });
  await untilJoined([first.url, second.url]);
  await eraseStaging(first.url, second.url);
});

describePostgres("on PostgreSQL", (postgres) => {
  test("so it is at each of two servers", async () => {
    using directory = temporaryDirectory();
    const flags = ["--store", await postgres().newDatabase(), "--key-file", `${directory.path}/key`];
    await using first = await startServerProcess({ flags });
    await using second = await startServerProcess({ flags });
    await eraseStaging(first.url, second.url);
  });
});

test("a token learns nothing of the labels of another tenant", async () => {
  await using server = await startGuarded();
  await storeLabelledChats(server.admin);
  const turn = { session: "chat", environment: "private", release: "1.5", talk: ["Is it hot?", "Yes."] };
  await storeSpans(server.admin, [spanOfTurn(turn, 9)], "other/");
  expect(await answersOf(clientOf(server, await server.issue("read:otel/*")))).toEqual(whole);
  expect(await answersOf(server.admin)).toMatchObject({ tokens: 1400 });
});
