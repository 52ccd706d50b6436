import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync } from "node:fs";
import { rename } from "node:fs/promises";
import { bun } from "../../scripts/steps/project.ts";
import { type Captured, capture, outputOf } from "../../scripts/steps/run.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { copyProject, packProject } from "./installed.ts";

setDefaultTimeout(180_000);

const hasNpm = ["node", "npm", "npx", "git"].every((name) => Bun.which(name) !== null);

interface Clone extends Disposable {
  readonly path: string;
  /** Runs `npx converge-ledger --version` there. */
  npx(): Promise<Captured>;
  /** Returns the files that were added, changed or given another mode, and are not ignored. */
  changes(): Promise<string[]>;
}

async function openClone(): Promise<Clone> {
  const directory = temporaryDirectory();
  const cwd = `${directory.path}/clone`;
  const git = async (...args: string[]): Promise<string> => await Bun.$`git ${args}`.cwd(cwd).text();
  await copyProject(cwd);
  await git("init", "--quiet");
  // In the copy it is a link, which the rule for the folder does not match.
  await Bun.write(`${cwd}/.git/info/exclude`, "/node_modules\n");
  await git("add", "--all");
  const env = { npm_config_cache: `${directory.path}/cache`, npm_config_offline: "true" };
  return {
    path: cwd,
    npx: () => capture(["npx", "converge-ledger", "--version"], { cwd, env }),
    changes: async () => (await git("status", "--porcelain")).split("\n").filter((line) => /^.\S/.test(line)),
    [Symbol.dispose]: () => directory[Symbol.dispose](),
  };
}

describe.skipIf(!hasNpm)("a clone stays clean (needs node, npm and git)", () => {
  test("through npx, which says what to do while nothing is installed", async () => {
    using clone = await openClone();
    await rename(`${clone.path}/node_modules`, `${clone.path}/../packages`);
    expect((await clone.npx()).report).toContain('run "npm run build" in');
    await rename(`${clone.path}/../packages`, `${clone.path}/node_modules`);
    expect((await clone.npx()).out).toStartWith("converge-ledger ");
    expect(await clone.changes()).toEqual([]);
  });

  test("through npm pack", async () => {
    using clone = await openClone();
    const packed = await outputOf(["tar", "-tzf", await packProject(clone.path, "packed")]);
    expect(packed).toContain("package/bin/server/main.ts");
    expect(packed).not.toMatch(/package\/(?:src|frozen)\//);
    const temporary = ["bin/server", "src/.npmignore", "console/.npmignore", "frozen/.npmignore"];
    expect(temporary.filter((path) => existsSync(`${clone.path}/${path}`))).toEqual([]);
    expect(await clone.changes()).toEqual([]);
  });

  test("through a pack that ends before it cleans up, whose bundle does not replace the sources", async () => {
    using clone = await openClone();
    expect(await capture([bun, "scripts/pack.ts"], { cwd: clone.path })).toMatchObject({ exitCode: 0 });
    expect(await clone.changes()).toEqual([]);
    await Bun.write(`${clone.path}/src/main.ts`, 'console.log("changed sources");\n');
    expect((await clone.npx()).out).toBe("changed sources\n");
  });
});
