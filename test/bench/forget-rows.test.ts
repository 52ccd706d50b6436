import { expect, test } from "bun:test";
import { dataFile, readReport } from "../../scripts/bench/report/files.ts";
import { bun } from "../../scripts/steps/project.ts";
import { capture } from "../../scripts/steps/run.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { lacksPostgres } from "../support/postgres-server.ts";

const limitMs = 600_000;
const sizes = [
  ...["--conversations", "100", "--agent-contexts", "500", "--rounds", "1"],
  ...["--live-chats", "3", "--live-turns", "2", "--live-seconds", "1"],
];

async function expectRecorded(engine: string, place: string): Promise<void> {
  using folder = temporaryDirectory();
  await Bun.write(dataFile(folder.path), JSON.stringify({ ...(await readReport()), erasureLines: [] }));
  const server = await builtExecutable();
  const { report } = await capture([
    ...[bun, "scripts/bench/main.ts", ...["crowd", "user", "growth"].map((row) => `forget-${row}-${engine}`)],
    ...["--server", server, "--older-server", server, "--record", "--out", folder.path, ...sizes],
  ]);
  expect(report).not.toContain("failed");
  const names = [
    `forgetting a user beside 3 running chats at 256 MiB, ${place}`,
    `exporting a user beside 3 running chats at 256 MiB, ${place}`,
    `forgetting a user with six chats among 100, ${place}`,
    `deleting a chat among 500, ${place}`,
  ];
  const { erasureLines = [] } = await readReport(folder.path);
  expect(erasureLines.filter(({ ours }) => ours.value > 0).map(({ what }) => what)).toEqual(names);
  const page = await Bun.file(`${folder.path}/benchmarks.md`).text();
  for (const name of names) expect(page).toContain(`| ${name} `);
}

test(
  "the rows measure and record erasures on the file",
  () => expectRecorded("file", "on the file"),
  limitMs,
);

test.skipIf(lacksPostgres)(
  "the rows measure and record erasures on PostgreSQL (needs postgresql)",
  () => expectRecorded("postgres", "on PostgreSQL"),
  limitMs,
);
