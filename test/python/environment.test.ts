import { describe, expect, test } from "bun:test";
import { readdirSync } from "node:fs";
import { exclusively } from "../../scripts/steps/exclusively.ts";
import { bun, projectRoot } from "../../scripts/steps/project.ts";
import {
  ensureEnvironment,
  findPython,
  needsPython,
  programOf,
} from "../../scripts/steps/python-environment.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { lines } from "../support/lines.ts";

describe.skipIf((await findPython()) === undefined)(`ensureEnvironment() (${needsPython})`, () => {
  test("installs once for callers at the same time, and again when the contents change", async () => {
    using directory = temporaryDirectory();
    const installed: string[] = [];
    const ensure = (contents: string): Promise<string> =>
      ensureEnvironment(`${directory.path}/env`, contents, async (folder) => {
        installed.push(contents);
        await Bun.write(programOf(folder, "python"), "");
      });
    await Promise.all([ensure("a==1"), ensure("a==1"), ensure("a==1")]);
    await ensure("a==2");
    await ensure("a==2");
    expect(installed).toEqual(["a==1", "a==2"]);
  });

  test("discards an installation that failed halfway", async () => {
    using directory = temporaryDirectory();
    const folder = `${directory.path}/env`;
    const failing = ensureEnvironment(folder, "a==1", async () => {
      await Bun.write(programOf(folder, "python"), "");
      await Bun.write(`${folder}/half`, "");
      throw new Error("no network");
    });
    expect(await failing.catch(String)).toBe("Error: no network");
    await ensureEnvironment(folder, "a==1", async () => {});
    expect(readdirSync(folder)).toEqual(["installed.txt"]);
  });
});

test("exclusively() waits for another process, and gets the lock when that process is killed", async () => {
  using directory = temporaryDirectory();
  const lock = `${directory.path}/lock`;
  const program = `
    const { exclusively } = await import("./scripts/steps/exclusively.ts");
    await exclusively(${JSON.stringify(lock)}, async () => { console.log("locked"); await Bun.sleep(100_000); });`;
  await using holder = Bun.spawn([bun, "-e", program], { cwd: projectRoot });
  expect((await lines(holder.stdout).next()).value).toBe("locked");
  let hasLock = false;
  // A free lock is taken, and the work begun, before the call returns.
  const waiting = exclusively(lock, async () => void (hasLock = true));
  expect(hasLock).toBeFalse();
  holder.kill("SIGKILL");
  await waiting;
  expect(hasLock).toBeTrue();
});
