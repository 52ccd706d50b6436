/**
 * Files are named `<number>-<run>[-<count>].<kind>`. Each run of the command has a random id and a number above all that it finds,
 * so it never writes a file of another run, and the manifest with the greatest number is the backup.
 *
 * A count of nine digits marks a piece that its run keeps after a failure, so that a later run can reuse it. A run deletes its other
 * files when it fails, which may be long after it has lost the lock.
 *
 * @module
 */

import type { ListedFile } from "./places/place.ts";

const form =
  /^(\d{6,12})-[0-9a-f]{8}(?:-\d{1,9})?\.(?:manifest|index|piece|key|first|lock|alive)(?:\.partial)?$/;

/** Returns the number of the run that wrote a file; undefined if it is no file of a backup. */
export function numberOf(name: string): number | undefined {
  const digits = form.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Returns the number and the id of the run that wrote a file. */
export function runIn(name: string): string {
  return name.split(/[-.]/, 2).join("-");
}

export function reusablePieceName(run: string, count: number): string {
  return `${run}-${String(count).padStart(9, "0")}.piece`;
}

/** Returns the reusable pieces of the runs after the newest manifest, in the order in which they were written. */
export function leftoverPieces(files: readonly ListedFile[]): ListedFile[] {
  const finished = numberOf(ofKind(files, "manifest").at(-1)?.name ?? "") ?? 0;
  const byName = files.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return ofKind(byName, "piece").filter(
    ({ name }) => /-\d{9}\.piece$/.test(name) && (numberOf(name) ?? 0) > finished,
  );
}

/** Returns the files of one kind, oldest first. */
export function ofKind(files: readonly ListedFile[], kind: string): ListedFile[] {
  return files
    .filter(({ name }) => name.endsWith(`.${kind}`) && form.test(name))
    .sort((a, b) => (numberOf(a.name) ?? 0) - (numberOf(b.name) ?? 0));
}
