/**
 * The port for the plans of a batch of conversations, which share their reads: the contexts in sets, the namesakes in one question to
 * the catalog, and one count for each look-up of entries that name a conversation. Without the search index, such a look-up reads all traces.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import type { ContextSet } from "../../record/ledger/context-set.ts";
import { nameIn } from "../erasure/model/names.ts";
import type { ContextState } from "../erasure/model/parts.ts";
import type { FoundEntry } from "../erasure/model/port.ts";
import { ServerErasurePort, type ServerPortParts } from "../erasure/server-port.ts";
import type { EntrySelection } from "../../readers/formats/format.ts";
import { conversationSegmentOf } from "../../readers/formats/otel/pointers.ts";
import { isFeedbackContext } from "../../readers/feedback/contexts.ts";
import { BatchLinks } from "./batch-links.ts";

type ContextsByName = ReadonlyMap<string, string[]>;

/** The size of each context of feedback that a plan has looked at, and undefined for each context that had no entries. */
export type SeenSizes = ReadonlyMap<string, bigint | undefined>;

export class BatchPort extends ServerErasurePort {
  override readonly links: BatchLinks;
  readonly contexts: ContextSet = super.contextsToRead();
  /** Old chats have none, and the question costs a message to each reading thread. */
  protected override readonly keptReaders = undefined;
  readonly #ids: readonly string[];
  readonly #names: readonly string[];
  /** By service, the segments of the chats that its log records name. */
  readonly #logged = new Map<string, Set<string | undefined>>();
  /** By the selection without its name. */
  readonly #lookUps = new Map<string, ContextsByName | undefined>();
  #seen = new Map<string, bigint | undefined>();

  constructor(parts: ServerPortParts, pass: Pass, signal: AbortSignal, ids: readonly string[]) {
    super(parts, pass, signal);
    this.links = new BatchLinks(parts.notes, pass, signal, this.gaps);
    this.#ids = ids;
    this.#names = [...new Set(ids.map(nameIn))];
  }

  /** Returns the sizes that plans have got since the last call. They may be as old as the batch. */
  takeSeen(): SeenSizes {
    const seen = this.#seen;
    this.#seen = new Map();
    return seen;
  }

  protected override contextsToRead(): ContextSet {
    return this.contexts;
  }

  protected override async stateIn(
    contexts: ContextSet,
    contextId: string,
  ): Promise<ContextState | undefined> {
    const state = await super.stateIn(contexts, contextId);
    // Other contexts that a plan has refused may be busy, and must not keep its chat.
    const mayJoin = state === undefined || isFeedbackContext(contextId);
    if (mayJoin && !this.#seen.has(contextId)) this.#seen.set(contextId, state?.size);
    return state;
  }

  override async contextsWith(selection: EntrySelection): Promise<string[]> {
    return (await this.#sharedAnswer(selection)) ?? (await super.contextsWith(selection));
  }

  override async *scan(selection: EntrySelection): AsyncGenerator<FoundEntry, void> {
    if ((await this.#sharedAnswer(selection))?.length !== 0) yield* super.scan(selection);
  }

  override async *logsNaming(chatId: string, serviceId: string): AsyncGenerator<FoundEntry, void> {
    const isShared = this.#names.includes(nameIn(chatId));
    if (isShared && !this.#logged.has(serviceId)) {
      const segments = new Set<string | undefined>();
      for await (const [segment] of this.logsBySegment(this.#ids, serviceId)) segments.add(segment);
      if (this.gaps.size === 0) this.#logged.set(serviceId, segments);
    }
    if (!isShared || this.#logged.get(serviceId)?.has(conversationSegmentOf(chatId)) !== false)
      yield* super.logsNaming(chatId, serviceId);
  }

  /** Returns undefined if the selection must be read by itself. */
  async #sharedAnswer({ where = {}, ...place }: EntrySelection): Promise<string[] | undefined> {
    const [filter, ...others] = Object.entries(where);
    if (filter === undefined || others.length > 0) return undefined;
    const [field, name] = filter;
    if (typeof name !== "string" || !this.#names.includes(name)) return undefined;
    const key = JSON.stringify([place, field]);
    if (!this.#lookUps.has(key)) this.#lookUps.set(key, await this.#lookUp(place, field));
    return this.#lookUps.get(key)?.get(name);
  }

  /** Returns undefined after a gap, or if a value matches a name without being equal to it, as a list does. */
  async #lookUp(place: EntrySelection, field: string): Promise<ContextsByName | undefined> {
    const groups = await this.groupsOf({ ...place, where: { [field]: this.#names } }, ["context", field]);
    const found = new Map(this.#names.map((name): [string, string[]] => [name, []]));
    for (const [contextId = "", name = ""] of groups) {
      if (!found.has(name)) return undefined;
      found.get(name)?.push(contextId);
    }
    return this.gaps.size === 0 ? found : undefined;
  }
}
