/**
 * What the commands `backup`, `restore` and `removals` can do.
 *
 * @module
 */

import type { Client } from "@connectrpc/connect";
import type { Access } from "../copy/places.ts";
import type { Hasher } from "../core/hasher.ts";
import type { BackupService } from "../gen/converge/ledger/v1/backup_pb.ts";
import { openPlace } from "./places/open-place.ts";
import type { Place, Waiting } from "./places/place.ts";
import {
  restoreBackup,
  type RestoreRequest,
  type RestoreResult,
  verifyBackup,
  type VerifyRequest,
  type VerifyResult,
} from "./restore-backup.ts";
import { type BackupRequest, type BackupResult, takeBackup } from "./take-backup.ts";

export { type ListRequest, listRemovals } from "./removals/list-removals.ts";
export type { BackupSummary } from "./saved-backup.ts";
export type { RestoreResult, VerifyResult, Waiting };

export type BackupServer = Client<typeof BackupService>;

/** Is told how many entries are done; `total` is 0 if it is not known. What it throws ends the work. */
export type Progress = (
  phase: "comparing" | "copying" | "erasing" | "merging" | "restoring" | "verifying",
  done: number,
  total: number,
) => Promise<void>;

/** Each rejects with an Error that says why. */
export interface BackupTools {
  take(request: BackupRequest, waiting?: Waiting): Promise<BackupResult>;
  verify(request: VerifyRequest, waiting?: Waiting): Promise<VerifyResult>;
  restore(request: RestoreRequest, waiting?: Waiting): Promise<RestoreResult>;
}

/** `address` is a directory or begins with `s3://`. */
export function backupAt(address: string, access: Access, hasher: Hasher): BackupTools {
  const place = (waiting?: Waiting): Place => openPlace(address, access.env, waiting);
  // An address that cannot be used is refused before any other work.
  place();
  return {
    take: (request, waiting) => takeBackup(place(waiting), request, hasher),
    verify: (request, waiting) => verifyBackup(place(waiting), request, access, hasher),
    restore: (request, waiting) =>
      restoreBackup(
        place(waiting),
        request,
        { ...access, passwordFile: request.passwordFile },
        hasher,
        waiting,
      ),
  };
}
