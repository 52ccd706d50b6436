/**
 * Files are named `<number>-<run>[-<count>].<kind>`. Each run of the command has a random id and a number above all that it finds,
 * so it never writes a file of another run, and the manifest with the greatest number is the backup.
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

/** Returns the files of one kind, oldest first. */
export function ofKind(files: readonly ListedFile[], kind: string): ListedFile[] {
  return files
    .filter(({ name }) => name.endsWith(`.${kind}`) && form.test(name))
    .sort((a, b) => (numberOf(a.name) ?? 0) - (numberOf(b.name) ?? 0));
}
