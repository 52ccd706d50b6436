/**
 * What the commands `backup`, `restore` and `removals` can do.
 *
 * @module
 */

import type { Client } from "@connectrpc/connect";
import type { BackupService } from "../../gen/converge/ledger/v1/backup_pb.ts";

export type { Access } from "../copy/places.ts";
export { openPlace } from "./places/open-place.ts";
export type { Waiting } from "./places/place.ts";
export { listRemovals } from "./removals/list-removals.ts";
export { restoreBackup, type RestoreResult, verifyBackup, type VerifyResult } from "./restore-backup.ts";
export type { BackupSummary } from "./saved-backup.ts";
export { takeBackup } from "./take-backup.ts";

export type BackupServer = Client<typeof BackupService>;

/** Is told how many entries are done; `total` is 0 if it is not known. What it throws ends the work. */
export type Progress = (
  phase: "comparing" | "copying" | "erasing" | "merging" | "restoring" | "verifying",
  done: number,
  total: number,
) => Promise<void>;
