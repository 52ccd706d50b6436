/**
 * An application is `with_NAME.py` with the packages of `requirements/NAME.txt`, or `with-NAME.mjs` with those of package.json.
 *
 * @module
 */

import { bun } from "../../steps/project.ts";
import { environmentWith } from "../../steps/python-environment.ts";
import { outputOf } from "../../steps/run.ts";
import manifest from "./package.json" with { type: "json" };

export interface Application {
  readonly command: readonly string[];
  /** By the name of the package. */
  readonly versions: ReadonlyMap<string, string>;
}

const folder = import.meta.dir;

/** Installs the application's packages on first use. */
export async function installedApplication(name: string): Promise<Application> {
  const script = `${folder}/with-${name}.mjs`;
  if (await Bun.file(script).exists()) {
    await outputOf([bun, "install", "--frozen-lockfile"], { cwd: folder });
    return { command: [process.execPath, script], versions: new Map(Object.entries(manifest.dependencies)) };
  }
  const lockFile = `${folder}/requirements/${name}.txt`;
  const pins = (await Bun.file(lockFile).text()).matchAll(/^(\S+)==(\S+)/gm);
  return {
    command: [
      await environmentWith(`refunds-${name}`, [lockFile, `${folder}/requirements/ledger-client.txt`]),
      `${folder}/with_${name.replaceAll("-", "_")}.py`,
    ],
    versions: new Map(pins.map(([, pinned = "", version = ""]) => [pinned, version])),
  };
}
