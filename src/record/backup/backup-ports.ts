/**
 * The server that a backup reads, and who is told of its progress.
 *
 * @module
 */

import type { Client } from "@connectrpc/connect";
import type { BackupService } from "../../gen/converge/ledger/v1/backup_pb.ts";

export type BackupServer = Client<typeof BackupService>;

/** Is told how many entries are done; `total` is 0 if it is not known. What it throws ends the work. */
export type Progress = (
  phase: "comparing" | "copying" | "erasing" | "merging" | "restoring" | "verifying",
  done: number,
  total: number,
) => Promise<void>;
