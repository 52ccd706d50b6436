/** A ledger of the previous release is upgraded, gets new data, goes back, and is upgraded again. Each release erases on the way. */

import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { bodyOf, type Target } from "../../../scripts/record-release/calls.ts";
import {
  configureService,
  labelledChatOf,
  labelledTurn,
} from "../../../scripts/record-release/labelled-chats.ts";
import type { Release } from "../../../scripts/record-release/release.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { tokenFile } from "../../access/admin-token.ts";
import { storedChat, textsOf } from "../../adapters/ai-sdk/chats/stored-chat.ts";
import { importFrom } from "../../adapters/released/scenario.ts";
import { entriesWith } from "../../conversations/erasing.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { patienceMs, until } from "../../support/until.ts";
import { Installation, type Layout, oneDirectory, threeNodes, twoServersOn } from "./installation.ts";
import { current, lacksPrevious, needsPrevious, previous } from "./releases.ts";

setDefaultTimeout(20 * patienceMs);

const [kept, erasedInUpgrade, erasedByNew, erasedOnWayBack] = ["ann", "bea", "cem", "dov"];
const [original, loaded] = ["notes/original", "notes/loaded"];
const toolCause = "the gateway timed out";
const questionOf = (customer: string): string => `Where is the house of ${customer}?`;

/** What every server must answer. */
interface Contents {
  readonly customers: Set<string>;
  readonly erased: string[];
  /** The ids of each customer's stored chats, in order. */
  readonly chats: string[];
  /** The contexts that have `notes`. */
  readonly noteContexts: string[];
}

/** Several blocks that compress. */
const notes = Array.from({ length: 150 }, (_, at) => `Note ${at} says that the fern is dry. `.repeat(20));

async function addOldData(server: Target, { customers, chats, noteContexts }: Contents): Promise<void> {
  const { url } = server;
  await configureService(previous, server);
  for (const userId of customers) {
    await storedChat({ url, userId }, { id: "early" }).say(questionOf(userId), "In the south.");
    // An exporter would repeat it too, if a node of a busy cluster is slow to answer.
    await until("the trace is stored", () => bodyOf(server, labelledTurn(userId, 1)).then(() => true));
  }
  const entries = notes.map((payload) => ({ key: "note", payload }));
  await createLedgerClient({ url }).appendBatch(original, entries);
  chats.push("early");
  noteContexts.push(original);
}

/** A moved chat with the cause of a failed tool for each customer, and a compressed load. */
async function addNewData(server: Target, { customers, chats, noteContexts }: Contents): Promise<void> {
  const { url } = server;
  for (const userId of customers) {
    const guest = storedChat({ url, userId: `guest-${userId}` }, { id: "moved" });
    guest.assistant.willReply([{ tool: "broken", input: {} }], ["In the south."]);
    await (await guest.open()).sendMessage({ text: questionOf(userId) });
    await guest.store.move(guest.id, storedChat({ url, userId }).store);
  }
  using folder = temporaryDirectory();
  await current.run(["snapshot", original, "-o", `${folder.path}/notes`], server);
  await current.run(["load", loaded, `${folder.path}/notes`], server);
  chats.push("moved");
  noteContexts.push(loaded);
}

async function erase(release: Release, server: Target, contents: Contents, customer: string): Promise<void> {
  await release.run(["erase", "--user", customer, "--yes"], server);
  contents.customers.delete(customer);
  contents.erased.push(customer);
}

async function untilEqual(what: string, ask: () => Promise<unknown>, expected: unknown): Promise<void> {
  const isEqual = async (): Promise<true> => {
    expect(await ask()).toEqual(expected);
    return true;
  };
  await until(what, isEqual, 2 * patienceMs, 100);
}

async function expectServed(server: Target, contents: Contents): Promise<void> {
  const { customers, erased, chats, noteContexts } = contents;
  const client = createLedgerClient({ url: server.url });
  const stored = [...customers].flatMap((customer) => chats.map((id) => `chats/${customer}/${id}`));
  const listed = async (): Promise<string[]> => {
    const { conversations, gaps } = await client.conversations({ byId: true });
    return [...conversations.map(({ id }) => id), ...gaps];
  };
  await untilEqual("the list is right", listed, [...stored, ...[...customers].map(labelledChatOf)]);
  const found = async (): Promise<Set<string>> => {
    const path = "/v1/search?prefix=chats/&q=house&limit=100";
    const { hits } = await bodyOf<{ hits: { context: string }[] }>(server, { path });
    return new Set(hits.map(({ context }) => context));
  };
  await untilEqual("search finds the chats", found, new Set(stored));

  for (const { checkout } of [previous, current]) {
    const { createChatStore } = await importFrom(checkout, "adapters/ai-sdk");
    const store = createChatStore({ url: server.url, userId: kept });
    for (const id of chats)
      expect(textsOf(await store.load(id))).toEqual([questionOf(kept), "In the south."]);
  }
  for (const contextId of noteContexts)
    expect(await Array.fromAsync(client.get(contextId), (entry) => entry.text())).toEqual(notes);
  for (const customer of erased) expect(await entriesWith(client, ` of ${customer}`)).toBe(0);
}

async function goThereAndBack(layout: Layout, folder: string): Promise<void> {
  const customers = new Set([kept, erasedInUpgrade, erasedByNew, erasedOnWayBack]);
  const contents: Contents = { customers, erased: [], chats: [], noteContexts: [] };
  const token = tokenFile(folder);
  const serveFlags = ["--admin-token-file", token.path, "--log-reads"];
  await using installation = new Installation(layout);
  const first = (): Target => ({ url: installation.servers[0]?.url ?? "" });
  const expectAllServe = async (): Promise<void> => {
    for (const server of installation.servers) await expectServed(server, contents);
  };
  /** The first server that has the release erases the customer, while any others have the other release. */
  const changeTo = async (release: Release, customer?: string): Promise<void> => {
    for await (const server of installation.install(release, serveFlags)) {
      if (customer !== undefined && customers.has(customer)) await erase(release, server, contents, customer);
      await expectAllServe();
    }
    for (const server of installation.servers)
      await until("it knows the token", async () =>
        (await release.run(["token", "ls"], { url: server.url, token: token.text })).includes(token.id),
      );
  };

  await installation.start(previous);
  await addOldData(first(), contents);
  await expectAllServe();

  await changeTo(current, erasedInUpgrade);
  await addNewData(first(), contents);
  await erase(current, first(), contents, erasedByNew);
  for (const server of installation.servers) await current.run(["compact"], server);
  await expectAllServe();

  await changeTo(previous, erasedOnWayBack);

  await changeTo(current);
  expect(await current.run(["show", `chats/${kept}/moved`], first())).toContain(toolCause);
  await installation.stop();
  for (const flags of layout.verifyFlags)
    for (const release of [previous, current]) await release.run(["verify", ...flags]);
}

describe.skipIf(lacksPrevious)(`from ${previous.version}, back, and up again ${needsPrevious}`, () => {
  test("in a data directory", async () => {
    using folder = temporaryDirectory();
    await goThereAndBack(oneDirectory(folder.path), folder.path);
  });

  describePostgres("on a database", (postgres) => {
    test("with two servers", async () => {
      using folder = temporaryDirectory();
      const keyFile = `${folder.path}/node.key`;
      await previous.run(["keygen", "--key-file", keyFile]);
      await goThereAndBack(twoServersOn(await postgres().newDatabase(), keyFile, folder.path), folder.path);
    });
  });

  test("with three nodes", async () => {
    using folder = temporaryDirectory();
    await goThereAndBack(await threeNodes(folder.path), folder.path);
  });
});
