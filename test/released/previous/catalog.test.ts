// The previous release appends and erases where this checkout has built the catalog.
import { expect, test } from "bun:test";
import type { Target } from "../../../scripts/record-release/calls.ts";
import { entry } from "../../../scripts/record-release/content.ts";
import { append } from "../../../scripts/record-release/fill.ts";
import { type Release, stop } from "../../../scripts/record-release/release.ts";
import { current, previous } from "./releases.ts";
import { describeWaysBack, type Storage } from "./ways-back.ts";

async function whileServing(
  release: Release,
  storage: Storage,
  work: (server: Target) => Promise<unknown>,
): Promise<void> {
  await using server = await release.serve(storage.data, storage.storeFlags);
  await work(server);
  await stop(server);
  expect(server.stderr()).not.toMatch(/"level":"error"|damaged/);
  await release.run(["verify", ...storage.verifyFlags]);
}

async function ask(server: Target, topic: string): Promise<void> {
  const message = { role: "user", content: `Where is my ${topic}?`, user_id: `owner-of-${topic}` };
  await append(server, `app/chats/${topic}`, [entry("message", JSON.stringify(message))]);
}

async function expectTopics(server: Target, topics: readonly string[]): Promise<void> {
  const list = await current.run(["conversations", "app/", "--json"], server);
  expect(new Set(list.match(/(?<=Where is my )\w+/g))).toEqual(new Set(topics));
}

describeWaysBack("the catalog", {
  write: (storage, _folder, backUp) =>
    whileServing(current, storage, async (server) => {
      for (const topic of ["parcel", "refund"]) await ask(server, topic);
      await expectTopics(server, ["parcel", "refund"]);
      await backUp(server);
    }),

  tests(ledger) {
    test("its appends are listed after another upgrade", async () => {
      const { storage } = ledger();
      await whileServing(previous, storage, (server) => ask(server, "invoice"));
      await whileServing(current, storage, (server) => expectTopics(server, ["parcel", "refund", "invoice"]));
    });

    test("its erasure leaves no byte of the text or the user", async () => {
      const { storage } = ledger();
      expect(await storage.catalogFilesHave("owner-of-parcel")).toBe(true);
      await whileServing(previous, storage, async (server) => {
        await previous.run(["erase", "app/chats/parcel", "--yes"], server);
        // PostgreSQL keeps dead rows until then.
        await previous.run(["compact"], server);
        for (const text of ["owner-of-parcel", "my parcel"])
          expect(await storage.catalogFilesHave(text)).toBe(false);
      });
      await whileServing(current, storage, (server) => expectTopics(server, ["refund", "invoice"]));
    });
  },
});
