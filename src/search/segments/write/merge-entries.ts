import { sections } from "../format.ts";
import { compareIds, ContextCursor } from "../format/context-pages.ts";
import { EntryPage, pageEntries } from "../format/entry-pages.ts";
import type { Pace } from "../pace.ts";
import { leftOut, type MergeInput, PageStream } from "./merge-input.ts";
import type { SegmentWriter } from "./segment-writer.ts";

/** Walks the entries of one input. */
class EntryCursor {
  readonly context = new ContextCursor();
  readonly newOrdinals: Int32Array;
  ordinal = 0;
  page = new EntryPage(new Uint8Array(0));
  readonly #contextPages: PageStream;
  readonly #entryPages: PageStream;

  constructor({ segment, newOrdinals }: MergeInput) {
    this.newOrdinals = newOrdinals;
    this.#contextPages = new PageStream(segment, sections.contexts);
    this.#entryPages = new PageStream(segment, sections.entries);
  }

  get isDone(): boolean {
    return this.ordinal === this.newOrdinals.length;
  }

  get sequence(): number {
    return this.page.sequence(this.ordinal);
  }

  /** Moves to the next entry. Returns false if `load` must follow. */
  advance(): boolean {
    this.ordinal += 1;
    if (this.isDone) return true;
    return (this.ordinal < this.context.to || this.context.next()) && this.ordinal % pageEntries !== 0;
  }

  async load(): Promise<void> {
    if (this.ordinal === this.context.to) {
      this.context.open(await this.#contextPages.next(), this.ordinal);
      this.context.next();
    }
    if (this.ordinal % pageEntries === 0) this.page = new EntryPage(await this.#entryPages.next());
  }
}

/** Writes the contexts and entries of all inputs in their order, and fills `newOrdinals`. */
export async function mergeEntries(
  inputs: readonly MergeInput[],
  writer: SegmentWriter,
  pace: Pace,
): Promise<void> {
  const cursors = inputs.map((input) => new EntryCursor(input));
  await Promise.all(cursors.map((cursor) => cursor.load()));
  const merger = new EntryMerger(cursors, writer);
  for (let cursor = merger.run(); cursor !== undefined; cursor = merger.run()) {
    await cursor.load();
    if (pace.isDue) await pace.pause();
  }
}

class EntryMerger {
  readonly #cursors: readonly EntryCursor[];
  readonly #writer: SegmentWriter;
  /** The cursors that have further entries of the current context. */
  readonly #holders: EntryCursor[] = [];
  /** Of the current context; 0 before its first entry is written. */
  #lastSequence = 0;

  constructor(cursors: readonly EntryCursor[], writer: SegmentWriter) {
    this.#cursors = cursors;
    this.#writer = writer;
  }

  /** Writes entries until a cursor needs a page, and returns that cursor; undefined at the end. */
  run(): EntryCursor | undefined {
    const holders = this.#holders;
    for (;;) {
      if (holders.length === 0) this.#chooseContext();
      let cursor = holders[0];
      if (cursor === undefined) return undefined;
      for (const holder of holders) if (holder.sequence < cursor.sequence) cursor = holder;
      this.#write(cursor);
      if (cursor.ordinal + 1 === cursor.context.to) {
        holders[holders.indexOf(cursor)] = holders.at(-1) ?? cursor;
        holders.pop();
      }
      if (!cursor.advance()) return cursor;
    }
  }

  #chooseContext(): void {
    const holders = this.#holders;
    this.#lastSequence = 0;
    for (const cursor of this.#cursors) {
      if (cursor.isDone) continue;
      const lowest = holders[0]?.context;
      const { id, idLength } = cursor.context;
      const order = lowest === undefined ? 0 : compareIds(id, 0, idLength, lowest.id, lowest.idLength);
      if (order < 0) while (holders.length > 0) holders.pop();
      if (order <= 0) holders.push(cursor);
    }
  }

  #write({ context, newOrdinals, ordinal, page, sequence }: EntryCursor): void {
    if (sequence === this.#lastSequence) newOrdinals[ordinal] = leftOut;
    if (newOrdinals[ordinal] === leftOut) return;
    if (this.#lastSequence === 0) this.#writer.beginContext(context.id, context.idLength);
    this.#lastSequence = sequence;
    newOrdinals[ordinal] = this.#writer.entries;
    this.#writer.addEntry(sequence, page.timeMs(ordinal), page.length(ordinal));
  }
}
