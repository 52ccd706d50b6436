// The previous release serves a ledger that this checkout has written and indexed, and this checkout then takes it over again.
import { afterAll, beforeAll, expect, test } from "bun:test";
import { bodyOf, type Exchange, rpc, type Target } from "../../../scripts/record-release/calls.ts";
import { contexts, entry, longSizes } from "../../../scripts/record-release/content.ts";
import { append } from "../../../scripts/record-release/fill.ts";
import { embeddingFlags, untilIndexed } from "../../../scripts/record-release/indexes.ts";
import { recordLedger } from "../../../scripts/record-release/ledger.ts";
import { type LedgerAnswers, type Topic, topics } from "../../../scripts/record-release/recording.ts";
import { type Release, stop } from "../../../scripts/record-release/release.ts";
import { firstSharingRelease } from "../../../scripts/record-release/shared-values.ts";
import { type MockEndpoint, startMockEndpoint } from "../../search/meaning/mock-endpoint.ts";
import type { ServerProcess } from "../../support/server-process.ts";
import { expectAnswers } from "../expectations.ts";
import { readJson } from "../releases.ts";
import { lostInRestore } from "../served-ledger.ts";
import { current, previous } from "./releases.ts";
import { describeWaysBack } from "./ways-back.ts";

/** 0.7.0 does not name the first entry of a consumer's lag. */
function withoutFirst(exchanges: readonly Exchange[]): Exchange[] {
  const text = JSON.stringify(exchanges, (name, value: unknown) => (name === "first" ? undefined : value));
  return JSON.parse(text) as Exchange[];
}

describeWaysBack("a ledger", {
  async write({ data, storeFlags }, folder, backUp) {
    await recordLedger(current, { folder, data, storeFlags, oldestReader: previous, beforeLastStop: backUp });
    return readJson(`${folder}/answers.json`) as LedgerAnswers;
  },

  tests(ledger, { isRestored }) {
    const stack = new AsyncDisposableStack();
    let endpoint: MockEndpoint;
    let server: ServerProcess;
    let target: Target;

    async function serve(release: Release): Promise<void> {
      const { storage, written } = ledger();
      const flags = [...written.flags, ...storage.storeFlags, ...embeddingFlags(endpoint)];
      server = stack.use(await release.serve(storage.data, flags));
      target = { url: server.url, token: written.adminToken };
      await untilIndexed(target);
    }

    async function stopAndVerify(release: Release): Promise<void> {
      await stop(server);
      expect(server.stderr()).not.toContain('"level":"error"');
      await release.run(["verify", ...ledger().storage.verifyFlags]);
    }

    beforeAll(async () => {
      endpoint = stack.use(startMockEndpoint());
      await serve(previous);
    });
    afterAll(() => stack.disposeAsync());

    const unanswered: Topic[] = isRestored ? [...lostInRestore] : [];
    if (!previous.isAtLeast(firstSharingRelease)) unanswered.push("shared values");
    for (const topic of topics.filter((each) => !unanswered.includes(each)))
      test(`it answers as this checkout did: ${topic}`, async () => {
        const exchanges = ledger().written.exchanges[topic] ?? [];
        expect(exchanges).not.toBeEmpty();
        await expectAnswers(target, topic === "consumers" ? withoutFirst(exchanges) : exchanges);
      });

    if (!isRestored)
      test("it keeps the embeddings", () => {
        expect(new Set(endpoint.inputs), "only the question is embedded").toEqual(new Set(["dog"]));
      });

    test("it appends and erases, and everything verifies after its stop", async () => {
      await append(target, contexts.long, [entry("k", "downgraded")]);
      await previous.run(["erase", `${contexts.partlyErased}@3`, "--yes"], target);
      await untilIndexed(target);
      await stopAndVerify(previous);
    });

    test("after another upgrade, search has those changes", async () => {
      await serve(current);
      const search = (word: string): Promise<unknown> =>
        bodyOf(target, { path: `/v1/search?prefix=app/&meaning=false&near=false&q=${word}` });
      expect(await search("downgraded")).toMatchObject({ hits: [{ sequence: longSizes.last + 1 }] });
      expect(await search("remaining")).toMatchObject({ hits: [] });
    });

    test.each(["conversations", "labelled chats"] as const)(
      "after another upgrade, it answers as before: %s",
      (topic) => expectAnswers(target, ledger().written.exchanges[topic] ?? []),
    );

    if (!isRestored)
      test("the signed history has continued through both changes of version", async () => {
        const { folder } = ledger();
        const call = rpc("IntegrityService/GetCheckpoint", { contextId: contexts.long });
        const { checkpoint } = await bodyOf<{ checkpoint: string }>(target, call);
        await Bun.write(`${folder}/context.new`, checkpoint);
        const both = ["--old", "context.checkpoint", "--new", "context.new"];
        await current.runIn(folder, ["verify", ...both, "--key", "context.vkey"], target);
      });

    test("this checkout has logged no error, and verifies everything", () => stopAndVerify(current));
  },
});
