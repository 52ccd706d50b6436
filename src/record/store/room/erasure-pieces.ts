import type { ErasureStep, Tombstone } from "../../ledger/store-port.ts";
import { type LongBlock, type TombstoneGroup, tombstoneGroups } from "./erasure-costs.ts";

/** About what a step writes to the write-ahead log, beside its tombstones. */
const stepBytes = 16 * 1024;

/** One transaction. */
export interface ErasurePiece {
  readonly steps: readonly ErasureStep[];
  /** About how much it adds to the file; 0 if it needs no new room. */
  readonly growth: number;
  /** True if its shared values may need more room than a piece has. It marks nothing, so they can be deleted before the next piece. */
  readonly releasesValues: boolean;
}

interface GroupedStep {
  readonly step: ErasureStep;
  readonly groups: readonly TombstoneGroup[];
}

/**
 * Cuts steps into transactions that write about `bytesMax` each, or one group of tombstones. What a step marks comes with its last
 * tombstones, so the pieces have the effect of the steps, and may end anywhere. Steps that grow the file come last, in pieces of their own.
 */
export function* erasurePieces(
  steps: readonly ErasureStep[],
  bytesMax: number,
  longBlocksOf: (step: ErasureStep) => readonly LongBlock[],
): Generator<ErasurePiece> {
  const grouped = steps.map((step) => ({
    step,
    groups: tombstoneGroups(step.tombstones, longBlocksOf(step)),
  }));
  const freeing = grouped.filter((step) => !grows(step));
  yield* cut(freeing, bytesMax);
  yield* cut(grouped.filter(grows), bytesMax);
}

function grows({ groups }: GroupedStep): boolean {
  return groups.reduce((sum, { growth }) => sum + growth, 0) > 0;
}

function* cut(grouped: readonly GroupedStep[], bytesMax: number): Generator<ErasurePiece> {
  const steps: ErasureStep[] = [];
  const tombstones: Tombstone[] = [];
  let writtenBytes = 0;
  let growth = 0;
  const takeTombstones = (): Tombstone[] => tombstones.splice(0).toSorted((a, b) => a.sequence - b.sequence);
  const takePiece = (releasesValues = false): ErasurePiece => {
    const piece = { steps: steps.splice(0), growth: Math.max(0, growth), releasesValues };
    writtenBytes = 0;
    // Later pieces may use the room that this one frees.
    growth = Math.min(0, growth);
    return piece;
  };
  for (const { step, groups } of grouped) {
    for (const group of groups) {
      if (writtenBytes > 0 && writtenBytes + stepBytes + group.writtenBytes > bytesMax) {
        if (tombstones.length > 0) steps.push({ log: step.log, tombstones: takeTombstones() });
        yield takePiece();
      }
      tombstones.push(...group.tombstones);
      writtenBytes += group.writtenBytes;
      growth += group.growth;
      if (group.isShared && group.writtenBytes > bytesMax) {
        steps.push({ log: step.log, tombstones: takeTombstones() });
        yield takePiece(true);
      }
    }
    steps.push({ ...step, tombstones: takeTombstones() });
    writtenBytes += stepBytes;
    if (writtenBytes >= bytesMax) yield takePiece();
  }
  if (steps.length > 0) yield takePiece();
}
