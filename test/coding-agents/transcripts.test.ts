import { afterAll, describe, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { clientPort } from "../../src/readers/client-port.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { clientTools } from "../cli/client-tools.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { memoryIo } from "../support/memory-io.ts";
import { startServerProcess } from "../support/server-process.ts";
import { agentNames } from "./programs.ts";
import { expectConversation, readRecording } from "./recordings.ts";

const held = new AsyncDisposableStack();
const folder = held.use(temporaryDirectory()).path;
const { url } = held.use(await startServerProcess({ data: `${folder}/data` }));
const client = createLedgerClient({ url });
afterAll(() => held.disposeAsync());

async function cli(...args: string[]): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  await runCli(args, io, clientTools);
  return io.written.err() + io.written.out();
}

describe.each([...agentNames])("the transcripts of %s", (name) => {
  const { files, modelCalls } = readRecording(name);
  const lineCount = Object.values(files).join("").split("\n").length - 1;

  /** Writes a share of each transcript's lines, and returns their paths. */
  async function written(share = 1): Promise<string[]> {
    for (const [path, text] of Object.entries(files)) {
      const lines = text.split(/(?<=\n)/);
      await Bun.write(`${folder}/${path}`, lines.slice(0, Math.ceil(lines.length * share)).join(""));
    }
    return Object.keys(files).flatMap((path) => (path.endsWith(".jsonl") ? `${folder}/${path}` : []));
  }

  async function mainContext(prefix: string): Promise<string> {
    const contexts = await Array.fromAsync(client.list({ prefix }));
    return contexts.map(({ contextId }) => contextId).toSorted()[0] ?? "";
  }

  test("are one conversation of their project, also if they grow between imports", async () => {
    for (const share of [0.17, 0.5, 1])
      expect(await cli("import", ...(await written(share)))).toMatch(
        /^1 conversation, 0 users\n\d+ entries added/,
      );
    expect(await cli("import", ...(await written()))).toContain(`\n0 entries added, ${lineCount} already`);
    const id = await mainContext(`${name}/-project-shop/`);
    expectConversation(name, await readConversation(clientPort(client), id), modelCalls);
    expect((await client.conversation(id)).project).toBe("/project/shop");
  });

  test("give one hit for a prompt, an answer and a result, and none for instructions", async () => {
    const prefix = `found-${name}/`;
    await cli("import", "--prefix", prefix, ...(await written()));
    const context = await mainContext(prefix);
    const words = ["does", "look", "unlocked", "timezone", "locale", "sandbox"];
    const results = await Promise.all(words.map((word) => client.search(word, { context })));
    expect(results.map(({ hits }) => hits.length)).toEqual([1, 1, 1, 0, 0, 0]);
  });

  test("do not bring back an erased line", async () => {
    const prefix = `erased-${name}/`;
    await cli("import", "--prefix", prefix, ...(await written()));
    const context = await mainContext(prefix);
    const entries = await Array.fromAsync(client.get(context));
    const copies = entries.filter((entry) => entry.text().includes("unlocked"));
    expect(copies.length).toBeGreaterThan(1);
    for (const { sequence } of copies) await client.erase(context, Number(sequence));
    expect(await cli("import", "--prefix", prefix, ...(await written()))).toContain("0 entries added");
    const left = await Array.fromAsync(client.get(context));
    expect(left.some((entry) => entry.erased === undefined && entry.text().includes("unlocked"))).toBe(false);
  });

  test.each([[["--prefix", `plain-${name}/`]], [["--context", `one-${name}`]]])(
    "stay plain records after such an import with %j",
    async (flags) => {
      await cli("import", "--shape", "records", ...flags, ...(await written(0.5)));
      expect(await cli("import", ...flags, ...(await written()))).toMatch(/[1-9]\d* entries added, [1-9]/);
      let stored = 0;
      for await (const { contextId } of client.list({ prefix: flags[1] ?? "" }))
        stored += (await Array.fromAsync(client.get(contextId, { key: "record" }))).length;
      expect(stored).toBe(lineCount);
    },
  );
});

test("a review of Codex that is stored apart from its thread stays there, also once it is erased", async () => {
  const [path, context] = [`${folder}/review.jsonl`, "codex/shop/b"];
  const line = { type: "session_meta", payload: { id: "b", parent_thread_id: "a", cwd: "shop" } };
  await Bun.write(path, `${JSON.stringify(line)}\n`);
  await cli("import", "--shape", "agent", "--context", context, path);
  expect(await cli("import", path)).toContain("0 entries added");
  await client.erase(context, 1);
  expect(await cli("import", path)).toContain("0 entries added");
});
