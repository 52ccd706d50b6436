/**
 * Erases the entries of a thread that its newest checkpoints do not need. The other entries stay where they are: without conditional
 * writes, a copy could hide a checkpoint that is appended at the same time, or restore a thread that is being deleted.
 *
 * A graph that continues the newest checkpoint needs only kept entries and later ones. A graph that continues an older checkpoint is
 * protected by the first erasure, the fence: checkpoints and writes from before its record are read and kept, and a saver that
 * appends after the record stores all values again, or is refused (see `CheckpointWriter`).
 *
 * Before it erases, a prune appends the record of the thread's steps, which replaces the records that it has read.
 *
 * @module
 */

import { requireConfirmed, unconfirmedIn } from "../erase.ts";
import { Fence } from "../fence.ts";
import { findCheckpoint } from "./checkpoints.ts";
import { stepRecordKey, type Thread } from "./layout.ts";
import { IncompleteCheckpointError, NeededEntries } from "./needed.ts";
import { Outline, type OutlineEntry } from "./outline.ts";
import { isStranded } from "./stranded.ts";
import { pruneReason } from "../../core/tidying.ts";

/** Values and parts that nothing names after this time belong to a call that broke off. */
const abandonedMs = 3_600_000;
const attemptsMax = 3;

/** Both ends are inclusive. */
export interface Range {
  from: bigint;
  to: bigint;
}

/** Throws, after all erasures are recorded, if a node has not confirmed one. */
export async function pruneThreads(threads: readonly Thread[]): Promise<void> {
  const unconfirmed: string[] = [];
  for (const thread of threads) {
    const erase = async (range: Range): Promise<void> => {
      const answer = await thread.ledger.erase(thread.contextId, range, { reason: pruneReason });
      unconfirmed.push(...unconfirmedIn(thread.contextId, answer));
    };
    for (let attempt = 1; ; attempt++) {
      try {
        await pruneThread(thread, erase);
        break;
      } catch (error) {
        // Another prune may be about to erase the checkpoint, or its writer to store it again.
        if (!(error instanceof IncompleteCheckpointError) || attempt === attemptsMax) throw error;
      }
    }
  }
  requireConfirmed(unconfirmed);
}

async function pruneThread(thread: Thread, erase: (range: Range) => Promise<void>): Promise<void> {
  const outline = new Outline(thread);
  await outline.readOn();
  const { end } = outline;
  const needed = new NeededEntries(outline);
  for (const { newest } of outline.namespaces.values()) {
    if (newest === undefined) continue;
    if (await needed.addIfComplete(newest)) continue;
    if (await isStrandedCheckpoint(thread, newest))
      await erase({ from: newest.sequence, to: newest.sequence });
    // Throws, unless another prune has erased it.
    else await new NeededEntries(outline).add(newest);
    return await pruneThread(thread, erase);
  }
  await addDependencies(outline, needed, end);
  if (!outline.entries.some((entry) => isObsolete(outline, needed, entry))) return;
  if (await recordSteps(outline)) needed.dropStepRecords();

  const fence = fenceOf(outline, needed);
  for (const { sequence } of fence) await erase({ from: sequence, to: sequence });
  await outline.readOn();
  for (const { checkpoints } of outline.namespaces.values())
    for (const checkpoint of checkpoints.values())
      if (checkpoint.sequence > end) await needed.add(checkpoint);
  await addDependencies(outline, needed, end);

  const entries = outline.entries.filter((entry) => entry.sequence <= end && !fence.has(entry));
  // From the end, so that a checkpoint is erased before its values and before the writes of its ancestors.
  for (const range of rangesOf(entries, (entry) => isObsolete(outline, needed, entry)).toReversed())
    await erase(range);
}

async function isStrandedCheckpoint(thread: Thread, checkpoint: OutlineEntry): Promise<boolean> {
  const namespace = { ...thread, name: checkpoint.namespace };
  const entry = await findCheckpoint(namespace, checkpoint.checkpointId);
  return entry?.sequence === checkpoint.sequence && (await isStranded(namespace, entry));
}

/** Adds what the kept checkpoints, and the entries after `end`, need elsewhere in the thread. */
async function addDependencies(outline: Outline, needed: NeededEntries, end: bigint): Promise<void> {
  await needed.addSubgraphStates();
  for (const entry of outline.entries)
    if (entry.kind === "write" && (entry.sequence > end || !isObsolete(outline, needed, entry)))
      await needed.addPiecesOf(entry);
  needed.addUsers();
}

/** Returns false if no record is stored: the server cannot read the thread's steps, or the thread was deleted meanwhile. */
async function recordSteps({ thread: { ledger, contextId }, entries }: Outline): Promise<boolean> {
  const fence = new Fence(ledger, contextId, entries.at(-1)?.sequence ?? 0n);
  const record = await ledger.stepRecord(contextId);
  const steps = record.trimEnd().split("\n").length - 1;
  const isShorter = entries.some(
    ({ kind, metadata }) => kind === "steps" && Number(metadata["steps"]) > steps,
  );
  if (steps === 0 || isShorter) return false;
  const metadata = { steps: String(steps) };
  return await fence.keeps([await ledger.put(contextId, stepRecordKey, record, { metadata })]);
}

/**
 * Returns the checkpoints to erase first: the oldest one, and those that a writer with a slow clock has overtaken. One of these would
 * become the newest if a prune broke off after erasing later entries.
 */
function fenceOf(outline: Outline, needed: NeededEntries): Set<OutlineEntry> {
  const obsolete = outline.entries.filter((entry) => entry.kind === "checkpoint" && !needed.has(entry));
  return new Set(obsolete.filter((entry, at) => at === 0 || entry.checkpointId > newestIdOf(outline, entry)));
}

/** Entries can be stored before their checkpoint, so an entry that is not needed yet may have to stay. */
function isObsolete(outline: Outline, needed: NeededEntries, entry: OutlineEntry): boolean {
  if (needed.has(entry)) return false;
  const { checkpoints, lastSequence } = outline.namespaceOf(entry);
  const isAbandoned = Date.now() - entry.timeMs > abandonedMs;
  switch (entry.kind) {
    case "checkpoint":
    case "steps":
      return true;
    case "write":
      return checkpoints.has(entry.checkpointId) || entry.checkpointId < newestIdOf(outline, entry);
    case "id":
    case "value":
      return entry.sequence < lastSequence || isAbandoned;
    case "parts": {
      const owner = outline.partOwners.get(entry.key);
      return owner === undefined ? isAbandoned : owner.kind !== "parts" && isObsolete(outline, needed, owner);
    }
    case "foreign":
      return false;
  }
}

function newestIdOf(outline: Outline, entry: OutlineEntry): string {
  return outline.namespaceOf(entry).newest?.checkpointId ?? "";
}

/** Returns a range for each run of selected entries. */
function rangesOf(entries: readonly OutlineEntry[], isSelected: (entry: OutlineEntry) => boolean): Range[] {
  const ranges: Range[] = [];
  let open: Range | undefined;
  for (const entry of entries) {
    if (!isSelected(entry)) open = undefined;
    else if (open === undefined) ranges.push((open = { from: entry.sequence, to: entry.sequence }));
    else open.to = entry.sequence;
  }
  return ranges;
}
