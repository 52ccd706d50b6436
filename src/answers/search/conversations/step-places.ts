/**
 * The entries that can bring a selected step, by the rows of the catalog. The step matcher still checks each of them.
 *
 * @module
 */

import type { Row } from "../../../readers/rows/row.ts";
import { limits } from "../../../core/limits.ts";
import type { EntryPlace } from "../../../indexes/search/index-port.ts";
import type { StepFilter } from "../../steps/step-filter.ts";
import { type ChatRows, searchPaging } from "./chat-rows.ts";

const rareAfterCandidates = 256;
const stepsMax = 200_000;

export class StepPlaces {
  readonly #rows: ChatRows;
  readonly #filter: StepFilter;
  /** The members of rows with a gap. Any of their entries may bring a step, and the matcher tells the gap if the search meets one. */
  readonly #undecided = new Set<string>();
  /** By context. Undefined while they are unknown. */
  #sequences: ReadonlyMap<string, readonly number[]> | undefined;
  #hasLooked = false;

  constructor(rows: ChatRows, filter: StepFilter) {
    this.#rows = rows;
    this.#filter = filter;
  }

  /** A `Narrowing`. Without a user or a conversation it reads all rows, so it lets the first candidates show that steps are rare. */
  async contexts(usedUp: number): Promise<Iterable<string> | undefined> {
    const { users, conversations } = this.#filter.narrowing();
    const isDue = (users ?? conversations) !== undefined || usedUp >= rareAfterCandidates;
    if (isDue && !this.#hasLooked) {
      this.#hasLooked = true;
      this.#sequences = await this.#find();
    }
    return this.#sequences?.keys();
  }

  mayHave({ contextId, sequence }: EntryPlace): boolean {
    if (this.#sequences === undefined || this.#undecided.has(contextId)) return true;
    return this.#sequences.get(contextId)?.includes(sequence) === true;
  }

  /** Returns undefined without the catalog, or if the steps are too common to narrow a search. */
  async #find(): Promise<Map<string, number[]> | undefined> {
    const filter = this.#filter;
    const source = await this.#rows.source();
    if (source.view === undefined) return undefined;
    const sequences = new Map<string, number[]>();
    let steps = 0;
    for await (const page of source.view.pages({ ...filter.narrowing(), ...searchPaging })) {
      for (const row of page.filter((each) => this.#mayBeSelected(each))) {
        if (row.gap !== undefined)
          for (const member of row.members) {
            this.#undecided.add(member);
            sequences.getOrInsert(member, []);
          }
        const needsTwin = filter.testsCopiedFacts && row.twins.length > 0;
        for (const step of row.steps) {
          if (!(needsTwin || filter.passesStep(step, row)) || !filter.isInPeriod(step)) continue;
          if (row.twins.length === 0 && !filter.passesUser(step, row)) continue;
          sequences
            .getOrInsert(step.contextId, [])
            .push(step.sequence, step.requestSequence ?? step.sequence);
          steps += 1;
        }
      }
      if (sequences.size > limits.searchNarrowedContextsMax || steps > stepsMax) return undefined;
    }
    return sequences;
  }

  /** A half may have its user from its twin. */
  #mayBeSelected(row: Row): boolean {
    if (!this.#filter.hasMemberOf(row)) return false;
    if (row.gap !== undefined) return this.#filter.verdictOnPartial(row) !== "excluded";
    return row.twins.length > 0 || this.#filter.passesChat(row);
  }
}
