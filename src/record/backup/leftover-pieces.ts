/**
 * Reuses the pieces of runs that failed or were killed. No manifest names them, so each is read, hashed and compared with the server.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type Frontier, hashBytes } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { judgeRows } from "../damage/verification-rows.ts";
import { type File, FileSchema, PieceSchema } from "../../gen/converge/backup/v1/files_pb.ts";
import type { BackupRun } from "../../gen/converge/ledger/v1/backup_pb.ts";
import { frontierRoot } from "../../core/merkle/frontier.ts";
import { type LogFetcher, type WantedLog, withPages } from "./log-fetcher.ts";
import { describedPiece } from "./piece-size.ts";
import type { ListedFile } from "./places/place.ts";
import { rowsOf } from "./runs.ts";
import { readPacked, unpack } from "./saved-backup.ts";
import type { Update } from "./take-backup.ts";
import { hasValues, recentPieces } from "./values/piece-values.ts";
import { ScratchError } from "./values/scratch-table.ts";
import { ValueSpool } from "./values/value-spool.ts";
import { sha256Hex } from "../../system/sha256.ts";

/** Gives the fetcher each piece that continues the backup with entries of the server, and yields its file. */
export async function* reuseLeftovers(
  leftovers: readonly ListedFile[],
  contexts: readonly WantedLog[],
  fetcher: LogFetcher,
  parts: Update,
): AsyncGenerator<File, void> {
  const wanted = new Map(contexts.map((log) => [log.contextId, log]));
  const { place, sharer, before } = parts;
  using spool = new ValueSpool();
  // The failed runs have continued the same manifest, so they have found repeats in the same pieces.
  const unread = recentPieces(before?.manifest.pieces ?? []).filter(hasValues);
  for (const { name, bytes: listedBytes } of leftovers) {
    const packed = listedBytes > limits.backupFileBytesMax ? undefined : await place.read(name);
    if (packed === undefined) continue;
    const piece = unlessThrown(() => unpack(packed, PieceSchema));
    if (piece === undefined || piece.runs.length === 0 || !sharer.canFollow(piece)) continue;
    try {
      if (piece.payloads.length > 0)
        for (const file of unread.splice(0)) spool.add(await readPacked(place, file, PieceSchema));
      spool.add(piece);
      const frontiers = await frontiersAfter(spool.wholeRuns(piece), wanted, parts);
      if (frontiers === undefined || !(await serverAgrees(frontiers, parts))) {
        spool.remove(piece);
        continue;
      }
    } catch (error) {
      // The rest is fetched again. A failure would keep these pieces, and so stop every later run too.
      if (error instanceof ScratchError) return;
      throw error;
    }
    sharer.learn(piece);
    for await (const run of spool.wholeRuns(piece)) {
      const log = wanted.get(run.contextId);
      if (log !== undefined) fetcher.reuse(log, run);
    }
    yield describedPiece(
      create(FileSchema, { name, bytes: packed.length, sha256: sha256Hex(packed) }),
      piece,
    );
  }
}

/** Returns undefined if a run is damaged, does not continue its log, or reaches beyond the server's. */
async function frontiersAfter(
  runs: AsyncIterable<BackupRun>,
  wanted: ReadonlyMap<string, WantedLog>,
  { logs, hasher }: Update,
): Promise<Map<string, Frontier> | undefined> {
  const frontiers = new Map<string, Frontier>();
  for await (const run of runs) {
    const { contextId, after, entries, contentHashes } = run;
    const { size = 0n, frontier: subtrees = new Uint8Array() } = logs.get(contextId) ?? {};
    const from = frontiers.get(contextId) ?? { size: Number(size), subtrees };
    const fits =
      entries.length > 0 &&
      contentHashes.length === hashBytes * entries.length &&
      Number(after) === from.size &&
      from.size + entries.length <= (wanted.get(contextId)?.size ?? 0n);
    if (!fits || judgeRows(contextId, rowsOf(run), hasher).some(({ problem }) => problem !== undefined))
      return undefined;
    frontiers.set(contextId, hasher.extend(from, contentHashes, "rfc6962"));
  }
  return frontiers;
}

async function serverAgrees(
  frontiers: ReadonlyMap<string, Frontier>,
  { server, source, hasher }: Update,
): Promise<boolean> {
  const ranges = [...frontiers].map(([contextId, frontier]) => ({
    contextId,
    after: BigInt(frontier.size),
    root: frontierRoot(frontier, "rfc6962", hasher),
  }));
  for await (const [{ root }, page] of withPages(server, source.nodeId, ranges))
    if (page === undefined || !sameBytes(root, page.root)) return false;
  return true;
}
