import { sections } from "../format.ts";
import { compareIds, ContextCursor } from "../format/context-pages.ts";
import { EntryPage, entryPageShift, pageEntries } from "../format/entry-pages.ts";
import type { Pace } from "../pace.ts";
import { leftOut, type MergeInput } from "./merge-input.ts";
import type { SegmentWriter } from "./segment-writer.ts";

const noPage = new Uint8Array(0);

/** Walks the entries of one input. */
class EntryCursor {
  readonly context = new ContextCursor();
  ordinal = -1;
  page = new EntryPage(noPage);
  #nextContextPage = 0;

  constructor(readonly input: MergeInput) {
    this.advance();
  }

  get isDone(): boolean {
    return this.ordinal === this.input.header.entries;
  }

  get sequence(): number {
    return this.page.sequence(this.ordinal);
  }

  /** Moves to the next entry. Returns true if it is in the same context. */
  advance(): boolean {
    const { pages } = this.input;
    this.ordinal += 1;
    if (this.ordinal % pageEntries === 0)
      this.page = new EntryPage(pages[sections.entries]?.[this.ordinal >> entryPageShift] ?? noPage);
    if (this.ordinal < this.context.to) return true;
    if (!this.context.next()) {
      this.context.open(pages[sections.contexts]?.[this.#nextContextPage++] ?? noPage, this.ordinal);
      this.context.next();
    }
    return false;
  }
}

/** Writes the contexts and entries of all inputs in their order, and fills `newOrdinals`. */
export async function mergeEntries(
  inputs: readonly MergeInput[],
  writer: SegmentWriter,
  pace: Pace,
): Promise<void> {
  const cursors = inputs.map((input) => new EntryCursor(input));
  for (let holders = lowestHolders(cursors); holders.length > 0; holders = lowestHolders(cursors)) {
    for (let lastSequence = 0; holders.length > 0;) {
      const cursor = holders.reduce((a, b) => (b.sequence < a.sequence ? b : a));
      const { context, input, ordinal, page, sequence } = cursor;
      const isKept = sequence !== lastSequence && input.newOrdinals[ordinal] !== leftOut;
      input.newOrdinals[ordinal] = isKept ? writer.entries : leftOut;
      if (isKept) {
        if (lastSequence === 0) writer.beginContext(context.id, context.idLength);
        lastSequence = sequence;
        writer.addEntry(sequence, page.timeMs(ordinal), page.length(ordinal));
      }
      if (!cursor.advance()) holders.splice(holders.indexOf(cursor), 1);
      if (ordinal % pageEntries === 0 && pace.isDue) await pace.pause();
    }
  }
}

/** Returns the cursors that are at the lowest context id; none at the end. */
function lowestHolders(cursors: readonly EntryCursor[]): EntryCursor[] {
  let holders: EntryCursor[] = [];
  for (const cursor of cursors) {
    if (cursor.isDone) continue;
    const lowest = holders[0]?.context;
    const { id, idLength } = cursor.context;
    const order = lowest === undefined ? 0 : compareIds(id, 0, idLength, lowest.id, lowest.idLength);
    if (order < 0) holders = [];
    if (order <= 0) holders.push(cursor);
  }
  return holders;
}
