/**
 * Records what the adapters of a release store, and what they read from it. The scenarios are in test/adapters/released and
 * python/tests/released.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { basename } from "node:path";
import type { Expected, Results } from "../../test/adapters/released/observe.ts";
import type { Language } from "../../test/adapters/released/scenario.ts";
import { temporaryDirectory } from "../../test/store/temporary-directory.ts";
import { startServerProcess } from "../../test/support/server-process.ts";
import { installFrameworks } from "../steps/install.ts";
import { bun } from "../steps/project.ts";
import { pythonEnvironment } from "../steps/python-environment.ts";
import { pythonFolder } from "../steps/python-project.ts";
import { outputOf } from "../steps/run.ts";

interface Release {
  /** The release's source, with its packages installed. */
  readonly checkout: string;
  readonly executable: string;
  /** Is named after the version. */
  readonly folder: string;
}

/** Writes `adapters/backup` and `adapters/expected.json.gz` in the folder, if the release has adapters. */
export async function recordAdapters({ checkout, executable, folder }: Release): Promise<void> {
  if (!existsSync(`${checkout}/src/adapters`)) return;
  const version = basename(folder);
  await installFrameworks();
  const programs: [Language, string[]][] = [
    ["javascript", [bun, `${import.meta.dir}/adapters/run-step.ts`, checkout, executable]],
  ];
  if (existsSync(`${checkout}/python`))
    programs.push(["python", [await pythonEnvironment("full"), `${import.meta.dir}/adapters/run_step.py`]]);

  await using server = await startServerProcess({ executable });
  using scratch = temporaryDirectory();
  const expected: Expected = {};
  const runStep = async (step: "write" | "resume"): Promise<void> => {
    const output = `${scratch.path}/results.json`;
    const env = { PYTHONPATH: `${checkout}/python/src:${pythonFolder}/tests` };
    for (const [language, program] of programs) {
      await outputOf([...program, step, version, server.url, output], { env });
      const results = (expected[language] ??= {});
      for (const [name, result] of Object.entries((await Bun.file(output).json()) as Results))
        results[name] = { ...results[name], ...result };
    }
  };

  await rm(`${folder}/adapters`, { recursive: true, force: true });
  await runStep("write");
  await outputOf([executable, "backup", `${folder}/adapters/backup`, "--without-key", "--url", server.url]);
  // It would keep the backup out of the repository.
  await rm(`${folder}/adapters/backup/.gitignore`, { force: true });
  await runStep("resume");
  await Bun.write(
    `${folder}/adapters/expected.json.gz`,
    Bun.gzipSync(JSON.stringify(expected), { level: 9 }),
  );
}
