import { sections } from "../format.ts";
import { DeltaCoder } from "../format/deltas.ts";
import { PostingSorter } from "../format/posting-sorter.ts";
import { Postings, RunCursor } from "../format/term-pages.ts";
import type { Pace } from "../pace.ts";
import type { MergeInput } from "./merge-input.ts";
import type { SegmentWriter } from "./segment-writer.ts";

/** The postings between two looks at the clock, at least. */
const stepPostings = 4096;

/** Walks the runs of one input. */
class TermCursor {
  /** At the current run; undefined if all are read. */
  run: RunCursor | undefined;
  readonly #newOrdinals: Int32Array;
  readonly #pages: RunCursor[];
  readonly #coder: DeltaCoder | undefined;
  readonly #stored = new Postings();

  constructor({ header, pages, newOrdinals }: MergeInput) {
    const { firstHashes } = header.termDirectory;
    this.#newOrdinals = newOrdinals;
    this.#pages = (pages[sections.terms] ?? []).map((page, at) => new RunCursor(page, firstHashes[at] ?? 0));
    this.#coder = header.deltas.count === 0 ? undefined : new DeltaCoder(header.deltas, header.entries);
    this.#advance();
  }

  /** Appends the postings of the term with `hash`, with their new ordinals. Returns false if they may be out of order. */
  readTerm(hash: number, target: Postings): boolean {
    const start = target.count;
    if (this.#coder === undefined) this.#readRuns(hash, target);
    else {
      this.#stored.count = 0;
      this.#readRuns(hash, this.#stored);
      target.append(this.#coder.decode(this.#stored));
    }
    target.renumber(start, this.#newOrdinals);
    return this.#coder === undefined;
  }

  #readRuns(hash: number, target: Postings): void {
    while (this.run?.hash === hash) {
      this.run.read(target, 0, this.#newOrdinals.length);
      this.#advance();
    }
  }

  #advance(): void {
    if (this.run?.next() === true) return;
    this.run = this.#pages.shift();
    this.run?.next();
  }
}

/** Writes the postings of all inputs with the new ordinals. */
export async function mergeTerms(
  inputs: readonly MergeInput[],
  writer: SegmentWriter,
  pace: Pace,
): Promise<void> {
  const cursors = inputs.map((input) => new TermCursor(input));
  const sorter = new PostingSorter(writer.entries);
  while (mergeStep(cursors, sorter, writer)) if (pace.isDue) await pace.pause();
}

/** Writes the next terms. Returns false after the last. */
function mergeStep(cursors: readonly TermCursor[], sorter: PostingSorter, writer: SegmentWriter): boolean {
  const postings = new Postings();
  for (let room = stepPostings; room > 0; room -= 1 + postings.count) {
    let lowest: RunCursor | undefined;
    for (const { run } of cursors)
      if (run !== undefined && (lowest === undefined || run.hash < lowest.hash)) lowest = run;
    if (lowest === undefined) return false;
    const { hash } = lowest;
    let isInOrder = true;
    postings.count = 0;
    for (const cursor of cursors) {
      if (cursor.run?.hash !== hash) continue;
      const isFirst = postings.count === 0;
      isInOrder = cursor.readTerm(hash, postings) && isFirst;
    }
    if (!isInOrder) sorter.sort(postings);
    writer.terms.add(hash, postings);
  }
  return true;
}
