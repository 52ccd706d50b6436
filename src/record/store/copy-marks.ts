/**
 * The files that keep servers out of a data directory: a copy into it is not finished, or its ledger has moved to another place.
 *
 * @module
 */

import { existsSync, readFileSync, rmSync } from "node:fs";
import { replaceFile, syncDirectory } from "../../system/replace-file.ts";
import { type DataPaths, copyUnfinished, dataPaths, directoryError } from "./data-directory.ts";
import { sqliteCode, StoreOpenError } from "./sqlite-failure.ts";

/** Returns why a marked ledger is refused, and the ways back. */
export function movedText(place: string): string {
  return (
    `its ledger has moved to ${place}, and serving both would sign two histories under one name; serve that one, ` +
    "or move it back with `converge-ledger copy`, or run `converge-ledger keygen --restored` on this one to serve it under new names"
  );
}

/** Throws StoreOpenError if the ledger of the directory has moved, or may be only a part of one. */
export function requireServable(directory: string): void {
  const paths = dataPaths(directory);
  if (!existsSync(paths.unfinishedCopy) && !existsSync(paths.moved)) return;
  const place = movedTo(paths);
  const [kind, why] =
    place === undefined ? (["locked", copyUnfinished] as const) : (["io", movedText(place)] as const);
  throw new StoreOpenError(kind, `Cannot use the data directory ${directory}: ${why}`);
}

/** Returns the place that the ledger has moved to; undefined if it has not. Throws StoreOpenError. */
export function movedTo({ directory, moved }: DataPaths): string | undefined {
  try {
    return readFileSync(moved, "utf8").trim();
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes(sqliteCode(error))) return undefined;
    throw directoryError(directory, error);
  }
}

/** The caller holds the lock of the directory. */
export function markMoved({ moved }: DataPaths, place: string): void {
  // `replaceFile` writes one byte for each character.
  replaceFile(moved, Buffer.from(`${place}\n`).toString("latin1"));
}

/** Lets servers start after a copy or a move. The caller holds the lock of the directory. */
export function removeMarks({ directory, moved, unfinishedCopy }: DataPaths): void {
  rmSync(unfinishedCopy, { force: true });
  rmSync(moved, { force: true });
  syncDirectory(directory);
}

/** Keeps servers out until `removeMarks`. The caller holds the lock of the directory. */
export function markUnfinished({ directory, moved, unfinishedCopy }: DataPaths): void {
  replaceFile(unfinishedCopy, "");
  rmSync(moved, { force: true });
  syncDirectory(directory);
}
