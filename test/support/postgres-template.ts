/**
 * The data directory that `initdb` has made once, in dist/test. Copying it takes a tenth of the processor time.
 *
 * @module
 */

import { existsSync, mkdirSync, renameSync, rmSync, statSync } from "node:fs";
import { exclusively } from "../../scripts/steps/exclusively.ts";
import { projectRoot } from "../../scripts/steps/project.ts";
import { outputOf } from "../../scripts/steps/run.ts";

/** Makes `data` a new data directory: by `initialize` the first time for this `initdb` and user, and as a copy afterwards. */
export async function copyOrInitialize(
  initdb: string,
  data: string,
  initialize: () => Promise<void>,
): Promise<void> {
  mkdirSync(`${projectRoot}/dist/test`, { recursive: true });
  const template = `${projectRoot}/dist/test/postgres-${statSync(initdb).mtimeMs}-${process.getuid?.()}`;
  await exclusively(`${template}.lock`, async () => {
    if (existsSync(template)) return;
    await initialize();
    rmSync(`${template}.partial`, { recursive: true, force: true });
    await outputOf(["cp", "-Rp", data, `${template}.partial`]);
    renameSync(`${template}.partial`, template);
  });
  if (!existsSync(data)) await outputOf(["cp", "-Rp", template, data]);
}
