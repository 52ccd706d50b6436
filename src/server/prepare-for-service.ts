import { constants, existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { fitDirectory, withFile } from "../system/replace-file.ts";
import { type DataPaths, prepareDirectory } from "../record/store/data-directory.ts";

/**
 * Makes what is missing of a data directory. What root makes belongs to whom the folder around it belongs to, so that a
 * service can start on it. Throws StoreOpenError if it cannot be written.
 */
export function prepareForService(paths: DataPaths): void {
  try {
    makeDirectory(paths.directory);
    if (!existsSync(paths.lock)) fit(paths.lock, "wx");
  } catch {
    // What keeps it from being made is told in words below.
  }
  prepareDirectory(paths);
}

function makeDirectory(path: string): void {
  if (existsSync(path)) return;
  makeDirectory(dirname(path));
  mkdirSync(path, { mode: 0o700 });
  if (process.platform === "win32") return;
  fit(path, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
}

function fit(path: string, flags: string | number): void {
  withFile(path, flags, (descriptor) => fitDirectory(descriptor, path));
}
