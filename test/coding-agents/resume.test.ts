import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync } from "node:fs";
import { dirname } from "node:path";
import { afterAll, expect, test } from "bun:test";
import * as fc from "fast-check";
import { runCli } from "../../src/cli/cli.ts";
import { chainedLines } from "../../src/cli/resume/claude-chain.ts";
import { rolloutOf } from "../../src/cli/resume/codex-rollout.ts";
import { withOutputFolder, withoutFileReferences } from "../../src/cli/resume/file-references.ts";
import type { StoredLine } from "../../src/cli/resume/stored-transcripts.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { clientTools } from "../cli/client-tools.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { readRecording } from "./recordings.ts";

interface Resumed {
  readonly transcript: string;
  readonly written: string[];
  readonly command: string;
}

const held = new AsyncDisposableStack();
const root = held.use(temporaryDirectory()).path;
const { url } = held.use(
  await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url)),
);
const client = createLedgerClient({ url });
afterAll(() => held.disposeAsync());

const newHome = (): string => `${root}/${crypto.randomUUID()}`;
const textOf = (path = ""): string => readFileSync(path, "utf8");
const parsed = (json: string): JsonObject => JSON.parse(json) as JsonObject;
const storedLine = (fields: JsonObject): StoredLine => ({ json: JSON.stringify(fields), fields });
const lostLine: StoredLine = { json: undefined, fields: {} };

async function cli(home: string, ...args: string[]): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url, HOME: home } });
  if ((await runCli(args, io, clientTools)) !== 0) throw new Error(io.written.err());
  return io.written.out();
}

async function resume(id: string, home = newHome()): Promise<Resumed> {
  return JSON.parse(await cli(home, "resume", id, "--json")) as Resumed;
}

async function put(contextId: string, key: string, value: object): Promise<void> {
  await client.putBatch(contextId, [{ key, payload: JSON.stringify(value) }]);
}

async function storePrompt(more = {}, id = `claude/-shop/${crypto.randomUUID()}`): Promise<string> {
  const message = { role: "user", content: "When?" };
  await put(id, "line:user", { type: "user", uuid: crypto.randomUUID(), parentUuid: null, message, ...more });
  return id;
}

async function storeRecording(name: string, scenario: string): Promise<string> {
  const { head, contexts } = loadRecording({ scenario, name });
  const first = Buffer.from(contexts.get(head.context)?.[0]?.payload ?? []).toString();
  const id = `${name}/-project-shop/${/"(?:sessionId|id)":"(.{36})"/.exec(first)?.[1]}`;
  for (const [contextId, entries] of contexts)
    await client.putBatch(
      contextId.replace(head.context, id),
      entries.map(({ key, payload }) => ({ key, payload })),
    );
  return id;
}

test("Codex gets its files back byte for byte, private, and only once", async () => {
  const { files } = readRecording("codex");
  for (const [path, text] of Object.entries(files)) await Bun.write(`${root}/${path}`, text);
  await cli(root, "import", ...Object.keys(files).map((path) => `${root}/${path}`));
  const thread = Object.keys(files).toSorted()[0]?.slice(-42, -6) ?? "";
  const home = newHome();
  const { written, transcript, command } = await resume(thread, home);
  expect(command).toBe(`codex resume ${thread}`);
  expect(written.map(textOf).toSorted()).toEqual(Object.values(files).toSorted());
  expect([transcript, dirname(transcript)].map((path) => statSync(path).mode & 0o777)).toEqual([
    0o600, 0o700,
  ]);
  expect(readdirSync(dirname(transcript))).toHaveLength(2);
  expect((await resume(thread, home)).written).toEqual([]);

  const archiving = newHome();
  await Bun.write(`${archiving}/.codex/archived_sessions/rollout-1-${thread}.jsonl.zst`, "");
  expect((await resume(thread, archiving)).command).toStartWith("codex unarchive");
});

test.each(["claude", "codex"])("what %s gets after erasures adds nothing to the ledger", async (name) => {
  const id = await storeRecording(name, "ferry");
  const fork = await storeRecording(name, "ferry-fork");
  for (const entry of await Array.fromAsync(client.get(id)))
    if (entry.text().includes("How many boats")) await client.erase(id, Number(entry.sequence));
  const home = newHome();
  const { written } = await resume(`${id}@1`, home);
  expect(await cli(home, "sync", "--json")).not.toMatch(/"added":[1-9]/);
  expect(written).toHaveLength(2);
  expect(textOf(written[1])).not.toContain("How many boats");
  const forked = await resume(fork);
  expect(await cli(root, "import", ...written, ...forked.written)).toStartWith("0 entries added");
  if (name === "codex")
    expect(textOf(forked.transcript)).toContain(
      `"end_byte_offset":${Buffer.byteLength(textOf(forked.written[0]))}}`,
    );
});

