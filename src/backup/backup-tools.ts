/**
 * What the commands `backup` and `restore` can do with a place.
 *
 * @module
 */

import type { Client } from "@connectrpc/connect";
import type { Access } from "../copy/places.ts";
import type { Hasher } from "../core/hasher.ts";
import type { BackupService } from "../gen/converge/ledger/v1/backup_pb.ts";
import { directoryPlace } from "./places/directory-place.ts";
import { s3Place } from "./places/s3-place.ts";
import {
  restoreBackup,
  type RestoreRequest,
  type RestoreResult,
  verifyBackup,
  type VerifyRequest,
  type VerifyResult,
} from "./restore-backup.ts";
import { type BackupRequest, type BackupResult, takeBackup } from "./take-backup.ts";

export type { BackupSummary } from "./saved-backup.ts";
export type { RestoreResult, VerifyResult };

export type BackupServer = Client<typeof BackupService>;

/** Is told how many entries are done; `total` is 0 if it is not known. What it throws ends the work. */
export type Progress = (
  phase: "comparing" | "copying" | "erasing" | "restoring" | "verifying",
  done: number,
  total: number,
) => Promise<void>;

/** Each rejects with an Error that says why. */
export interface BackupTools {
  take(request: BackupRequest): Promise<BackupResult>;
  verify(request: VerifyRequest): Promise<VerifyResult>;
  restore(request: RestoreRequest): Promise<RestoreResult>;
}

/** `address` is a directory or begins with `s3://`. */
export function backupAt(address: string, access: Access, hasher: Hasher): BackupTools {
  const place = address.startsWith("s3://") ? s3Place(address, access.env) : directoryPlace(address);
  return {
    take: (request) => takeBackup(place, request, hasher),
    verify: (request) => verifyBackup(place, request, access, hasher),
    restore: (request) =>
      restoreBackup(place, request, { ...access, passwordFile: request.passwordFile }, hasher),
  };
}
