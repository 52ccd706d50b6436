/**
 * Where the server of the local memory listens. `address` counts only while `address.lock` is held, and the operating system releases
 * that lock with the process. So what a killed server leaves behind leads to no program that gets its port later.
 *
 * @module
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createOwnFile, type DataPaths, dataPaths } from "../../record/store/data-directory.ts";
import { DirectoryLock } from "../../record/store/directory-lock.ts";
import { StoreOpenError } from "../../record/store/sqlite-failure.ts";
import { replaceFile } from "../../system/replace-file.ts";

const lockAttemptsMax = 500;

/** For the server that has the directory open. It must release the lock before it stops listening. */
export async function publishAddress(directory: string, url: string): Promise<DirectoryLock> {
  const paths = pathsOf(directory);
  replaceFile(join(directory, "address"), `${url}\n`);
  createOwnFile(paths.lock);
  for (let attempt = 1; ; attempt += 1) {
    try {
      return DirectoryLock.acquire(paths);
    } catch (error) {
      // Others hold it for a moment when they look.
      if (!isLocked(error) || attempt === lockAttemptsMax) throw error;
      await Bun.sleep(10);
    }
  }
}

export function liveAddress(directory: string): string | undefined {
  try {
    // Asking the system for the holders takes milliseconds, and this runs before every call.
    DirectoryLock.share(pathsOf(directory), () => []).release();
    return undefined;
  } catch (error) {
    return isLocked(error) ? readFileSync(join(directory, "address"), "utf8").trim() : undefined;
  }
}

export function isLocked(error: unknown): boolean {
  return error instanceof StoreOpenError && error.kind === "locked";
}

function pathsOf(directory: string): DataPaths {
  return { ...dataPaths(directory), lock: join(directory, "address.lock") };
}
