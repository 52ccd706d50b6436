/**
 * Fills one page of a list from a source. It ends when it is full, after some time, or after a number of contexts.
 *
 * @module
 */

import type { RowPosition } from "../../record/store/catalog-store.ts";
import { limits } from "../../core/limits.ts";
import type { ConversationSummary } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { isRunning } from "../../readers/summary.ts";
import { silenceMs } from "../scan/scan-pool.ts";
import { spendOfChat } from "./chat-steps.ts";
import { comesAfter, positionIn } from "./order.ts";
import type { Question } from "./question.ts";
import type { Candidate, Ranking } from "./ranking.ts";
import type { ChatSource, ListCall } from "./source.ts";
import type { Chat } from "./chat.ts";
import type { TextFilter } from "./text-filter.ts";
import { verdictOf } from "./verdict.ts";

type WordFilter = Pick<TextFilter, "matchIn">;

const candidatesPerRead = 50;
/** With words, each is read from its entries. */
const searchedPerRead = 5;
const fillMsMax = 4000;

/** Each page repeats the set-up of a source's first read, so a slow one makes the page longer. */
function fillMsAfter(firstReadMs: number): number {
  return Math.min(Math.max(silenceMs, 4 * firstReadMs), fillMsMax);
}

export class Page {
  readonly conversations: ConversationSummary[] = [];
  examined = 0;
  /** This page and the earlier ones have all conversations up to here. */
  after: RowPosition | undefined;
  readonly #question: Question;
  readonly #source: ChatSource;
  readonly #call: ListCall;
  readonly #text: WordFilter | undefined;

  constructor(call: ListCall, question: Question, source: ChatSource, text: WordFilter | undefined) {
    this.after = question.token.after;
    this.#question = question;
    this.#source = source;
    this.#call = call;
    this.#text = text;
  }

  async fill(ranking: Ranking): Promise<void> {
    const { slot } = this.#call;
    const startMs = slot.ageMs;
    const perRead = this.#text === undefined ? candidatesPerRead : searchedPerRead;
    let endMs: number | undefined;
    do {
      if (ranking.settledCount === 0) await this.#readBatch(ranking);
      await this.#add(ranking, ranking.takeSettled(Math.min(this.#room, perRead)));
      const hasReachedCursor = ranking.settledCount === 0 && ranking.state === "open";
      if (this.#source.cursors === "exact" && hasReachedCursor) this.#advance(ranking.cursor);
      endMs ??= slot.ageMs + fillMsAfter(slot.ageMs - startMs);
    } while (ranking.state === "open" && this.#room > 0 && !this.#mustEnd(endMs));
  }

  get #room(): number {
    return this.#question.limit - this.conversations.length;
  }

  #mustEnd(endMs: number): boolean {
    const wouldRepeat = this.#source.cursors === "exact" && this.after === this.#question.token.after;
    const isLarge =
      this.examined >= this.#source.examinedMax || this.#call.gaps.size >= limits.conversationsMax;
    return !wouldRepeat && (isLarge || this.#call.slot.ageMs >= endMs);
  }

  async #readBatch(ranking: Ranking): Promise<void> {
    await this.#call.pause();
    const passedOver = Math.max(0, this.examined - this.conversations.length);
    const batch = await this.#source.read(ranking.cursor, this.#room + passedOver);
    this.examined += batch.examined;
    ranking.add(await this.#matching(batch.chats), batch);
  }

  /** The candidates of earlier pages are read again: they may have been erased since. */
  async #add(ranking: Ranking, candidates: readonly Candidate[]): Promise<void> {
    const ids = candidates.filter(({ summary }) => summary === undefined).map(({ id }) => id);
    const fresh = ids.length === 0 ? [] : await this.#matching(await this.#source.chatsOf(ids));
    const checked = candidates.map((candidate) => this.#checked(candidate, fresh));
    for (const [at, { id, rank }] of candidates.entries()) {
      const { summary, rank: checkedRank } = checked[at] ?? {};
      const hasMoved = checkedRank !== rank;
      const listed = hasMoved ? undefined : summary && (await this.#withMatch(summary));
      if (listed !== undefined) this.conversations.push(listed);
      this.#advance({ id, rank });
      // It may now come before the next ones, or after others.
      if (hasMoved) return ranking.putBack(checked.slice(at).filter((each) => each.summary !== undefined));
    }
  }

  /** Returns a candidate with its fresh summary, and at the place of that if this is a later one. */
  #checked(candidate: Candidate, fresh: readonly ConversationSummary[]): Candidate {
    const summary = fresh.find(({ id }) => id === candidate.id);
    if (summary === undefined) return candidate;
    const { order } = this.#question;
    const place = positionIn(order, summary);
    return { ...(comesAfter(order, place, candidate) ? place : candidate), summary };
  }

  /** Returns undefined if the chat lacks the words. */
  async #withMatch(summary: ConversationSummary): Promise<ConversationSummary | undefined> {
    if (this.#text === undefined) return summary;
    const match = await this.#text.matchIn(summary, this.#question.user);
    return match && { ...summary, match };
  }

  async #matching(chats: readonly Chat[]): Promise<ConversationSummary[]> {
    const { pricer } = this.#call;
    const summaries: ConversationSummary[] = [];
    for (const chat of await this.#source.forks.mark(chats)) {
      await this.#call.pause();
      const { summary, gap } = await verdictOf(this.#call, chat, this.#question);
      const running =
        this.#question.markRunning &&
        isRunning(
          chat.halves.map(({ line }) => line),
          Date.now(),
        );
      if (summary !== undefined)
        summaries.push({
          ...summary,
          spend: spendOfChat(chat, this.#question, pricer),
          ...(running && { running }),
        });
      if (gap !== undefined) this.#call.gaps.add(gap);
    }
    return summaries;
  }

  #advance(position: RowPosition | undefined): void {
    if (position !== undefined && comesAfter(this.#question.order, position, this.after))
      this.after = position;
  }
}
