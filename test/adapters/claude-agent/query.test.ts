import { expect, test } from "bun:test";
import { existsSync } from "node:fs";
import { frameworksFolder } from "../../../scripts/steps/install.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { builtExecutable } from "../../support/built-executable.ts";

const isolated = ["unshare", "-n", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
const canRun =
  existsSync(`${frameworksFolder}/node_modules/@anthropic-ai/claude-agent-sdk-linux-${process.arch}`) &&
  Bun.which("unshare") !== null &&
  Bun.spawnSync([...isolated, "node", "--version"]).success;

test.skipIf(!canRun)(
  "the example resumes a real query from an empty home (needs unshare -n, ip, node and the SDK's binary)",
  async () => {
    using folder = temporaryDirectory();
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
