/**
 * The one check of the mode of a file with secret keys.
 *
 * @module
 */

import { fchmodSync, fstatSync } from "node:fs";
import { systemErrorText } from "../core/errors.ts";
import type { Log } from "../core/log.ts";

/** The log of the server that uses a key file. */
export type KeyFileLog = Pick<Log, "info" | "warn">;

export interface OpenKeyFile {
  readonly path: string;
  readonly descriptor: number;
  /** Only a server changes the mode. The owner who runs a command may have given the file to the server's group on purpose. */
  readonly serverLog: KeyFileLog | undefined;
  /** Refuses, or warns of, a mode such as "0644". */
  readonly exposed: (mode: string) => void;
}

const rightsOf = { owner: 0o700, group: 0o070, everybody: 0o007 };

/**
 * Calls `exposed` if everybody has a right to the file. A server takes the rights of the group away, because Kubernetes grants them at each
 * mount of a volume with `fsGroup`. Another user's file is left to its owner, as in ssh: https://man.openbsd.org/ssh#FILES
 */
export function checkKeyFileMode({ path, descriptor, serverLog, exposed }: OpenKeyFile): void {
  const stat = fstatSync(descriptor);
  if (process.getuid?.() !== stat.uid) return;
  const mode = (stat.mode & 0o777).toString(8).padStart(4, "0");
  if ((stat.mode & rightsOf.everybody) !== 0) return exposed(mode);
  if ((stat.mode & rightsOf.group) === 0 || serverLog === undefined || !stat.isFile()) return;
  const why = restrictToOwner(descriptor, stat.mode);
  if (why === undefined) {
    serverLog.info("a key file was open to its group, and is now its owner's alone", {
      path,
      formerMode: mode,
    });
  } else {
    const remedy = "give it mode 0600 where it comes from, or see that no other user is in its group";
    serverLog.warn("a key file is open to its group, and is used all the same", { path, mode, why, remedy });
  }
}

/** Returns why the group keeps its rights, if it does. A read-only file stays read-only. */
function restrictToOwner(descriptor: number, mode: number): string | undefined {
  try {
    fchmodSync(descriptor, mode & rightsOf.owner);
  } catch (error) {
    return systemErrorText(error);
  }
  return (fstatSync(descriptor).mode & rightsOf.group) === 0 ? undefined : "its file system ignores modes";
}
