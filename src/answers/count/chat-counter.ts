/**
 * Counts chats by the rules of the list, one by one.
 *
 * @module
 */

import type { CatalogView } from "../../indexes/catalog/catalog-port.ts";
import type { RowPosition } from "../../record/store/catalog-store.ts";
import { flagsOfSummary } from "../../indexes/catalog/line.ts";
import { limits } from "../../core/limits.ts";
import { catalogSource } from "../list/catalog-source.ts";
import { liveSource } from "../list/live-source.ts";
import type { Question } from "../list/question.ts";
import { feedbackOfSelected } from "../list/selected-feedback.ts";
import type { ChatSource, ListCall } from "../list/source.ts";
import type { Chat } from "../list/chat.ts";
import type { TextFilter } from "../list/text-filter.ts";
import { verdictOf } from "../list/verdict.ts";
import type { Choices } from "./choices.ts";
import { type ChatGroup, type Counts, countsOf } from "./subsets.ts";

const chatsPerRead = 100;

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
  /** Without a catalog, it gets the chats that `walk` reads. */
  readonly #choices: Choices;

  constructor(
    call: ListCall,
    view: CatalogView | undefined,
    text: TextFilter | undefined,
    isQuick: boolean,
    choices: Choices,
  ) {
    this.#choices = choices;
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
      if (this.#view === undefined) this.#choices.add(batch.chats.flatMap(({ halves }) => halves));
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
    const feedback = feedbackOfSelected(chat, summary.feedback, question);
    return { flags: flagsOfSummary({ ...summary, feedback }), count: 1 };
  }
}
