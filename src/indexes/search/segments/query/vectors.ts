import type { Vector } from "../../../../core/vector.ts";
import { sections } from "../format.ts";
import { entryPageShift } from "../format/entry-pages.ts";
import { spaceOf } from "../format/vector-records.ts";
import type { Pace } from "../pace.ts";
import { inBatches } from "../read/batches.ts";
import type { BestEntries } from "./best-entries.ts";
import type { EntrySet } from "./entry-set.ts";
import type { Filters } from "./filters.ts";
import { preselect, type Preselection } from "./preselection.ts";
import type { VectorKernel } from "./vector-kernel.ts";
import { type ScanParts, VectorScan } from "./vector-scan.ts";

/** In a batch, the pages that narrowing one segment by its times may read. */
const timePagesWeight = 16;

/** Offers the entries that pass the filters and have a vector of the same model and length, by their cosine similarity. */
export async function rankVectors(
  seed: number,
  scope: readonly EntrySet[],
  filters: Filters,
  vector: Vector,
  best: BestEntries,
  parts: ScanParts & { readonly preselection: Preselection },
  pace: Pace,
): Promise<void> {
  const scan = new VectorScan(spaceOf(seed, vector), vector.values, parts, pace);
  const narrowed = await inBatches(
    scope.filter((set) => scan.pagesOf(sections.vectors, [set]).length > 0),
    pace,
    filters.termCount + timePagesWeight,
    (set) => filters.passing(set, pace),
  );
  const passing = narrowed.filter((set) => set !== undefined);
  const chosen = await preselect(scan, passing, best.limit, parts.preselection);
  await scan.visit(sections.vectors, scan.pagesOf(sections.vectors, chosen), (set, results, count) =>
    offerPage(set, results, count, best),
  );
}

async function offerPage(
  set: EntrySet,
  { ordinals, scores }: VectorKernel,
  count: number,
  best: BestEntries,
): Promise<void> {
  const contenders: { readonly ordinal: number; readonly score: number }[] = [];
  for (let i = 0; i < count; i += 1) {
    const ordinal = ordinals[i] ?? 0;
    const score = scores[i] ?? 0;
    if (score >= best.scoreMin && set.includes(ordinal)) contenders.push({ ordinal, score });
  }
  for (const [pageNumber, onPage] of Map.groupBy(contenders, ({ ordinal }) => ordinal >> entryPageShift)) {
    const page = await set.segment.entryPage(pageNumber);
    for (const { ordinal, score } of onPage) best.offer(score, page.timeMs(ordinal), set.segment, ordinal);
  }
}
