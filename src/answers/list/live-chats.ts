/**
 * Reads chats from their entries, for one page of a list.
 *
 * @module
 */

import { LiveOverlaps } from "../../indexes/catalog/live-overlaps.ts";
import { readRow } from "../../indexes/catalog/read-row.ts";
import { RelatedRows } from "../../indexes/catalog/related-rows.ts";
import type { ListedRow } from "../../readers/rows/row.ts";
import { isOwnContext } from "../../core/own-contexts.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { LedgerPort } from "../../readers/ledger-port.ts";
import { conversationIdOf } from "../../readers/members.ts";
import { readTrace } from "../../readers/read-context.ts";
import { gapTextOf, throwIfFatal, undecidedText } from "./gaps.ts";
import type { Question } from "./question.ts";
import { chatsOfRows, type ListCall, listedUnder } from "./source.ts";
import type { Chat } from "./chat.ts";

export class LiveChats {
  readonly #call: ListCall;
  readonly #question: Question;
  readonly #related: RelatedRows;
  readonly #overlaps: LiveOverlaps;
  /** The main contexts that `newAround` has met. */
  readonly #met = new Set<string>();
  /** The members of the conversations that were read, unless they may belong to another too. */
  readonly #owned = new Set<string>();

  constructor(call: ListCall, question: Question) {
    this.#call = call;
    this.#question = question;
    // A catalog that is being built would make each batch wait.
    this.#related = new RelatedRows(call, undefined);
    this.#overlaps = new LiveOverlaps(call);
  }

  /** Returns the chats that are listed under these ids. It reads them side by side. */
  async listedAs(ids: readonly string[]): Promise<Chat[]> {
    return listedUnder(ids, await this.#chatsOf(ids.filter((id) => this.#needsReading(id))));
  }

  /** Returns the chats that the contexts belong to, except those that it has returned before. */
  async newAround(contextIds: readonly string[]): Promise<Chat[]> {
    const unknown = contextIds.filter((id) => this.#needsReading(id) && !this.#met.has(id));
    const owners = await Promise.all(unknown.map((id) => this.#ownersOf(id)));
    const ids = [...new Set(owners.flat()).difference(this.#met)];
    const chats = (await this.#chatsOf(ids)).filter(({ listed }) => !this.#met.has(listed.id));
    for (const id of ids) this.#met.add(id);
    for (const { id } of chats.flatMap(({ halves }) => halves)) this.#met.add(id);
    return chats;
  }

  #needsReading(contextId: string): boolean {
    return !isOwnContext(contextId) && !this.#owned.has(contextId);
  }

  /** A trace belongs to each conversation that it names. */
  async #ownersOf(contextId: string): Promise<string[]> {
    using port = new LedgerPort(this.#call);
    const outlines = port.reads(contextId, { isOutline: true });
    const owners: (string | undefined)[] = [];
    try {
      owners.push(await conversationIdOf(outlines, contextId));
      if (tracePrefixOf(contextId) !== undefined)
        for (const named of (await readTrace(outlines, contextId)).conversations)
          if (!owners.includes(named)) owners.push(await conversationIdOf(outlines, named));
    } catch (error) {
      throwIfFatal(this.#call, error);
      // The reading of its row meets the same failure, and tells what it means.
      owners.push(contextId);
    }
    return owners.filter((id) => id !== undefined);
  }

  async #chatsOf(ids: readonly string[]): Promise<Chat[]> {
    const related = await this.#relatedTo(ids);
    const rows = await Promise.all(ids.map(async (id) => related.get(id) ?? (await this.#rowOf(id))));
    const twinRowsOf = async (twins: readonly string[]): Promise<ListedRow[]> => {
      const known = twins.every((id) => related.has(id)) ? related : await this.#relatedTo(twins);
      return [...known.values()];
    };
    return await chatsOfRows(
      rows.filter((row) => row !== undefined),
      this.#question,
      twinRowsOf,
    );
  }

  async #relatedTo(ids: readonly string[]): Promise<Map<string, ListedRow>> {
    if (!this.#question.joinTwins) return new Map();
    try {
      const rows = await this.#related.of(ids.filter((id) => tracePrefixOf(id) === undefined));
      for (const [id, row] of rows) rows.set(id, await this.#overlaps.add(row));
      return rows;
    } catch (error) {
      this.#call.gaps.add(`stored chats and their traces may not be joined: ${gapTextOf(this.#call, error)}`);
      return new Map();
    }
  }

  async #rowOf(id: string): Promise<ListedRow | undefined> {
    if (!id.startsWith(this.#question.prefix)) return undefined;
    try {
      const { row, ownsMembers } = await readRow(this.#call, id);
      if (ownsMembers) for (const member of row.members.slice(1)) this.#owned.add(member);
      return row.kind === "conversation" ? await this.#overlaps.add(row) : undefined;
    } catch (error) {
      this.#call.gaps.add(undecidedText(id, gapTextOf(this.#call, error)));
      return undefined;
    }
  }
}
