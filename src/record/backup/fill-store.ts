/**
 * Writes a backup into a store, and verifies what the store has then.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { LogCopier, logText } from "../copy/log-copier.ts";
import { entryOf } from "../../core/erasure.ts";
import type { Hasher } from "../../core/hasher.ts";
import { accessContextId } from "../../core/own-contexts.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { readHeadRecord } from "../damage/read-head-record.ts";
import { logPages, pagesOf } from "../damage/stored-rows.ts";
import { verifyStore } from "../damage/verify-data.ts";
import { extendedTo } from "../damage/verify-head-leaves.ts";
import { carryOutOffline } from "../erasure/carry-out-offline.ts";
import {
  type File,
  PieceSchema,
  type SavedLog,
  SavedLogSchema,
} from "../../gen/converge/backup/v1/files_pb.ts";
import { type Head, nodeLogId, type Store, type StoredEntry, type WholeStore } from "../ledger/store-port.ts";
import { emptyFrontier, frontierRoot } from "../../core/merkle/frontier.ts";
import { emptyRoot } from "../../core/merkle/tree-profile.ts";
import type { Progress } from "./backup-ports.ts";
import { newestSmall } from "./piece-merger.ts";
import { hasContents } from "./removals/context-erasures.ts";
import { revokedKey } from "./removals/removal-finder.ts";
import { rowsOf } from "./runs.ts";
import { damaged, readChecked, readPacked, rootOf, type SavedBackup, summaryOf } from "./saved-backup.ts";
import { ValueSpool } from "./values/value-spool.ts";

interface Filling {
  readonly backup: SavedBackup;
  readonly store: Store;
  readonly hasher: Hasher;
  readonly progress: Progress;
}

const contextsPerPage = 1000;

/** Continues after what the store has. Returns the greatest generation that any log was signed in. */
export async function fillStore(filling: Filling): Promise<number> {
  const { backup, store, hasher } = filling;
  const { checkpoint } = backup.manifest;
  const heads = new Map<string, Head>();
  for await (const page of logPages(store, contextsPerPage))
    for (const { contextId, head } of page) heads.set(contextId, head);
  const isResumed = heads.size > 0;
  const generations = await copyPieces(filling, heads);
  for (const { contextId, generation } of backup.logs.values())
    generations.set(contextId, Number(generation));
  const root = emptyRoot(hasher);
  const signed = [...generations]
    .filter(([contextId, generation]) => contextId !== nodeLogId && generation > checkpoint.generation)
    .map(([contextId, generation]) => ({ contextId, generation, size: 0, root }));
  signed.push({
    contextId: nodeLogId,
    generation: checkpoint.generation,
    size: checkpoint.size,
    root: checkpoint.root,
  });
  for (let at = 0; at < signed.length; at += contextsPerPage)
    await store.commit({ rows: [], heads: [], signed: signed.slice(at, at + contextsPerPage) });
  // A restore that is continued from a newer backup has entries that were erased since.
  await carryOutOffline(store, hasher);
  await verify(filling, (what, problem) =>
    isResumed
      ? new Error(
          `the restore that was continued does not verify: ${what}: ${problem}; restore into an empty target`,
        )
      : damaged(backup.place, what, problem),
  );
  return signed.reduce((most, { generation }) => Math.max(most, generation), 0);
}

