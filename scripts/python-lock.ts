/**
 * Writes python/requirements/*.txt from python/pyproject.toml: every package pinned, for all platforms.
 * These files name no registry, while uv.lock does.
 *
 *   bun scripts/python-lock.ts              keeps the pins that still fit
 *   bun scripts/python-lock.ts --upgrade    takes the newest versions; any other option of `uv pip compile` works too
 *
 * @module
 */

import { uv } from "./steps/python-environment.ts";
import {
  lockFile,
  oldestPython,
  type PackageSet,
  pythonFolder,
  requirementOptions,
} from "./steps/python-project.ts";
import { mustRun } from "./steps/run.ts";

await lock("full", []);
await lock("quick", [`--constraints=${lockFile("full")}`]);

async function lock(set: PackageSet, options: readonly string[]): Promise<void> {
  await mustRun(
    [
      ...[await uv(), "pip", "compile", "pyproject.toml", ...requirementOptions(set)],
      ...["--universal", `--python-version=${oldestPython}`, `--output-file=${lockFile(set)}`],
      ...["--quiet", "--no-annotate", "--custom-compile-command=bun scripts/python-lock.ts"],
      ...options,
      ...Bun.argv.slice(2),
    ],
    { cwd: pythonFolder },
  );
}
