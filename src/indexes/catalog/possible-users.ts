/**
 * Finds the users that the row of a stale context can have once it is read again: those of its stored row, and those that are named by
 * the entries which that row lacks. It errs only towards more users.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { ConversationSource } from "../../readers/conversation.ts";
import { isFeedbackContext } from "../../readers/feedback/contexts.ts";
import { frameworkFormatOf } from "../../readers/formats/formats.ts";
import { conversationSegmentOf } from "../../readers/formats/otel/pointers.ts";
import { layoutOf, ownSourceOf, sampleOf } from "../../readers/members.ts";
import type { CatalogStore } from "../../record/store/catalog-store.ts";
import type { ContextNames, Watch } from "./context-names.ts";
import { foldersOf, type Keys } from "./keys.ts";
import type { RowPort } from "./row-port.ts";
import { findStored, rowOf } from "./stored-rows.ts";

/** The part of a stored conversation that need not be examined again. */
export interface Covered {
  readonly source: ConversationSource;
  /** As `Keys.user`. */
  readonly users: readonly number[];
  /** Without the main context. */
  readonly members: readonly string[];
  readonly probed: readonly string[];
  /** The row has the entries of each context at least up to this sequence. */
  readonly through: ReadonlyMap<string, bigint>;
}

interface SearchParts {
  readonly store: CatalogStore;
  readonly keys: Keys;
  readonly names: ContextNames;
  readonly port: RowPort;
}

/** Returns undefined unless the context has the row of a whole conversation, from this revision. Rejects with StoreError. */
export async function coveredBy(store: CatalogStore, keys: Keys, id: string): Promise<Covered | undefined> {
  const [stored] = await findStored(store, { ids: [id], withLines: false });
  const row = stored && rowOf(stored);
  if (row?.source === undefined || row.gap !== undefined || row.isOutdated === true) return undefined;
  const through = new Map<string, bigint>();
  // A later span changes whose the earlier ones are, so a trace is examined whole.
  for (const { contextId, sequence } of row.source === "otel" ? [] : row.steps)
    if (BigInt(sequence) > (through.get(contextId) ?? 0n)) through.set(contextId, BigInt(sequence));
  return {
    source: row.source,
    users: row.users.map((user) => keys.user(user)),
    members: row.members.slice(1),
    probed: row.probed.filter((contextId) => !isFeedbackContext(contextId)),
    through,
  };
}

export class UserSearch {
  /** The result holds until one of these changes, or the context is marked again. */
  readonly watches = new Map<string, Watch>();
  readonly #parts: SearchParts;
  readonly #id: string;

  constructor(parts: SearchParts, id: string) {
    this.#parts = parts;
    this.#id = id;
  }

  /** Returns the keys of the users; undefined if it may be anyone's. Rejects with StoreError or LedgerError. */
  async run(stored: Covered | undefined): Promise<number[] | undefined> {
    const { keys, names, port } = this.#parts;
    const id = this.#id;
    this.#watch(id);
    // Only an erasure takes the entry away that has told a framework, and it empties the row.
    const isSettled = stored !== undefined && frameworkFormatOf(stored.source) !== undefined;
    const source = isSettled ? stored.source : ownSourceOf(id, await sampleOf(port, id));
    // The tasks below may need the turn of large reads.
    port.release();
    if (port.damage.size > 0) return undefined;
    if (source === undefined) return [];
    const covered = stored?.source === source ? stored : undefined;
    const owner = frameworkFormatOf(source)?.userOf?.(id);
    const users = new Set([...(covered?.users ?? []), ...(owner === undefined ? [] : [keys.user(owner)])]);
    const { members = [], probed = [] } = covered ?? {};
    const changed = await this.#changedAmong(members);
    const unchanged = new Set(members).difference(changed);
    // Contexts that are added on the way are visited too.
    const open = new Set([id, ...changed, ...probed]);
    for (const contextId of open) {
      if (unchanged.has(contextId)) continue;
      const after = covered?.through.get(contextId) ?? 0n;
      const named = await names.namesOf(this.#watch(contextId), source, after);
      if (named === undefined) return undefined;
      for (const user of named.users) users.add(user);
      const further = [
        ...named.pointers,
        ...this.#contextsOfServices(contextId, named.services),
        ...(await this.#candidatesOf(contextId, source)),
      ];
      for (const each of further) open.add(each);
    }
    return [...users];
  }

  /**
   * A member that has changed since the row of its conversation was read has a mark, or the row of a part: see `store-readings.ts`.
   * Marks come first, because a reading turns one into a row.
   */
  async #changedAmong(ids: readonly string[]): Promise<Set<string>> {
    const { store } = this.#parts;
    if (ids.length === 0) return new Set();
    const marks = await store.marksOf(ids);
    return new Set([...marks, ...(await findStored(store, { ids, withLines: false }))].map(({ id }) => id));
  }

  /** Each service in a trace may list further traces of the conversation. */
  #contextsOfServices(contextId: string, services: readonly string[]): string[] {
    const prefix = tracePrefixOf(contextId);
    if (prefix === undefined || tracePrefixOf(this.#id) !== undefined) return [];
    return services.map((service) => `${prefix}${service}/${conversationSegmentOf(this.#id)}`);
  }

  async #candidatesOf(ownerId: string, source: ConversationSource): Promise<string[]> {
    const found: string[] = [];
    for (const { contextId, isPrefix } of layoutOf(source)?.candidatesOf(ownerId) ?? [])
      if (isPrefix === true) {
        this.#watch(foldersOf(contextId).at(-1) ?? "");
        for await (const listed of this.#parts.port.contexts(contextId)) found.push(listed);
      } else found.push(contextId);
    return found;
  }

  #watch(id: string): Watch {
    return this.watches.getOrInsertComputed(id, () => this.#parts.names.watch(id));
  }
}
