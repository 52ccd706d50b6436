import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A directory of its own for one test, gone at the end of its block. */
export interface TemporaryDirectory extends Disposable {
  readonly path: string;
}

/** For tests whose subject is durability: `npm test` may have other temporary files in memory. */
export const onDisk = process.env["TEST_DISK_TMPDIR"] ?? tmpdir();

export function temporaryDirectory(parent = tmpdir()): TemporaryDirectory {
  const path = mkdtempSync(join(parent, "ledger-store-"));
  return { path, [Symbol.dispose]: () => rmSync(path, { recursive: true, force: true }) };
}
