/**
 * The catalogs of all nodes ask a node about the same entries. It reads and parses them for the first, and remembers the verdict.
 *
 * @module
 */

import { inertContexts } from "../../indexes/catalog/inert-changes.ts";
import type { IndexSource } from "../../indexes/derived/index-parts.ts";
import type { SequenceRange } from "../../indexes/derived/segments.ts";
import { sampleEntries } from "../../readers/conversation.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import type { PlainTail } from "../replication/shared-context.ts";

export interface AddedRange extends SequenceRange {
  /** The context's tail, if the range lies in it. Otherwise nothing is remembered. */
  readonly tail: PlainTail | undefined;
}

interface Verdict extends Pick<SequenceRange, "from" | "through"> {
  readonly isInert: boolean;
}

/** After an entry that is not inert, so many more are taken to be alike. If they are not, that costs only a mark. */
const presumedEntries = 256;

export class InertVerdicts {
  /** A verdict ends with its tail, so it outlives no removal or erasure. */
  readonly #verdicts = new WeakMap<PlainTail, Verdict>();
  /** Nodes often ask at the same moment. */
  readonly #readings = new SerialQueue();

  /** Like `inertContexts`. */
  async inertAmong(source: IndexSource, ranges: readonly AddedRange[], sliceMs: number): Promise<string[]> {
    const samples = ranges.filter(({ from, through }) => from <= through).map(sampleOf);
    const judge = (): Promise<string[]> => this.#judge(source, samples, sliceMs);
    return await (samples.some(({ tail }) => tail !== undefined) ? this.#readings.run(judge) : judge());
  }

  async #judge(source: IndexSource, samples: readonly AddedRange[], sliceMs: number): Promise<string[]> {
    const known: string[] = [];
    const unread: AddedRange[] = [];
    for (const sample of samples) {
      const verdict = this.#verdictAt(sample);
      if (verdict?.isInert === false) continue;
      if (verdict === undefined) unread.push(sample);
      else if (verdict.through < sample.through) unread.push({ ...sample, from: verdict.through + 1 });
      else known.push(sample.contextId);
    }
    const found = new Set(await inertContexts(source, unread, sliceMs));
    for (const range of unread) this.#remember(range, found.has(range.contextId));
    return [...known, ...found];
  }

  /** Returns the verdict that covers the first entry of a range. */
  #verdictAt({ tail, from }: AddedRange): Verdict | undefined {
    const verdict = tail && this.#verdicts.get(tail);
    return verdict !== undefined && verdict.from <= from && from <= verdict.through ? verdict : undefined;
  }

  #remember(range: AddedRange, isInert: boolean): void {
    const { tail, from, through } = range;
    if (tail === undefined) return;
    const before = this.#verdictAt({ ...range, from: from - 1 });
    const verdict = isInert
      ? { isInert, from: before?.isInert === true ? before.from : from, through }
      : { isInert, from: 1, through: through + presumedEntries };
    this.#verdicts.set(tail, verdict);
  }
}

function sampleOf(range: AddedRange): AddedRange {
  return { ...range, through: Math.min(range.through, range.from + sampleEntries - 1) };
}