test("a long output is where its line says, unless a piece is erased", async () => {
  const id = await storePrompt({ toolUseResult: { persistedOutputPath: "/old/tool-results/log.txt" } });
  for (const piece of [1, 2])
    await put(id, "tool-output", { toolUseId: "a", file: "log.txt", piece, pieces: 2, text: `${piece}\n` });
  const { transcript } = await resume(id);
  expect(textOf(/Path":"([^"]+)/.exec(textOf(transcript))?.[1])).toBe("1\n2\n");
  expect(await cli(root, "import", transcript)).toStartWith("0 entries added");
  await client.erase(id, 3);
  expect((await resume(id)).written).toHaveLength(1);
});

test("a transcript stays, also below another project", async () => {
  const [id, home] = [await storePrompt(), newHome()];
  const transcript = `${home}/.claude/projects/-moved/${id.slice(-36)}.jsonl`;
  await Bun.write(transcript, "newer");
  expect(await resume(id, home)).toMatchObject({ transcript, written: [] });
  expect(textOf(transcript)).toBe("newer");
});

test("the command quotes the working folder", async () => {
  const cwd = `${root}/my $shop`;
  mkdirSync(cwd);
  expect((await resume(await storePrompt({ cwd }))).command).toStartWith(`cd '${cwd}' && claude --resume`);
});

test("no stored name or link leads out of the agent's folder", async () => {
  const [id, home] = [await storePrompt(), newHome()];
  await storePrompt({}, `${id}/subagents%2F..%2F..%2Fout`);
  await expect(resume(id, home)).rejects.toThrow("no agent would write");
  await expect(resume(await storePrompt({ sessionId: "../out" }, "claude/-shop/out"), home)).rejects.toThrow(
    "no UUID",
  );
  expect(existsSync(home)).toBe(false);

  for (const folder of [".claude/projects", "outside"]) mkdirSync(`${home}/${folder}`, { recursive: true });
  symlinkSync(`${home}/outside`, `${home}/.claude/projects/-shop`);
  await expect(resume(await storePrompt(), home)).rejects.toThrow("symbolic link");
  expect(readdirSync(`${home}/outside`)).toEqual([]);
});

test("another source is refused", async () => {
  await expect(resume(await storeRecording("gemini", "ferry"))).rejects.toThrow(
    "only conversations of Claude Code and Codex",
  );
});

test("whichever lines of Claude Code are erased, the last one leads to all others", async () => {
  await fc.assert(
    fc.property(fc.array(fc.boolean()), (erased) => {
      const lines = [...erased, false].map((isErased, at) =>
        isErased ? lostLine : storedLine({ uuid: `u${at}`, parentUuid: at === 0 ? null : `u${at - 1}` }),
      );
      const parents = new Map(
        chainedLines(lines)
          .map(parsed)
          .map(({ uuid, parentUuid }) => [uuid, parentUuid]),
      );
      const reached: unknown[] = [];
      for (let uuid: unknown = `u${erased.length}`; uuid; uuid = parents.get(uuid)) reached.push(uuid);
      expect(reached).toEqual(expect.arrayContaining(lines.flatMap(({ fields }) => fields["uuid"] ?? [])));
    }),
  );
});

test("a reverted thread of Codex is one file without a gap", () => {
  const id = crypto.randomUUID();
  const header = (ordinal: number, more = {}): StoredLine =>
    storedLine({ ordinal, type: "session_meta", payload: { id, ...more } });
  const stored = [
    header(0),
    lostLine,
    storedLine({ ordinal: 2, type: "undone" }),
    header(2, { history_base: { end_ordinal_exclusive: 2 } }),
    storedLine({ ordinal: 3, type: "new" }),
  ];
  expect(rolloutOf(id, stored).lines.map(parsed)).toMatchObject(
    ["session_meta", "event_msg", "event_msg", "new"].map((type, ordinal) => ({ type, ordinal })),
  );
});

test.each(["/a b/$&/tool-results/", "C:\\me\\tool-results\\"])(
  "a line with the folder %s equals the stored one",
  (folder) => {
    const stored = JSON.stringify({
      content: "saved to a note\nFull output saved to: /old/tool-results/a.txt",
    });
    const moved = withOutputFolder(stored, folder);
    expect(parsed(moved)["content"]).toBe(`saved to a note\nFull output saved to: ${folder}a.txt`);
    expect(withoutFileReferences(moved)).toBe(withoutFileReferences(stored));
  },
);
