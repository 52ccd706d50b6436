import { expect, test } from "bun:test";
import type { Line } from "../../scripts/bench/line.ts";
import { dataFile, readReport } from "../../scripts/bench/report/files.ts";
import { recordLines } from "../../scripts/bench/report/recorded-lines.ts";
import { bun } from "../../scripts/steps/project.ts";
import { capture } from "../../scripts/steps/run.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";

const lacksPeers = ["gcc", "etcd"].some((program) => Bun.which(program) === null);

async function copyReport(folder: string): Promise<void> {
  await Bun.write(dataFile(folder), JSON.stringify({ ...(await readReport()), clusterLines: [] }));
}

test("a recorded line replaces its earlier figure on the page, and leaves the others", async () => {
  using folder = temporaryDirectory();
  await copyReport(folder.path);
  const against = { name: "etcd", value: 2, unit: "ms" } as const;
  const line = (what: string, value: number): Line => ({ what, ours: { value, unit: "ms" }, against });
  await recordLines(folder.path, "clusterLines", [line("first", 1), line("second", 4)]);
  await recordLines(folder.path, "clusterLines", [line("first", 6)]);
  const page = await Bun.file(`${folder.path}/benchmarks.md`).text();
  expect(page.replaceAll(/ +/g, " ")).toContain(
    "- |\n| first | 6 ms | etcd: 2 ms |\n| second | 4 ms | etcd: 2 ms |\n\n",
  );
});

test.skipIf(lacksPeers).each([
  [
    "cluster-cpu",
    ["CPU of three nodes for an append to 100 contexts", "CPU of three nodes for an append to new contexts"],
  ],
  [
    "cluster-disk",
    [
      "disk of a replaced node with 100 traces of 6 spans",
      "disk of a replaced node with 2 histories of 500 messages",
    ],
  ],
  [
    "cluster-healing",
    [
      "CPU of three nodes for healing one of 20 small contexts",
      "an idle node of three with 20 contexts, of one core",
    ],
  ],
])(
  "%s measures and records its figures (needs gcc and etcd)",
  async (row, names) => {
    using folder = temporaryDirectory();
    await copyReport(folder.path);
    const { report } = await capture([
      ...[
        bun,
        "scripts/bench/main.ts",
        row,
        "--server",
        await builtExecutable(),
        "--record",
        "--out",
        folder.path,
      ],
      ...["--agent-contexts", "100", "--agent-seconds", "0.2", "--cluster-contexts", "20"],
    ]);
    expect(report).not.toContain("failed");
    const { clusterLines = [] } = await readReport(folder.path);
    expect(clusterLines.filter(({ ours }) => ours.value > 0).map(({ what }) => what)).toEqual([...names]);
  },
  600_000,
);
