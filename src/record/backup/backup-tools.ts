/**
 * What the commands `backup`, `restore` and `removals` can do.
 *
 * @module
 */

export type { Access } from "../copy/places.ts";
export type { BackupServer, Progress } from "./backup-ports.ts";
export { openPlace } from "./places/open-place.ts";
export type { Waiting } from "./places/place.ts";
export { listRemovals } from "./removals/list-removals.ts";
export { restoreBackup, type RestoreResult, verifyBackup, type VerifyResult } from "./restore-backup.ts";
export type { BackupSummary } from "./saved-backup.ts";
export { takeBackup } from "./take-backup.ts";
