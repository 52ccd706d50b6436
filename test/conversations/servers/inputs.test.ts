/** Inputs with tokens, in a cluster and on PostgreSQL. */

import { expect, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { outcome } from "../../access/guarded-server.ts";
import { untilJoined } from "../../cluster/support/healed.ts";
import { lacksPostgres, startPostgres } from "../../support/postgres-server.ts";
import { releaseTest } from "../../support/release-tier.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { traceContext } from "../erasing.ts";
import { badRelease, expectBadInput, talk, traceCalls } from "../inputs/traced-calls.ts";

test("every node of a cluster gives an input, within the rights of a token", async () => {
  const flags = ["--gossip", "127.0.0.1:0", "--replicas", "1"];
  await using first = await startServerProcess({ flags });
  const seed = /gossip.* (127\.0\.0\.1:\d+)/.exec(first.stdout())?.[1] ?? "";
  await using second = await startServerProcess({ flags: [...flags, "--join", seed] });
  const [one, other] = [createLedgerClient({ url: first.url }), createLedgerClient({ url: second.url })];
  await untilJoined([first.url, second.url]);
  const id = await traceCalls(first.url, "bad", badRelease());
  for (const client of [one, other]) await expectBadInput(client, id);

  await traceCalls(first.url, "twin", badRelease().slice(0, 2));
  for (const [at, content] of talk.slice(0, 4).entries())
    await one.append("chats/twin", "message", { role: at % 2 === 0 ? "user" : "assistant", content });
  expect(await one.input("chats/twin")).toMatchObject({
    answer: { context: "chats/twin" },
    record: { context: traceContext("twin 1") },
  });

  const readerOf = async (...contexts: string[]): Promise<LedgerClient> => {
    const { token } = await one.access.issue(
      "reader",
      contexts.map((context) => `read:${context}`),
    );
    return createLedgerClient({ url: first.url, token });
  };
  const [ofStore, ofLastTrace] = [await readerOf("chats/*"), await readerOf(id, traceContext("bad 2"))];
  expect(await outcome(ofStore.input(id))).toBe("SCOPE_MISSING");
  const place = { context: traceContext("twin 1"), sequence: 1 };
  expect(await outcome(ofStore.input(place, { conversation: "chats/twin" }))).toBe("MESSAGE_NOT_FOUND");
  expect(await ofStore.input("chats/twin")).toMatchObject({
    missing: { cause: expect.stringContaining("this token may not read") },
    instructions: "",
  });
  expect(JSON.stringify(await ofLastTrace.input(id))).not.toMatch(/4711|Ask for the number/);
});

releaseTest.skipIf(lacksPostgres)("a server on PostgreSQL gives an input (needs postgres)", async () => {
  await using postgres = await startPostgres();
  await using server = await startServerProcess({ flags: ["--store", await postgres.newDatabase()] });
  await expectBadInput(
    createLedgerClient({ url: server.url }),
    await traceCalls(server.url, "bad", badRelease()),
  );
});
