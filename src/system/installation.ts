/**
 * Finds the paths that the console's empty screen puts into its commands.
 *
 * @module
 */

import { readdir, stat } from "node:fs/promises";
import { dirname, join } from "node:path";

export interface Installation {
  /** The words that start this program. */
  readonly command: readonly string[];
  /** A folder or wheel that pip can install; empty if none lies near the program. */
  readonly pythonClient: string;
}

/** From `node_modules/converge-ledger/bin` up to the folder with the files of a release. */
const foldersMax = 4;
const writableByAll = 0o002;

export async function findInstallation(command: readonly string[]): Promise<Installation> {
  let folder = command.at(-1) ?? "";
  for (let level = 0; level < foldersMax; level += 1) {
    folder = dirname(folder);
    // A folder that cannot be read has nothing to offer.
    const pythonClient = await pythonClientIn(folder).catch(() => undefined);
    if (pythonClient !== undefined) return { command, pythonClient };
  }
  return { command, pythonClient: "" };
}

async function pythonClientIn(folder: string): Promise<string | undefined> {
  // In a folder such as /tmp, anybody may have left a package.
  if (process.platform !== "win32" && ((await stat(folder)).mode & writableByAll) !== 0) return undefined;
  const source = join(folder, "python");
  if (await Bun.file(join(source, "src/converge_ledger/__init__.py")).exists()) return source;
  const wheels = (await readdir(folder)).filter((name) => /^converge_ledger-\d.*\.whl$/.test(name));
  const newest = wheels.toSorted((a, b) => a.localeCompare(b, "en", { numeric: true })).at(-1);
  return newest && join(folder, newest);
}
