/**
 * Counts chats by the rules of the list, one by one, and notes their agents and labels.
 *
 * @module
 */

import type { CatalogView } from "../../indexes/catalog/catalog-port.ts";
import { rowFlags, type RowPosition } from "../../record/store/catalog-store.ts";
import { flagsOfSummary } from "../../indexes/catalog/line.ts";
import type { Row } from "../../readers/rows/row.ts";
import { limits } from "../../core/limits.ts";
import { offeredAgentsOf } from "../../readers/agents.ts";
import { isDuplicate, wholeLedger } from "../../readers/overlaps/overlap.ts";
import { catalogSource } from "../list/catalog-source.ts";
import { isDuring } from "../list/chat-steps.ts";
import { liveSource } from "../list/live-source.ts";
import { stepsOfUser } from "../list/own-part.ts";
import { type Question, usersOf } from "../list/question.ts";
import { feedbackOfSelected } from "../list/selected-feedback.ts";
import type { ChatSource, ListCall } from "../list/source.ts";
import type { Chat } from "../list/chat.ts";
import type { TextFilter } from "../list/text-filter.ts";
import { isFailed, verdictOf } from "../list/verdict.ts";
import { type LabelValues, OfferedLabels } from "./offered-labels.ts";
import { type ChatGroup, type Counts, countsOf } from "./subsets.ts";

const chatsPerRead = 100;
const sampleRows = 200;
const agentsMax = 50;

interface Bounds {
  /** Of one walk. */
  readonly chatsMax: number;
  readonly examinedRowsMax: number;
  /** Of all walks. */
  readonly msMax: number;
}

function boundsOf(isQuick: boolean, hasWords: boolean): Bounds {
  if (!isQuick) return { chatsMax: Infinity, examinedRowsMax: Infinity, msMax: 20_000 };
  const chatsMax = hasWords ? limits.conversationsMatchedMax : limits.conversationsCountedMax;
  return { chatsMax, examinedRowsMax: 5000, msMax: 4000 };
}

export class ChatCounter {
  readonly #call: ListCall;
  readonly #view: CatalogView | undefined;
  readonly #text: TextFilter | undefined;
  readonly #bounds: Bounds;
  readonly #endMs: number;
  /** The number of sampled rows that have each agent. */
  readonly #agents = new Map<string, number>();
  readonly #labels = new OfferedLabels();

  constructor(call: ListCall, view: CatalogView | undefined, text: TextFilter | undefined, isQuick: boolean) {
    this.#call = call;
    this.#view = view;
    this.#text = text;
    this.#bounds = boundsOf(isQuick, text !== undefined);
    this.#endMs = call.slot.ageMs + this.#bounds.msMax;
  }

  /** Counts the newest chats of a list, up to its limits. */
  async walk(question: Question): Promise<Counts> {
    const source = await this.#sourceOf(question);
    const { chatsMax, examinedRowsMax } = this.#bounds;
    const groups: ChatGroup[] = [];
    let examinedLeft = Math.min(source.examinedMax, examinedRowsMax);
    let cursor: RowPosition | undefined;
    do {
      await this.#call.pause();
      const batch = await source.read(cursor, chatsPerRead);
      if (this.#view === undefined)
        this.#noteRows(
          batch.chats.flatMap(({ halves }) => halves),
          question,
        );
      for (const chat of batch.chats) {
        if (groups.length >= chatsMax || (this.#text !== undefined && this.#isSpent))
          return countsOf(groups, true);
        const group = await this.#groupOf(chat, question);
        if (group !== undefined) groups.push(group);
      }
      examinedLeft -= batch.examined;
      cursor = batch.cursor;
    } while (cursor !== undefined && examinedLeft > 0 && !this.#isSpent);
    return countsOf(groups, cursor !== undefined);
  }

  /** Returns a group for each chat that the list has under one of the ids. */
  async groupsOf(ids: readonly string[], question: Question): Promise<ChatGroup[]> {
    const source = await this.#sourceOf(question);
    const groups: (ChatGroup | undefined)[] = [];
    for (let at = 0; at < ids.length; at += chatsPerRead)
      for (const chat of await source.chatsOf(ids.slice(at, at + chatsPerRead)))
        groups.push(await this.#groupOf(chat, question));
    return groups.filter((group) => group !== undefined);
  }

  /** Returns values for the filters, the most frequent first. Without a catalog, they are those of the chats that `walk` has read. */
  async offers(question: Question): Promise<{ agents: string[]; labels: LabelValues[] }> {
    await this.#call.pause();
    const query = {
      users: usersOf(question),
      during: question.during,
      order: "lastMs",
      limit: sampleRows,
    } as const;
    const newest = await this.#view?.rows(query);
    this.#noteRows(newest?.rows.map(({ row }) => row) ?? [], question);
    // A quiet environment, such as staging, may be among the failures but not among the newest chats.
    const failed = newest?.next && (await this.#view?.rows({ ...query, flags: rowFlags.failed }));
    for (const { row } of failed?.rows ?? []) this.#noteLabels(row, question);
    const ranked = [...this.#agents].toSorted(([a, ofA], [b, ofB]) => ofB - ofA || (a < b ? -1 : 1));
    return { agents: ranked.slice(0, agentsMax).map(([name]) => name), labels: this.#labels.toList() };
  }

  get #isSpent(): boolean {
    return this.#call.slot.ageMs >= this.#endMs || this.#call.gaps.size >= limits.conversationsMax;
  }

  async #sourceOf(question: Question): Promise<ChatSource> {
    const source =
      this.#view === undefined
        ? await liveSource(this.#call, question)
        : catalogSource(this.#call, this.#view, { ...question, order: "lastMs" });
    return this.#text?.narrowed(source) ?? source;
  }

  async #groupOf(chat: Chat, question: Question): Promise<ChatGroup | undefined> {
    await this.#call.pause();
    const { summary, gap } = await verdictOf(this.#call, chat, question);
    if (gap !== undefined) this.#call.gaps.add(gap);
    if (summary === undefined) return undefined;
    if (this.#text !== undefined && (await this.#text.matchIn(summary, question.user)) === undefined)
      return undefined;
    const failed = isFailed(chat, summary, question);
    const feedback = feedbackOfSelected(chat, summary.feedback, question);
    return { flags: flagsOfSummary({ ...summary, failed, feedback }), count: 1 };
  }

  #noteRows(rows: readonly Row[], question: Question): void {
    for (const row of rows.filter((each) => each.steps.length > 0 && !isDuplicate(each, wholeLedger))) {
      for (const name of offeredAgentsOf(row)) this.#agents.set(name, (this.#agents.get(name) ?? 0) + 1);
      this.#noteLabels(row, question);
    }
  }

  #noteLabels({ steps, users }: Row, { user, during }: Question): void {
    if (user !== "" && !users.includes(user)) return;
    this.#labels.add(stepsOfUser(steps, user).filter(({ timeMs }) => isDuring(timeMs, during)));
  }
}
