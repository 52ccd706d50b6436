/**
 * The conversations of one search: it names them, and selects and groups hits by them.
 *
 * @module
 */

import { summaryOfRows } from "../../../indexes/catalog/line.ts";
import { defined } from "../../../core/defined.ts";
import type { Entry } from "../../../core/entry.ts";
import { quote } from "../../../core/errors.ts";
import { missingPartsGap } from "../../../core/parsed-sentences.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import type { EntryPlace } from "../../../indexes/search/index-port.ts";
import { feedbackContextsOf, isSessionFeedbackContext } from "../../../readers/feedback/contexts.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import type { Hit, SearchRequest } from "../search-port.ts";
import type { StepFilter } from "../../steps/step-filter.ts";
import { type ChatRowParts, ChatRows, searchPaging } from "./chat-rows.ts";
import { ConversationFilter } from "./conversation-filter.ts";
import { type ConversationName, ConversationNames } from "./conversation-names.ts";
import { StepPlaces } from "./step-places.ts";

export interface ConversationParts extends Omit<ChatRowParts, "prefix"> {
  /** Set if the selection is about steps. */
  readonly steps: StepFilter | undefined;
  readonly onGap: (text: string) => void;
}

const titlesCutText =
  "the search ended at its limit of time, and the later hits lack their titles: ask for fewer hits";

/** Methods reject with LedgerError. */
export class SearchConversations {
  readonly names: ConversationNames;
  readonly #rows: ChatRows;
  readonly #onGap: (text: string) => void;
  readonly #filter: ConversationFilter | undefined;
  readonly #places: StepPlaces | undefined;
  /** In a grouped search: the conversations, and the contexts outside of any, that have their hit. */
  readonly #groups: Set<string> | undefined;

  constructor(parts: ConversationParts, request: SearchRequest) {
    const { call, catalog, steps, onGap } = parts;
    const { contexts } = request.selection;
    const isLimited = (request.conversation ?? request.user) !== undefined;
    this.names = new ConversationNames(call, catalog, isLimited);
    const onUnanswered = (nodes: readonly string[]): void => onGap(missingPartsGap(nodes));
    this.#rows = new ChatRows({ ...parts, call: { ...call, onUnanswered }, prefix: contexts.id });
    this.#onGap = onGap;
    if (isLimited)
      this.#filter = new ConversationFilter({ rows: this.#rows, names: this.names, onGap }, request);
    if (steps !== undefined && contexts.isPrefix) this.#places = new StepPlaces(this.#rows, steps);
    if (request.groupBy !== undefined) this.#groups = new Set();
  }

  get isCut(): boolean {
    return this.#filter?.isCut === true;
  }

  /** A `Narrowing`. */
  async contexts(usedUp: number): Promise<Iterable<string> | undefined> {
    return (await this.#filter?.contexts(usedUp)) ?? (await this.#places?.contexts(usedUp));
  }

  /** False if the entry is known to be no hit, so that it need not be read. */
  mayHave(place: EntryPlace): boolean {
    const known = this.names.known(place.contextId);
    const mayBeShared = known === undefined && tracePrefixOf(place.contextId) !== undefined;
    if (!mayBeShared && this.#hasGroup(place.contextId, known)) return false;
    return this.#filter?.mayHave(place.contextId) !== false && this.#places?.mayHave(place) !== false;
  }

  /** Returns undefined if the entry's conversation is not selected, or has its one hit. */
  async admit(
    contextId: string,
    entry: Entry,
  ): Promise<{ readonly name: ConversationName | undefined } | undefined> {
    let name = await this.#nameOf(contextId, entry);
    if (name === undefined && (this.#filter ?? this.#groups) !== undefined && this.names.isUnread(contextId))
      this.#onGap(`the search could not read enough of ${quote(contextId)} to tell its conversation`);
    if (this.#filter !== undefined) {
      name &&= await this.#filter.select(name);
      if (name === undefined) return undefined;
    }
    return this.#hasGroup(contextId, name) ? undefined : { name };
  }

  /** In a shared trace, the neighbour of a hit may be of a conversation that is not selected. */
  async admitsNeighbour(contextId: string, entry: Entry): Promise<boolean> {
    if (this.#filter === undefined) return true;
    const name = await this.#nameOf(contextId, entry);
    return name !== undefined && (await this.#filter.select(name)) !== undefined;
  }

  countHit(contextId: string, name: ConversationName | undefined): void {
    this.#groups?.add(name?.id ?? contextId);
  }

  /** Returns nothing unless the search is grouped. */
  async headingOf(id: string): Promise<Pick<Hit, "title" | "user">> {
    if (this.#groups === undefined) return {};
    if (this.#rows.isSpent) {
      this.#onGap(titlesCutText);
      return {};
    }
    const halves = await this.#rows.halvesOf(id);
    if (halves.length === 0) return {};
    const { title, firstQuestion, user } = summaryOfRows(halves);
    return defined({ title: title || firstQuestion || undefined, user: user || undefined });
  }

  /** The score of a session names no service, so its conversation is looked for by the last part of its id. */
  async #nameOf(contextId: string, entry: Entry): Promise<ConversationName | undefined> {
    if (!isSessionFeedbackContext(contextId)) return await this.names.of(contextId, entry);
    const source = await this.#rows.source();
    for await (const id of source.ids({ conversations: [conversationSegmentOf(contextId)], ...searchPaging }))
      if (feedbackContextsOf(id, true, []).includes(contextId)) return await this.names.ofMain(id);
    return undefined;
  }

  #hasGroup(contextId: string, name: ConversationName | undefined): boolean {
    return this.#groups?.has(name?.id ?? contextId) === true;
  }
}
