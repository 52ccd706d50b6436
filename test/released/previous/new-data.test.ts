// A ledger of 0.5.0 is upgraded, gets the new kinds of data, goes back, and is upgraded again.
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { bodyOf, type Target } from "../../../scripts/record-release/calls.ts";
import {
  configureService,
  labelledChatOf,
  labelledTurn,
} from "../../../scripts/record-release/labelled-chats.ts";
import { type Release, stop } from "../../../scripts/record-release/release.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { entriesWith } from "../../conversations/erasing.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import type { ServerProcess } from "../../support/server-process.ts";
import { patienceMs } from "../../support/until.ts";
import { beforeLabels } from "./before-labels.ts";
import { addNewData, expectNewData, expectStoredChat, untilFound } from "./new-data.ts";
import { current } from "./releases.ts";
import { describeWaysBack, type Storage } from "./ways-back.ts";

setDefaultTimeout(10 * patienceMs);

const { release: previous, isLacking, needs } = beforeLabels;
const [kept, erasedByOld, erasedByNew] = ["customer-1", "customer-2", "customer-3"];
const customers = [kept, erasedByOld, erasedByNew];

async function stopCleanly(server: ServerProcess): Promise<void> {
  await stop(server);
  expect(server.stderr()).not.toMatch(/"level":"error"|damaged/);
}

async function whileServing(
  release: Release,
  storage: Storage,
  work: (server: ServerProcess) => Promise<void>,
): Promise<void> {
  await using server = await release.serve(storage.data, storage.storeFlags);
  await work(server);
  await stopCleanly(server);
  await release.run(["verify", ...storage.verifyFlags]);
}

async function sendFirstTurns(server: Target): Promise<void> {
  for (const customer of customers) await bodyOf(server, labelledTurn(customer, 1));
  await expectOldList(server, [], customers.length);
}

/** Release 0.5.0 lists a stored chat with its user, and each trace with own attribute names alone. */
async function expectOldList({ url }: Target, users: readonly string[], traces: number): Promise<void> {
  const { conversations, gaps } = await createLedgerClient({ url }).conversations({ byId: true });
  expect([...conversations.map(({ id, user }) => [id, user]), ...gaps]).toEqual([
    ...users.map((user) => [`chats/${user}/trip`, user]),
    ...Array.from({ length: traces }, () => [expect.stringMatching(/^otel\/traces\//), ""]),
  ]);
}

async function entriesOf({ url }: Target, customer: string): Promise<number> {
  return await entriesWith(createLedgerClient({ url }), ` of ${customer}`);
}

/** As docs/upgrade.md warns, it leaves the two traces that have the user and the chat under own names. */
async function eraseWithPrevious(server: Target, customer: string): Promise<void> {
  await previous.run(["erase", "--user", customer, "--yes"], server);
  await previous.run(["erase", "--conversation", labelledChatOf(customer), "--yes"], server);
  expect(await entriesOf(server, customer)).toBe(2);
}

async function eraseWithCurrent(server: Target, customer: string): Promise<void> {
  await current.run(["erase", "--user", customer, "--yes"], server);
  expect(await entriesOf(server, customer)).toBe(0);
}

describeWaysBack("the new kinds of data", {
  backTo: beforeLabels,

  async write(storage, _folder, backUp) {
    await whileServing(previous, storage, sendFirstTurns);
    await whileServing(current, storage, async (server) => {
      await configureService(current, server);
      for (const customer of customers) await addNewData(server, customer);
      await expectNewData(server, customers);
      await eraseWithCurrent(server, erasedByNew);
      await backUp(server);
    });
  },

  tests(ledger) {
    test("it lists, finds and loads them, and erases a customer", () =>
      whileServing(previous, ledger().storage, async (server) => {
        expect(await entriesOf(server, erasedByNew)).toBe(0);
        await expectOldList(server, [kept, erasedByOld], 4);
        await untilFound(server, [kept, erasedByOld]);
        await expectStoredChat(server, kept);
        await eraseWithPrevious(server, erasedByOld);
        await expectOldList(server, [kept], 4);
      }));

    test("another upgrade brings back the rest, and a repeated erasure leaves nothing", async () => {
      const { storage } = ledger();
      await whileServing(current, storage, async (server) => {
        await eraseWithCurrent(server, erasedByOld);
        await expectNewData(server, [kept]);
        // PostgreSQL keeps dead rows until then.
        await current.run(["compact"], server);
      });
      expect(await storage.catalogFilesHave(`Trip of ${kept}`)).toBe(true);
      for (const customer of [erasedByOld, erasedByNew])
        expect(await storage.catalogFilesHave(` of ${customer}`)).toBe(false);
    });
  },
});

describe.skipIf(isLacking)(`${previous.version} beside this checkout ${needs}`, () => {
  describePostgres("on one database", (postgres) => {
    test("each serves and erases the new kinds of data", async () => {
      using folder = temporaryDirectory();
      const [store, keyFile] = [
        ["--store", await postgres().newDatabase()],
        ["--key-file", `${folder.path}/node.key`],
      ];
      await previous.run(["keygen", ...keyFile]);
      await using old = await previous.serve(`${folder.path}/old`, [...store, ...keyFile]);
      await sendFirstTurns(old);
      await using upgraded = await current.serve(`${folder.path}/new`, [...store, ...keyFile]);
      await configureService(current, upgraded);
      for (const customer of customers) await addNewData(upgraded, customer);
      await expectNewData(upgraded, customers);
      await expectOldList(old, customers, 6);
      await expectStoredChat(old, kept);

      await eraseWithCurrent(upgraded, erasedByNew);
      await expectOldList(old, [kept, erasedByOld], 4);
      await eraseWithPrevious(old, erasedByOld);
      await eraseWithCurrent(upgraded, erasedByOld);
      await expectNewData(upgraded, [kept]);
      await untilFound(old, [kept]);

      await stopCleanly(old);
      await expectNewData(upgraded, [kept]);
      await stopCleanly(upgraded);
      for (const release of [previous, current]) await release.run(["verify", ...store]);
    });
  });
});
