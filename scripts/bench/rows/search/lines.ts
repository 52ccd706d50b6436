import type { Line } from "../../line.ts";
import type { Compared } from "../../measure/alternate.ts";
import { entryBytes } from "./corpus.ts";

export interface SearchFigures {
  readonly entries: number;
  readonly contexts: number;
  readonly smallEntries: number;
  readonly overAll: Compared;
  readonly inOneContext: Compared;
  readonly indexBytes: { readonly ours: number; readonly fts5: number };
  readonly indexSeconds: { readonly ours: number; readonly cpu: number; readonly fts5: number };
  readonly peakBytes: { readonly indexing: number; readonly searching: number; readonly none: number };
}

export function searchLines(figures: SearchFigures): readonly Line[] {
  const { entries, contexts, smallEntries, overAll, inOneContext, indexBytes, indexSeconds } = figures;
  const bytesEach = { value: indexBytes.ours / entries, unit: "B" } as const;
  return [
    {
      what: `a question over ${count(entries)} entries in ${count(contexts)} contexts, p50`,
      ours: { value: overAll.ours, unit: "ms" },
      against: { name: "FTS5 bm25()", value: overAll.theirs, unit: "ms" },
      bar: { score: { value: overAll.ratio, unit: "x" }, better: "less", atLeast: 1, aim: 0.2 },
    },
    {
      what: "a question in one of these contexts, p50",
      ours: { value: inOneContext.ours, unit: "ms" },
      against: {
        name: `in a ledger of ${count(smallEntries)} entries`,
        value: inOneContext.theirs,
        unit: "ms",
      },
      bar: { score: { value: inOneContext.ratio, unit: "x" }, better: "less", atLeast: 2, aim: 1.2 },
    },
    {
      what: `index on disk for an entry of ${entryBytes} bytes`,
      ours: bytesEach,
      against: { name: "FTS5", value: indexBytes.fts5 / entries, unit: "B" },
      bar: { score: bytesEach, better: "less", atLeast: 130, aim: 80 },
    },
    {
      what: "entries indexed",
      ours: { value: entries / indexSeconds.ours, unit: "/s" },
      against: { name: "FTS5", value: entries / indexSeconds.fts5, unit: "/s" },
      note: `${count((1e6 * indexSeconds.cpu) / entries)} µs of processor time each`,
    },
    memoryLine(figures.peakBytes),
  ];
}

function memoryLine({ indexing, searching, none }: SearchFigures["peakBytes"]): Line {
  return {
    what: "peak memory, and what indexing and search add",
    ours: { value: searching / 1e6, unit: "MB" },
    against: { name: "with --index none", value: none / 1e6, unit: "MB" },
    bar: { score: { value: (searching - none) / 1e6, unit: "MB" }, better: "less", atLeast: 200, aim: 100 },
    note: `${count(indexing / 1e6)} MB before the first search`,
  };
}

function count(value: number): string {
  return Math.round(value).toLocaleString("en");
}
