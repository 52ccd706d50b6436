import { existsSync, readFileSync, rmSync } from "node:fs";
import { bun, projectRoot } from "../../scripts/steps/project.ts";
import { type Captured, outputOf } from "../../scripts/steps/run.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

type Variables = Readonly<Record<string, string>>;

/** A checkout with some test files, which are run as `npm test` runs them. */
export interface SampleProject extends Disposable {
  readonly path: string;
  start(args: readonly string[], env?: Variables): Bun.Subprocess<"ignore", "ignore", "pipe">;
  run(args: readonly string[], env?: Variables): Promise<Captured>;
  /** Returns the names of the files that were loaded since the last call, sorted. */
  loaded(): string[];
}

const preamble = `import { describe, test } from "bun:test";
  import * as fs from "node:fs";
  fs.appendFileSync("dist/loaded", import.meta.file + "\\n");`;

/** `files` has the text of each test file by its path. */
export async function sampleProject(files: Readonly<Record<string, string>>): Promise<SampleProject> {
  const folder = temporaryDirectory();
  const { path } = folder;
  for (const [name, text] of Object.entries(files))
    await Bun.write(`${path}/${name}`, `${preamble}\n${text}`);
  await Bun.write(`${path}/.gitignore`, "dist\n");
  await Bun.write(
    `${path}/dist/run.ts`,
    `import { testOptions } from ${JSON.stringify(`${projectRoot}/scripts/test-run/options.ts`)};
    import { runTests } from ${JSON.stringify(`${projectRoot}/scripts/test-run/run-tests.ts`)};
    const [files, options] = [${JSON.stringify(Object.keys(files))}, testOptions(Bun.argv.slice(2))];
    process.exitCode = (await runTests(files, options, { cwd: process.cwd(), env: {} })) ? 0 : 1;`,
  );
  await outputOf(["git", "init"], { cwd: path });
  await outputOf(["git", "add", "."], { cwd: path });
  const start: SampleProject["start"] = (args, env = {}) =>
    Bun.spawn([bun, "dist/run.ts", ...args], {
      cwd: path,
      env: { PATH: process.env["PATH"], ...env },
      stdio: ["ignore", "ignore", "pipe"],
    });
  return {
    path,
    start,
    async run(args, env) {
      const child = start(args, env);
      return { report: (await child.stderr.text()).trim(), exitCode: await child.exited, out: "" };
    },
    loaded() {
      const list = `${path}/dist/loaded`;
      const names = existsSync(list) ? readFileSync(list, "utf8").trim().split("\n") : [];
      rmSync(list, { force: true });
      return names.toSorted();
    },
    [Symbol.dispose]: () => folder[Symbol.dispose](),
  };
}
