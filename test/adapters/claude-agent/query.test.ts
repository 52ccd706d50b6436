import { expect, test } from "bun:test";
import { existsSync } from "node:fs";
import { frameworksFolder } from "../../../scripts/steps/install.ts";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { codeBlocks } from "../../docs/code-blocks.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { builtExecutable } from "../../support/built-executable.ts";

const isolated = ["unshare", "-n", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
const canRun =
  existsSync(`${frameworksFolder}/node_modules/@anthropic-ai/claude-agent-sdk-linux-${process.arch}`) &&
  Bun.which("unshare") !== null &&
  Bun.spawnSync([...isolated, "node", "--version"]).success;

const example = await Bun.file(`${projectRoot}/examples/claude-agent.mjs`).text();
const guide = await Bun.file(`${projectRoot}/docs/guide/claude-agent.md`).text();
const block = codeBlocks(guide).find(({ language }) => language === "js")?.text ?? "";

test.skipIf(!canRun).each([
  ["the example", example],
  ["the guide's block", block.replace('"My plant is a fern."', "process.argv[2]")],
])(
  "%s resumes a real query from an empty home (needs unshare -n, ip, node and the SDK's binary)",
  async (_, program) => {
    using folder = temporaryDirectory();
    await Bun.write(`${folder.path}/claude-agent.mjs`, program);
    const command = [
      process.execPath,
      `${import.meta.dir}/two-homes.ts`,
      await builtExecutable(),
      folder.path,
    ];
    const env = { PATH: process.env["PATH"], HOME: folder.path };
    await using run = Bun.spawn([...isolated, ...command], { cwd: folder.path, env, stderr: "pipe" });
    const [stdout, stderr] = await Promise.all([run.stdout.text(), run.stderr.text()]);
    expect(stdout, stderr).toBe("fern\nfern and moss\n");
  },
  120_000,
);
