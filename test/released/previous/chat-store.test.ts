// Today's chat store with a server of the previous release.
import { test } from "bun:test";
import { expectChatAcross } from "../../adapters/ai-sdk/chats/across-servers.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { lacksPrevious, needsPrevious, previous } from "./releases.ts";

test.skipIf(lacksPrevious)(
  `${previous.version} answers, loads, resumes, stops and deletes a chat ${needsPrevious}`,
  async () => {
    await using server = await startServerProcess({ executable: previous.executable });
    await expectChatAcross([server.url, server.url, server.url]);
  },
);
