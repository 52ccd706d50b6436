import { expect, test } from "bun:test";
import { startInProcessServer } from "../support/in-process-server.ts";

const writerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);

test.each([
  ["256", true],
  ["4096", false],
])("with %s MiB, the log says that three reading threads are too many: %p", async (memoryMib, warns) => {
  await using server = await startInProcessServer(writerUrl, { memoryMib, readingThreads: "3" });
  expect(server.logged.join().includes("--reading-threads")).toBe(warns);
});
