import { expect, test } from "bun:test";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Line } from "../../scripts/bench/line.ts";
import { refusalOfAgentOptions } from "../../scripts/bench/rows/agents.ts";
import { bun } from "../../scripts/steps/project.ts";
import { capture } from "../../scripts/steps/run.ts";
import { builtExecutable } from "../support/built-executable.ts";

const lacksPeers = ["gcc", "etcd", "redis-server"].some((program) => Bun.which(program) === null);

/** Runs rows at their smallest size. Each throws if its server does not have the acknowledged entries, and then has no lines. */
async function runRows(rows: readonly string[], messages?: string): Promise<readonly Line[]> {
  const folder = await mkdtemp(join(tmpdir(), "agent-rows-"));
  try {
    const [json, messagesFile] = [join(folder, "lines.json"), join(folder, "messages.jsonl")];
    if (messages !== undefined) await Bun.write(messagesFile, messages);
    const { report } = await capture([
      ...[bun, "scripts/bench/main.ts", ...rows, "--server", await builtExecutable(), "--json", json],
      ...["--agent-contexts", "130", "--agent-seconds", "0.05", "--rounds", "1"],
      ...(rows.includes("indexed-against-older") ? ["--older-server", await builtExecutable()] : []),
      ...["--conversations", "100", "--catalog-parts", "memory,erasure"],
      ...(messages === undefined ? [] : ["--messages", messagesFile]),
    ]);
    expect(report).not.toContain("failed");
    return ((await Bun.file(json).json()) as { lines: Line[] }).lines;
  } finally {
    await rm(folder, { recursive: true });
  }
}

test.skipIf(lacksPeers)(
  "the rows of agents' load measure each figure against the ledger, etcd and Redis",
  async () => {
    const lines = await runRows(["append-agents", "agents-stored", "agents-idle", "agents-disk"]);
    expect(lines.map(({ what, against, bar }) => [what, against?.name, bar?.atLeast, bar?.aim])).toEqual([
      ["agents' Append to 100 contexts", "to one", 0.9, 1],
      ["agents' Append to 130 contexts", "to one", 0.6, 0.8],
      ["agents' Append to 130 contexts", "etcd Put", 0.9, 1.5],
      ["agents' Append to 130 contexts", "Redis XADD", 0.27, 0.5],
      ["written to the disk for one append", "its payload", 5, 2],
      ["p99 at 1,000 appends a second", "etcd Put", 2, 1],
      ["peak memory under that load", undefined, 450, 250],
      ["ready after kill -9", undefined, 1, 0.3],
      ["agents' Append with 13,000 entries stored", "with one entry a context", 0.8, 1],
      ["an idle server with 1,300 contexts, of one core", undefined, 3, 1],
      ["cursor of watchAll at 1,300 contexts", undefined, 256, undefined],
      ["resuming from it, with one new entry", undefined, undefined, undefined],
      ["on disk for one agent message", "its payload", 1.1, 0.6],
    ]);
    expect(lines.filter(({ ours }) => !Number.isFinite(ours.value))).toEqual([]);
  },
);

test("search measures questions against FTS5 and a small ledger, and the costs of the index", async () => {
  const lines = await runRows(["search"]);
  expect(lines.map(({ what, against, bar }) => [what, against?.name, bar?.atLeast, bar?.aim])).toEqual([
    ["a question over 1,300 entries in 13 contexts, p50", "FTS5 bm25()", 1, 0.2],
    ["a question in one of these contexts, p50", "in a ledger of 100 entries", 2, 1.2],
    ["index on disk for an entry of 330 bytes", "FTS5", 130, 80],
    ["entries indexed", "FTS5", undefined, undefined],
    ["peak memory, and what indexing and search add", "with --index none", 200, 100],
  ]);
  expect(lines.filter(({ ours }) => !(ours.value > 0))).toEqual([]);
});

test.skipIf(Bun.which("gcc") === null)(
  "append-indexed measures appends with and without the index",
  async () => {
    const lines = await runRows(["append-indexed"]);
    expect(lines.map(({ what, against, bar }) => [what, against?.name, bar?.atLeast, bar?.aim])).toEqual([
      ["p99 with the index, at 2,000 appends a second", "with --index none", 1.3, 1.1],
      ["agents' Append with the index, at full speed", "with --index none", 0.9, 0.97],
      ["the index catches up after full speed", undefined, undefined, undefined],
    ]);
    expect(lines.filter(({ ours }) => !(ours.value > 0))).toEqual([]);
  },
);

test.skipIf(Bun.which("gcc") === null)(
  "indexed-against-older measures single messages and turns until all has caught up",
  async () => {
    const lines = await runRows(["indexed-against-older"]);
    expect(lines.map(({ what, bar }) => [what, bar?.atLeast, bar?.aim])).toEqual([
      ["single messages, with index and catalog keeping up", 1.3, 3],
      ["CPU for each of them", undefined, undefined],
      ["messages in turns of 4, with index and catalog keeping up", undefined, undefined],
      ["CPU for each of them", undefined, undefined],
    ]);
    expect(lines.filter(({ ours }) => !Number.isFinite(ours.value))).toEqual([]);
  },
);

test("why walks a graph in a large and a small ledger", async () => {
  const lines = await runRows(["why"]);
  expect(lines.map(({ what, against, ours }) => [what, against?.name, ours.value > 0])).toEqual([
    ["why over 100 of 1,300 entries", "of 100 entries", true],
    ["why --effects over 100 of 1,300 entries", "of 100 entries", true],
  ]);
});

test("agents-disk stores the lines of --messages", async () => {
  const [line] = await runRows(["agents-disk"], `${'{"text":"é"}\n'.repeat(50)}\n`);
  expect(line).toMatchObject({ against: { value: 13 }, note: "50 recorded" });
});

test.each([
  [{ "agent-contexts": "100k" }, '--agent-contexts is "100k"'],
  [{ "agent-contexts": "99" }, "at least 100"],
  [{ "agent-seconds": "0" }, '--agent-seconds is "0"'],
  [{ messages: "missing.jsonl" }, '--messages is "missing.jsonl"'],
])("refusalOfAgentOptions() names the fault of %j", (options, expected) => {
  expect(refusalOfAgentOptions({ "agent-contexts": "100", "agent-seconds": "1", ...options })).toContain(
    expected,
  );
});

test.skipIf(Bun.which("gcc") === null)(
  "the server gives the true answers about the generated month (needs gcc)",
  async () => {
    expect(await runRows(["catalog"])).toMatchObject([
      { what: "peak memory of all questions among 100" },
      { what: "CPU at ten times the ledger: erase one user" },
    ]);
  },
  300_000,
);
