import { create } from "@bufbuild/protobuf";
import { hashBytes, packHashes } from "../../core/hasher.ts";
import { type BackupRun, BackupRunSchema } from "../../gen/converge/ledger/v1/backup_pb.ts";
import type { StoredEntry } from "../ledger/store-port.ts";

export function runOf(contextId: string, after: bigint, rows: readonly StoredEntry[]): BackupRun {
  const contentHashes = packHashes(rows.map(({ contentHash }) => contentHash));
  return create(BackupRunSchema, { contextId, after, contentHashes, entries: rows.map(({ wire }) => wire) });
}

export function rowsOf({ after, entries, contentHashes }: BackupRun): StoredEntry[] {
  const first = Number(after) + 1;
  return entries.map((wire, index) => ({
    sequence: first + index,
    contentHash: contentHashes.subarray(hashBytes * index, hashBytes * (index + 1)),
    wire,
  }));
}

export function runBytes({ contextId, entries, contentHashes }: BackupRun): number {
  return entries.reduce((sum, { length }) => sum + length, contextId.length + contentHashes.length);
}
