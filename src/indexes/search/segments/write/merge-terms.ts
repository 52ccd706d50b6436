import { sections } from "../format.ts";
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

  constructor({ header, pages, newOrdinals }: MergeInput) {
    const { firstHashes } = header.termDirectory;
    this.#newOrdinals = newOrdinals;
    this.#pages = (pages[sections.terms] ?? []).map((page, at) => new RunCursor(page, firstHashes[at] ?? 0));
    this.#advance();
  }

  /** Appends the postings of the term with `hash`, with their new ordinals. */
  readTerm(hash: number, target: Postings): void {
    const start = target.count;
    while (this.run?.hash === hash) {
      this.run.read(target, 0, this.#newOrdinals.length);
      this.#advance();
    }
    target.renumber(start, this.#newOrdinals);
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
    let holders = 0;
    postings.count = 0;
    for (const cursor of cursors) {
      if (cursor.run?.hash !== hash) continue;
      cursor.readTerm(hash, postings);
      holders += 1;
    }
    if (holders > 1) sorter.sort(postings);
    writer.terms.add(hash, postings);
  }
  return true;
}

/** Sorts postings with distinct ordinals, by setting their bits in a bitmap of two levels and reading them back. */
class PostingSorter {
  readonly #frequencies: Int32Array;
  readonly #bits: Int32Array;
  /** One bit for each element of `#bits` that is not 0. */
  readonly #summary: Int32Array;

  constructor(entries: number) {
    this.#frequencies = new Int32Array(entries);
    this.#bits = new Int32Array((entries >> 5) + 1);
    this.#summary = new Int32Array((entries >> 10) + 1);
  }

  sort({ ordinals, frequencies, count }: Postings): void {
    const bits = this.#bits;
    const summary = this.#summary;
    for (let i = 0; i < count; i += 1) {
      const ordinal = ordinals[i] ?? 0;
      this.#frequencies[ordinal] = frequencies[i] ?? 0;
      bits[ordinal >> 5] = (bits[ordinal >> 5] ?? 0) | (1 << ordinal);
      summary[ordinal >> 10] = (summary[ordinal >> 10] ?? 0) | (1 << (ordinal >> 5));
    }
    for (let block = 0, at = 0; at < count; block += 1) {
      for (let elements = summary[block] ?? 0; elements !== 0; elements &= elements - 1) {
        const element = (block << 5) + lowestBit(elements);
        for (let rest = bits[element] ?? 0; rest !== 0; rest &= rest - 1) {
          const ordinal = (element << 5) + lowestBit(rest);
          ordinals[at] = ordinal;
          frequencies[at++] = this.#frequencies[ordinal] ?? 0;
        }
        bits[element] = 0;
      }
      summary[block] = 0;
    }
  }
}

function lowestBit(bits: number): number {
  return 31 - Math.clz32(bits & -bits);
}
