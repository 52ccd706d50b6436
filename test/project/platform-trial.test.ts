import { expect, setDefaultTimeout, test } from "bun:test";
import { readdirSync, writeFileSync } from "node:fs";
import { bun } from "../../scripts/steps/project.ts";
import { capture, type Captured } from "../../scripts/steps/run.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";

setDefaultTimeout(180_000);

function trial(args: readonly string[], folder: string): Promise<Captured> {
  return capture([bun, "scripts/platform-trial.ts", ...args], { env: { TMPDIR: folder } });
}

test("the executable of this machine passes the platform trial, which leaves no files", async () => {
  using directory = temporaryDirectory();
  const { exitCode, report } = await trial([await builtExecutable()], directory.path);
  expect(report).toMatch(/^(ok .*\n){15}.* passed$/);
  expect(exitCode).toBe(0);
  expect(readdirSync(directory.path)).toEqual([]);
});

test("the platform trial stops at an acknowledged entry that is missing after the restart", async () => {
  using directory = temporaryDirectory();
  const losing = `${directory.path}/losing.sh`;
  writeFileSync(losing, 'if [ "$2 $3" = "get load" ]; then "$@" | sed 7d; else exec "$@"; fi\n');
  const { exitCode, report } = await trial(
    ["--with", `sh ${losing}`, await builtExecutable()],
    directory.path,
  );
  expect(report).toContain("FAILED  restart and read: load@7 was acknowledged, and is missing");
  expect(report).not.toContain("ok      search");
  expect(exitCode).toBe(1);
});
