// Today's chat store with a server of a recent release.
import { describe, expect, test } from "bun:test";
import { expectChatAcross } from "../../adapters/ai-sdk/chats/across-servers.ts";
import { storedChat } from "../../adapters/ai-sdk/chats/stored-chat.ts";
import { verify } from "../../conversations/evidence-data.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { beforeLabels } from "./before-labels.ts";
import { recentReleases } from "./recent-releases.ts";
import { current, lacksPrevious, needsPrevious, previous as latest } from "./releases.ts";

for (const { release: previous, isLacking, needs } of recentReleases)
  describe.skipIf(isLacking)(`${previous.version} ${needs}`, () => {
    test("answers, loads, resumes, stops and deletes a chat", async () => {
      await using server = await startServerProcess({ executable: previous.executable });
      await expectChatAcross([server.url, server.url, server.url]);
    });
  });

test.skipIf(lacksPrevious)(`the last release finds a chat by whole words ${needsPrevious}`, async () => {
  await using server = await startServerProcess({ executable: latest.executable });
  const chat = storedChat({ url: server.url, userId: "7" });
  await chat.say("Where is Faro?", "In the south.");
  expect((await chat.store.list({ text: "faro" })).chats).toMatchObject([{ id: chat.id }]);
  expect((await chat.store.list({ text: "Braga" })).chats).toEqual([]);
});

describe.skipIf(beforeLabels.isLacking)(`0.5.0 ${beforeLabels.needs}`, () => {
  test("asks for a newer version to check the evidence of a chat", async () => {
    using folder = temporaryDirectory();
    await using server = await startServerProcess();
    await storedChat({ url: server.url, userId: "7" }, { id: "1" }).say("Where is Faro?", "In the south.");
    const key = (await current.run(["key"], server)).trim();
    const file = await current.run(["prove", "--conversation", "chats/7/1"], server);
    expect((await verify(file, "--key", key)).code).toBe(0);
    const path = `${folder.path}/chat.html`;
    await Bun.write(path, file);
    expect(await beforeLabels.release.run(["verify", path, "--key", key], server).catch(String)).toMatch(
      /newer version|later version/,
    );
  });
});