/** Returns generations for the contexts that the manifest calls lost. Any other that is missing is damage. */
async function copyPieces(
  { backup, store, hasher, progress }: Filling,
  heads: Map<string, Head>,
): Promise<Map<string, number>> {
  const { place, manifest, logs } = backup;
  const { entries: total } = summaryOf(backup);
  const lost = new Map(manifest.lostContexts.map((contextId) => [contextId, 0]));
  const copier = new LogCopier(store, hasher, (contextId, sequence, problem) =>
    damaged(place, `entry ${sequence} of ${logText(contextId)}`, problem),
  );
  const rank = ({ first }: File): number => Number(first?.contextId === nodeLogId);
  // A backup that runs meanwhile may merge these.
  const readEarly = new Map<File, Uint8Array>();
  for (const file of newestSmall(manifest.pieces)) readEarly.set(file, await readChecked(place, file));
  let done = 0;
  const files = manifest.pieces.toSorted((a, b) => rank(a) - rank(b));
  const leastNeeded = leastValuesFrom(files);
  using spool = new ValueSpool();
  for (const [index, file] of files.entries()) {
    const piece = await readPacked(place, file, PieceSchema, readEarly.get(file));
    spool.removeBelow(leastNeeded[index] ?? 0);
    spool.add(piece);
    for await (const run of spool.wholeRuns(piece)) {
      const { contextId } = run;
      const log = logs.get(contextId);
      if (log === undefined) throw damaged(place, file.name, `${logText(contextId)} is not in the index`);
      const has = heads.get(contextId);
      const rows = rowsOf(run).filter(({ sequence }) => sequence > (has?.latest ?? 0));
      if (rows.length > 0) heads.set(contextId, await copier.add(contextId, log, has, rows));
      if (contextId !== nodeLogId) done += run.entries.length;
      else
        for (const leaf of run.entries.flatMap((wire) => readHeadRecord(wire) ?? []))
          if (lost.has(leaf.contextId)) lost.set(leaf.contextId, leaf.generation + 1);
      await progress("restoring", done, total);
    }
  }
  await copier.flush();
  return lost;
}

/** Returns for each piece the least number of a value that it or a later one needs. */
function leastValuesFrom(files: readonly File[]): number[] {
  let least = Infinity;
  return files
    .toReversed()
    .map(({ values }) => (least = Math.min(least, Number(values?.first ?? Infinity))))
    .reverse();
}

async function verify(
  { backup, store, hasher, progress }: Filling,
  wrong: (what: string, problem: string) => Error,
): Promise<void> {
  const { entries: total } = summaryOf(backup);
  const whole: WholeStore = {
    ...store,
    // All three were derived from the entries a moment ago.
    faults: () => [],
    misplacedIds: () => [],
    signedHeads: () => [],
  };
  const unseen = new Map(backup.logs);
  for await (const step of verifyStore(whole, hasher)) {
    if (step.kind === "progress") await progress("verifying", Math.min(step.verified, total), total);
    if (step.kind !== "damage" && step.kind !== "log") continue;
    const contextId = step.log.kind === "context" ? step.log.contextId : nodeLogId;
    if (step.kind === "damage")
      throw wrong(
        `${step.sequence > 0 ? `entry ${step.sequence} of ` : ""}${logText(contextId)}`,
        step.detail,
      );
    // Removals are repeated even in a context that the backup lacks.
    const saved = unseen.get(contextId) ?? create(SavedLogSchema, { contextId });
    const isSaved =
      sameBytes(step.root, rootOf(saved, hasher)) || (await hasOnlyRemovalsAfter(saved, store, hasher));
    if (!isSaved) throw wrong(logText(contextId), "its entries do not have the root that the server signed");
    unseen.delete(contextId);
  }
  const [missing] = unseen.keys();
  if (missing !== undefined) throw wrong(logText(missing), "its entries are missing");
}

/** Tells if the store has the saved log, and after it only records and placeholders that an interrupted restore took from a newer source. */
async function hasOnlyRemovalsAfter(saved: SavedLog, store: Store, hasher: Hasher): Promise<boolean> {
  const size = Number(saved.size);
  const head = await store.head(saved.contextId);
  if (head === undefined || head.latest <= size) return false;
  const isRemoval = (row: StoredEntry): boolean =>
    saved.contextId === accessContextId ? entryOf(row)?.key === revokedKey : !hasContents(row);
  for await (const rows of pagesOf(store, { log: head.log, after: size, through: head.latest }))
    if (!rows.every(isRemoval)) return false;
  const frontier = await extendedTo({ store, hasher }, head.log, emptyFrontier, size);
  return (
    frontier !== undefined && sameBytes(frontierRoot(frontier, "rfc6962", hasher), rootOf(saved, hasher))
  );
}
