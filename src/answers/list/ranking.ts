/**
 * Puts the conversations that a source has given into the order of the list.
 *
 * @module
 */

import type { RowPosition } from "../../record/store/catalog-store.ts";
import { firstIndexWhere } from "../../core/bisect.ts";
import { limits } from "../../core/limits.ts";
import type { ConversationSummary } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { comesAfter, type ListOrder, positionIn } from "./order.ts";
import type { Batch, ChatSource } from "./source.ts";

export interface Candidate extends RowPosition {
  /** Missing if an earlier page has found it, or the source has not read it. */
  readonly summary?: ConversationSummary;
}

export class Ranking {
  /** The place at which the source goes on. */
  cursor: RowPosition | undefined;
  readonly #order: ListOrder;
  readonly #isSourceOrdered: boolean;
  readonly #start: RowPosition | undefined;
  /** In order. */
  #candidates: Candidate[] = [];
  /** The conversations after it had no room, and need a new ranking. */
  #horizon: RowPosition | undefined;
  #isSourceRead = false;

  /** Ranks the conversations after `start`. */
  constructor(order: ListOrder, { cursors }: ChatSource, start: RowPosition | undefined) {
    this.#order = order;
    this.#isSourceOrdered = cursors !== "unordered";
    this.#start = start;
    this.cursor = cursors === "exact" ? start : undefined;
  }

  /** `ended`: the list has no more conversations. `spent`: it has more, but this ranking has not. */
  get state(): "open" | "ended" | "spent" {
    if (this.#candidates.length > 0) return "open";
    if (this.#horizon !== undefined) return "spent";
    return this.#isSourceRead ? "ended" : "open";
  }

  /** An estimate of its memory without summaries. */
  get bytes(): number {
    return this.#candidates.reduce((sum, { id }) => sum + 100 + id.length, 2000);
  }

  /** Takes the source's next batch, and the summaries of its matching chats. */
  add(summaries: readonly ConversationSummary[], { unchecked = [], cursor }: Batch): void {
    for (const position of unchecked) this.#insert(position);
    for (const summary of summaries) this.#insert({ ...positionIn(this.#order, summary), summary });
    this.cursor = cursor;
    this.#isSourceRead = cursor === undefined;
  }

  /** Removes the first candidates, as far as no later batch can come before them. */
  takeSettled(countMax: number): Candidate[] {
    return this.#candidates.splice(0, Math.min(countMax, this.settledCount));
  }

  /** Takes candidates again, perhaps at later places. */
  putBack(candidates: readonly Candidate[]): void {
    for (const candidate of candidates) this.#insert(candidate);
  }

  get settledCount(): number {
    if (this.#isSourceRead) return this.#candidates.length;
    return this.#isSourceOrdered && this.cursor !== undefined ? this.#countThrough(this.cursor) : 0;
  }

  dropSummaries(): void {
    this.#candidates = this.#candidates.map(({ id, rank }) => ({ id, rank }));
  }

  #insert(candidate: Candidate): void {
    if (!comesAfter(this.#order, candidate, this.#start)) return;
    if (this.#horizon !== undefined && comesAfter(this.#order, candidate, this.#horizon)) return;
    this.#candidates.splice(this.#countThrough(candidate), 0, candidate);
    for (const { id, rank } of this.#candidates.splice(limits.conversationsRankedMax))
      this.#horizon = { id, rank };
  }

  #countThrough(position: RowPosition): number {
    const candidates = this.#candidates;
    return firstIndexWhere(candidates.length, (at) =>
      comesAfter(this.#order, candidates[at] ?? position, position),
    );
  }
}
