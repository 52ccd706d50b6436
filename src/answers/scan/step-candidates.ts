/**
 * Asks the catalog for the entries that may bring a selected step. The scan still reads their conversations, and decides by those.
 *
 * @module
 */

import type { CallerCatalog, CatalogView } from "../../indexes/catalog/catalog-port.ts";
import { openRows } from "../../indexes/catalog/row-source.ts";
import type { Row } from "../../readers/rows/row.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { limits } from "../../core/limits.ts";
import type { SequenceRange } from "../../indexes/derived/segments.ts";
import type { CallerIndex, Located } from "../../indexes/search/index-port.ts";
import type { StepFilter } from "../steps/step-filter.ts";
import type { StepMatcher } from "../steps/step-matcher.ts";
import { indexCandidates } from "./index-candidates.ts";
import type { CandidateLookUp } from "./narrowing.ts";
import type { ScanSlot } from "./scan-slot.ts";

interface StepSources extends Pick<ReadingCall, "ledger"> {
  readonly catalog?: CallerCatalog | undefined;
  readonly index?: CallerIndex | undefined;
}

const catalogWaitMs = 5000;
/** The client gets no sign of life meanwhile, and gives up after a minute. */
const lookUpMsMax = 20_000;
const pageRows = 512;

/** For a selection by prefix. If the catalog cannot narrow it, the index may by the filters on entries. */
export function stepLookUp(
  { ledger, catalog, index }: StepSources,
  { entries, filter }: StepMatcher,
  slot: ScanSlot,
): CandidateLookUp {
  const prefix = entries.contexts.id;
  return {
    // A few conversations take longer to read than thousands of rows.
    costEntries: 0,
    async locate() {
      const source = await openRows({ ...slot.reading, ledger }, catalog, {
        prefix,
        by: "member",
        waitMs: catalogWaitMs,
        onBacklog: "read-entries",
      });
      const located = source.view && (await stepCandidates(source.view, filter, prefix, slot));
      // A step's words may be in another entry: that of its call, or of its twin.
      return located ?? (index && (await indexCandidates(index, { ...entries, text: "" }, slot.signal)));
    },
  };
}

/** Returns one range for each context; undefined if they are too many, or take too long to find. */
async function stepCandidates(
  view: CatalogView,
  filter: StepFilter,
  prefix: string,
  slot: ScanSlot,
): Promise<Located | undefined> {
  const query = { ...filter.narrowing(), order: "id", limit: pageRows } as const;
  const ranges = new Map<string, SequenceRange>();
  for await (const page of view.pages(query)) {
    for (const row of page) {
      if (slot.mustPause) await slot.pause();
      for (const range of rangesOf(row, filter))
        if (range.contextId.startsWith(prefix))
          ranges.set(range.contextId, spanning(range, ranges.get(range.contextId)));
      if (ranges.size > limits.scanCandidatesMax) return undefined;
    }
    if (slot.ageMs > lookUpMsMax) return undefined;
  }
  return { ranges: [...ranges.values()], patterns: ["*"] };
}

function rangesOf(row: Row, filter: StepFilter): SequenceRange[] {
  // The scan must meet the gap to report it.
  if (row.gap !== undefined)
    return row.members.map((contextId) => ({ contextId, from: 1, through: limits.sequenceMax }));
  // A half may have its id and its user from a twin.
  if (row.twins.length === 0 && !filter.passesChat(row)) return [];
  return row.steps
    .filter((step) => filter.isInPeriod(step) && filter.passesStep(step, row))
    .map(({ contextId, sequence }) => ({ contextId, from: sequence, through: sequence }));
}

function spanning(range: SequenceRange, other: SequenceRange = range): SequenceRange {
  return {
    ...range,
    from: Math.min(range.from, other.from),
    through: Math.max(range.through, other.through),
  };
}
