import { afterAll, expect, test } from "bun:test";
import { join } from "node:path";
import type { Line } from "../../scripts/bench/line.ts";
import { bun } from "../../scripts/steps/project.ts";
import { capture } from "../../scripts/steps/run.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { postgresPrograms } from "../support/postgres-server.ts";

const limitMs = 300_000;
const months = temporaryDirectory();
afterAll(() => months[Symbol.dispose]());

/** Runs a row at a small size, and returns its lines that have a bar. A row fails if an answer is wrong. */
async function judgedLines(...words: readonly string[]): Promise<string[]> {
  using folder = temporaryDirectory();
  const json = join(folder.path, "lines.json");
  const { report } = await capture([
    ...[bun, "scripts/bench/main.ts", "--server", await builtExecutable(), "--json", json],
    ...["--conversations", "100", "--catalog-data", months.path, "--rounds", "1"],
    ...["--live-chats", "20", "--live-seconds", "2", "--live-turns", "3"],
    ...words,
  ]);
  expect(report).not.toContain("failed");
  const { lines } = (await Bun.file(json).json()) as { lines: Line[] };
  expect(lines.filter(({ ours, bar }) => !Number.isFinite((bar?.score ?? ours).value))).toEqual([]);
  return lines.filter(({ bar }) => bar !== undefined).map(({ what }) => what);
}

test(
  "live-crowd gets true answers from two servers, and compares them",
  async () => {
    expect(await judgedLines("live-crowd", "--older-server", await builtExecutable())).toEqual([
      "CPU of one user's list beside the crowd",
      "CPU of the console's poll",
      "CPU of a turn in the crowd",
    ]);
  },
  limitMs,
);

test.skipIf(Bun.which("gcc") === null)(
  "live-show times appends beside show (needs gcc)",
  async () => {
    expect(await judgedLines("live-show")).toEqual(["an append's p99 beside that show"]);
  },
  limitMs,
);

test.skipIf(Bun.which("chromium") === null)(
  "live-download follows a chat in the console (needs chromium)",
  async () => {
    expect(await judgedLines("live-download", "--live-turns", "40")).toEqual([
      "the console's download for the long chat",
    ]);
  },
  limitMs,
);

test(
  "chats gets true answers from the chat store and the adapter, and compares them",
  async () => {
    const size = ["--live-chats", "3", "--live-seconds", "1", "--live-turns", "30"];
    expect(await judgedLines("chats", ...size, "--older-server", await builtExecutable())).toEqual([
      "stored payload of a turn with 50 tokens",
      "server CPU of a streamed answer",
      "server CPU of storing turn 30",
      "application CPU of storing turn 30",
    ]);
  },
  limitMs,
);

const enduranceLines = [
  "the longest delay of a step",
  "the catalog's lag in the last quarter",
  "memory in the last quarter",
];

test(
  "live-endurance gets true answers with a tenant's token",
  async () => {
    expect(await judgedLines("live-endurance", "--live-tenant")).toEqual(enduranceLines);
  },
  limitMs,
);

test(
  "live-hour gets true answers while chats end and begin",
  async () => {
    expect(await judgedLines("live-hour", "--live-turns", "1", "--live-seconds", "4")).toEqual([
      ...enduranceLines.slice(0, 2),
      "memory in the last third",
      "memory after the silence",
    ]);
  },
  limitMs,
);

test.skipIf(postgresPrograms === undefined)(
  "live-endurance gets true answers on PostgreSQL (needs initdb)",
  async () => {
    expect(await judgedLines("live-endurance", "--live-postgres")).toEqual(enduranceLines);
  },
  limitMs,
);
